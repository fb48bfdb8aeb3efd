package io.regent.lab.drill.application;

import io.regent.lab.drill.load.DrillWorkload;
import io.regent.lab.node.KafkaClients;
import io.regent.lab.node.Waiting;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * A producer, six consumer groups, a consumer without a group and optionally transactional producers, all with the
 * settings of one profile. They have topics of their own, so that no other client's pause becomes theirs.
 *
 * <p>The producer writes to at most 12 partitions. It sends once for every five of the drill's own records of a
 * partition, which is every 100 ms by default, and always between every 20 and every 500 ms. The groups call
 * {@code commitSync} after each poll.
 *
 * <p>Used by the drill's thread. Each client runs on a thread of its own.
 */
public final class Application implements AutoCloseable {
    private static final int GROUPS = 6;
    private static final int TRANSACTIONAL_PRODUCERS = 3;
    private static final int MAX_PARTITIONS = 12;

    /** A step takes some thirty requests. At the pace of the drill's own records, they would fill a small machine. */
    private static final int INTERVALS_PER_STEP = 5;

    private static final long MIN_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long MAX_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long CLOSE_TIMEOUT_MS = 10_000;

    private final DrillWorkload workload;
    private final ClientProfile profile;
    private final String idPrefix;
    private final String topic;
    private final String transactionsTopic;
    private final int partitions;
    private final List<Client> clients = new ArrayList<>();
    private final List<ReadingClient> readers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Map<Phase, Map<Activity, Long>> pausesMs = new EnumMap<>(Phase.class);
    private final List<ApplicationResult.Round> rounds = new ArrayList<>();
    private volatile boolean closed;
    private volatile String lastError = "";

    /** @param idPrefix of its groups and transactional ids */
    public Application(DrillWorkload workload, ClientProfile profile, String idPrefix) {
        this.workload = workload;
        this.profile = profile;
        this.idPrefix = idPrefix;
        this.topic = workload.topic() + "-" + profile.key();
        this.transactionsTopic = topic + "-transactions";
        this.partitions = Math.min(MAX_PARTITIONS, workload.partitions());
    }

    /** The topics that it needs, with their numbers of partitions. */
    public Map<String, Integer> topics() {
        return workload.transactions()
                ? Map.of(topic, partitions, transactionsTopic, TRANSACTIONAL_PRODUCERS)
                : Map.of(topic, partitions);
    }

    public List<String> groups() {
        return IntStream.range(0, GROUPS).mapToObj(this::id).toList();
    }

    /** Consecutive ids belong to neighbouring partitions, and so to different coordinators. */
    private String id(int number) {
        return idPrefix + "-" + profile.key() + "-" + number;
    }

    public String description() {
        return profile.label() + " write, read and commit in " + GROUPS + " groups"
                + (workload.transactions() ? ", and run transactions," : "") + " every "
                + TimeUnit.NANOSECONDS.toMillis(stepNanos()) + " ms";
    }

    private long stepNanos() {
        return Math.clamp(INTERVALS_PER_STEP * workload.intervalNanos(), MIN_STEP_NANOS, MAX_STEP_NANOS);
    }

    public void start(KafkaClients kafka) {
        launch(new WritingClient(producer(kafka, Map.of()), topic, partitions));
        for (String group : groups()) {
            var settings = profile.settingsWith(
                    Map.of("group.id", group, "enable.auto.commit", false, "auto.offset.reset", "earliest"));
            ReadingClient reader = new ReadingClient(
                    kafka.consumer(settings, new ByteArrayDeserializer()),
                    topic,
                    partitions,
                    new TopicPartition(workload.topic(), 0));
            readers.add(reader);
            launch(reader);
        }
        var withoutGroup = profile.settingsWith(Map.of("auto.offset.reset", "earliest"));
        launch(new FetchingClient(kafka.consumer(withoutGroup, new ByteArrayDeserializer()), topic, partitions));
        if (workload.transactions()) {
            for (int number = 0; number < TRANSACTIONAL_PRODUCERS; number++) {
                var settings = Map.of("transactional.id", id(number));
                launch(new TransactionalClient(
                        () -> producer(kafka, settings), new TopicPartition(transactionsTopic, number)));
            }
        }
    }

    private Producer<byte[], byte[]> producer(KafkaClients kafka, Map<String, ?> settings) {
        return kafka.producer(profile.settingsWith(settings), new ByteArraySerializer());
    }

    private void launch(Client client) {
        clients.add(client);
        threads.add(Thread.ofPlatform().daemon().name("application").start(() -> repeat(client)));
    }

    private void repeat(Client client) {
        while (!closed) {
            long next = System.nanoTime() + stepNanos();
            if (!attempt(client::step) || !client.pacesItself()) {
                LockSupport.parkNanos(next - System.nanoTime());
            }
        }
        // An interrupted client would not wait for its own threads to end.
        var _ = Thread.interrupted();
        attempt(client::close);
    }

    private boolean attempt(Runnable call) {
        try {
            call.run();
            return true;
        } catch (KafkaException | IllegalStateException e) {
            lastError = e.toString();
            return false;
        }
    }

    /** The last error of a client, or an empty string. */
    public String lastError() {
        return lastError;
    }

    /** Whether every client has succeeded on each of its partitions after this time, and no check is outstanding. */
    public boolean workedAfter(long nanos) {
        return readers.stream().allMatch(ReadingClient::hasCheckedMarker)
                && clients.stream()
                        .flatMap(client -> client.meters().values().stream())
                        .allMatch(meter -> meter.allSucceededAfter(nanos));
    }

    /** Lets each group check that its coordinator still has what it committed before the fault. */
    public void requestOffsetCheck() {
        readers.forEach(ReadingClient::requestMarkerCheck);
    }

    /** Forgets the pauses and rebalances so far, which the start or the drill's own elections have caused. */
    public void beginRound() {
        endPhase(Phase.WITHOUT_FAULT);
        pausesMs.clear();
        readers.forEach(ReadingClient::takeRebalances);
    }

    public void endPhase(Phase phase) {
        long now = System.nanoTime();
        Map<Activity, Long> longest = new EnumMap<>(Activity.class);
        for (Client client : clients) {
            client.meters()
                    .forEach((activity, meter) -> longest.merge(
                            activity, TimeUnit.NANOSECONDS.toMillis(meter.takeLongestNanos(now)), Math::max));
        }
        pausesMs.put(phase, longest);
    }

    /** Ends the last phase too. That is still the failover, if the clients resumed only with the victim's return. */
    public ApplicationResult.Round endRound(String fault, boolean resumed) {
        endPhase(pausesMs.containsKey(Phase.FAILOVER) ? Phase.RETURN : Phase.FAILOVER);
        rounds.add(new ApplicationResult.Round(
                fault,
                Map.copyOf(pausesMs),
                readers.stream().mapToLong(ReadingClient::takeRebalances).sum(),
                readers.stream().mapToLong(ReadingClient::takeOffsetsBack).sum(),
                resumed));
        return rounds.getLast();
    }

    public ClientProfile profile() {
        return profile;
    }

    public ApplicationResult result() {
        return new ApplicationResult(profile, List.copyOf(rounds));
    }

    @Override
    public void close() {
        closed = true;
        Waiting.stop(threads, CLOSE_TIMEOUT_MS);
    }
}
