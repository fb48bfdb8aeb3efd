package io.regent.it.failover.handover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.ItCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * Has a {@link WriterProgram} write numbered records at a steady rate, and compares their outcomes with the log.
 *
 * <p>One thread, besides its own.
 */
final class TalliedLoad implements AutoCloseable {
    private static final Pattern OUTCOME = Pattern.compile("(acknowledged|failed) (\\d+)");

    private record Outcome(boolean isAcknowledged, long waitMs) {}

    private final String topic;
    private final int partitions;
    private final Process process;
    private final PrintWriter input;
    private final LoggedValues log;
    private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger sent = new AtomicInteger();
    private final Map<Integer, Long> sentNs = new ConcurrentHashMap<>();
    private final Map<Integer, Outcome> outcomes = new ConcurrentHashMap<>();
    private int tallied;

    TalliedLoad(ItCluster cluster, WriterProgram program, String topic, int partitions, int recordsPerSecond)
            throws IOException {
        this.topic = topic;
        this.partitions = partitions;
        this.log = new LoggedValues(cluster, topic, partitions);
        this.process = program.start(cluster.bootstrap(), topic);
        this.input = new PrintWriter(process.outputWriter(UTF_8), true);
        for (BufferedReader output : List.of(process.inputReader(UTF_8), process.errorReader(UTF_8))) {
            Thread.ofPlatform().daemon().start(() -> output.lines().forEach(this::record));
        }
        var _ = sender.scheduleAtFixedRate(this::send, 0, 1_000_000 / recordsPerSecond, TimeUnit.MICROSECONDS);
    }

    String topic() {
        return topic;
    }

    private void send() {
        int number = sent.getAndIncrement();
        sentNs.put(number, System.nanoTime());
        input.println(number % partitions + " " + number);
    }

    private void record(String line) {
        Matcher outcome = OUTCOME.matcher(line);
        if (outcome.matches()) {
            int number = Integer.parseInt(outcome.group(2));
            long waitMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentNs.get(number));
            outcomes.put(number, new Outcome(outcome.group(1).equals("acknowledged"), waitMs));
        } else {
            System.out.println(topic + ": " + line);
        }
    }

    /** Waits until this many further records have been sent, whatever their outcome. */
    void awaitSent(int records) {
        int end = sent.get() + records;
        await("further records").until(() -> sent.get() >= end);
    }

    /**
     * Waits until every partition takes writes, and tallies the records since the last call. They are then on all
     * in-sync replicas, so that a later loss falls into a later tally.
     */
    Tally take() throws InterruptedException, ExecutionException {
        int end = awaitAcknowledgedRound();
        await("all outcomes").until(() -> IntStream.range(tallied, end).allMatch(outcomes::containsKey));
        log.catchUp();
        int lost = 0;
        int failed = 0;
        int duplicates = 0;
        List<Long> waitsMs = new ArrayList<>();
        for (; tallied < end; tallied++) {
            Outcome outcome = outcomes.remove(tallied);
            int copies = log.copiesOf(Integer.toString(tallied));
            lost += outcome.isAcknowledged() && copies == 0 ? 1 : 0;
            failed += outcome.isAcknowledged() ? 0 : 1;
            duplicates += Math.max(0, copies - 1);
            waitsMs.add(outcome.waitMs());
        }
        return new Tally(lost, failed, duplicates, waitsMs);
    }

    /**
     * Waits until each partition has acknowledged a new record, and returns how many records have been sent by then.
     */
    private int awaitAcknowledgedRound() {
        int first = sent.get();
        await("a write to each partition")
                .until(() -> IntStream.range(first, sent.get())
                                .filter(number -> outcomes.containsKey(number)
                                        && outcomes.get(number).isAcknowledged())
                                .map(number -> number % partitions)
                                .distinct()
                                .count()
                        == partitions);
        return sent.get();
    }

    private ConditionFactory await(String what) {
        return Awaitility.await(what + " of " + topic)
                .atMost(ItCluster.TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .failFast("The writer of " + topic + " has exited", () -> !process.isAlive());
    }

    @Override
    public void close() {
        sender.shutdownNow();
        process.toHandle().destroyForcibly();
        log.close();
    }
}
