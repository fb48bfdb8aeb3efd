package io.regent.broker.replica.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.FakeTime;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.manager.ManagedLogs;
import io.regent.broker.replica.history.Judge.Batch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;

/**
 * The life of one partition on three brokers, drawn from a seed. It plays the clients and the controller, and audits a
 * replica whenever that has caught up.
 */
final class History implements AutoCloseable {
    private static final int USUAL_STEPS = 12;
    private static final int MOST_STEPS = 50;

    /** The most fetches in which a replica must catch up. No history has half as many batches. */
    private static final int MAX_FETCHES = 1_000;

    private static final long DELETE_RETENTION_MS = 100;

    private enum Step {
        WRITE(1),
        FETCH(2),
        CATCH_UP(1),
        COMMIT(1),
        ELECT(1),
        FAIL_OVER(3),
        DELETE_RECORDS(3),
        EXPIRE_PRODUCERS(3),
        ROLL(2),
        SEAL(2),
        COMPACT(5),
        RUN_JOBS(1),
        MOVE_PARTLY(1),
        MOVE(1),
        RESTART(2),
        REPLACE(1);

        private final int weight;

        Step(int weight) {
            this.weight = weight;
        }
    }

    private final Random random;
    private final FakeTime time = new FakeTime(LogFixture.START_MS);
    private final Producers producers;
    private final boolean compacted;

    /** Compacted histories have none, because a compacted value does not return when its successor is lost. */
    private final boolean hasUncleanElections;

    private final List<Replica> replicas = new ArrayList<>();
    private final Set<Replica> isr = new LinkedHashSet<>();

    /** For each replica, the list of the leader that its log last agreed with. */
    private final Map<Replica, Judge> agreed = new HashMap<>();

    private final List<String> trace = new ArrayList<>();
    private Judge judge;
    private Replica leader;
    private Node leaderNode;
    private int epoch = -1;

    /** The highest offset of any DeleteRecords. A new leader may have missed that request. */
    private long deletedBelow;

    History(long seed, Path root, SharedParts shared) {
        random = new Random(new SplittableRandom(seed).nextLong());
        producers = new Producers(random, time);
        compacted = random.nextBoolean();
        hasUncleanElections = !compacted && random.nextInt(3) == 0;
        Map<String, String> topic = Map.of(
                "cleanup.policy",
                compacted ? "compact" : "delete",
                "retention.ms",
                "-1",
                "delete.retention.ms",
                Long.toString(DELETE_RETENTION_MS),
                "min.cleanable.dirty.ratio",
                "0",
                "segment.bytes",
                pick(List.of("500", "1500", "100000", "100000")),
                "segment.index.bytes",
                "4096",
                "index.interval.bytes",
                pick(List.of("1", "200", "4096")));
        trace.add(new TreeMap<>(topic).toString());
        for (int id = 1; id <= 3; id++) {
            ManagedLogs logs = new ManagedLogs(root.resolve("broker-" + id), time);
            logs.topicConfig.putAll(topic);
            // A small map ends a pass of the cleaner within a segment.
            logs.brokerConfig.put("log.cleaner.dedupe.buffer.size", pick(List.of("240", "4800")));
            logs.brokerConfig.put("log.cleaner.io.buffer.size", "2048");
            replicas.add(new Replica(id, logs, shared));
            agreed.put(replicas.getLast(), new Judge(compacted));
        }
        isr.addAll(replicas);
    }

    void run() throws IOException {
        // Each history lacks some steps, since one step can hide the faults of another.
        List<Step> steps = Stream.of(Step.values())
                .filter(step -> step == Step.WRITE || random.nextInt(3) > 0)
                .filter(step -> step != Step.COMPACT || compacted)
                .flatMap(step -> Collections.nCopies(step.weight, step).stream())
                .toList();
        elect(replicas.getFirst());
        for (int left = random.nextInt(10) == 0 ? MOST_STEPS : USUAL_STEPS; left > 0; left--) {
            for (Step traffic : List.of(Step.WRITE, Step.COMMIT)) {
                if (random.nextBoolean()) {
                    take(traffic, leader);
                }
            }
            take(pick(steps), random.nextInt(3) == 0 ? leader : pick(replicas));
        }
        endTransactions();
        isr.retainAll(Set.of(leader));
        take(Step.COMMIT, leader);
        for (Replica replica : replicas) {
            take(Step.CATCH_UP, replica);
        }
    }

    /** Returns the steps so far, for the report of a failure. */
    String trace() {
        return String.join("\n", trace);
    }

    private void take(Step step, Replica replica) throws IOException {
        time.sleep(20);
        PartitionLog log = replica.log();
        trace.add(step + ", " + replica + ": start " + log.logStartOffset() + ", high watermark " + log.highWatermark()
                + ", end " + log.logEndOffset() + ", segments "
                + log.store().segments().baseOffsets());
        switch (step) {
            case WRITE -> repeat(10, () -> write(producers.next(judge, epoch)));
            case FETCH -> repeat(8, () -> fetch(replica));
            case CATCH_UP -> catchUp(replica);
            case COMMIT -> commit();
            case ELECT -> elect(hasUncleanElections && endsWithBatch(replica) ? replica : pick(List.copyOf(isr)));
            case FAIL_OVER -> failOver();
            case DELETE_RECORDS -> deleteRecords();
            case EXPIRE_PRODUCERS -> expireProducers();
            case ROLL -> LogFixture.roll(log);
            case SEAL -> log.maintenance().seal().publish();
            case COMPACT -> compact(replica);
            case RUN_JOBS -> replica.runJobs();
            case MOVE_PARTLY -> replica.move(Audit.drawFetchSize(random));
            case MOVE -> until("the move ends", () -> replica.move(Audit.drawFetchSize(random)));
            case RESTART -> restart(replica);
            case REPLACE -> replace(replica);
        }
    }

    private void write(Batch batch) {
        trace.add("  " + batch.first() + ".." + batch.last() + " " + batch.kind() + " of producer " + batch.producer()
                + " in its epoch " + batch.producerEpoch());
        assertThat(Producers.send(batch, leader.log(), epoch))
                .as("the acknowledged offset")
                .isEqualTo(judge.end());
        judge.add(batch);
        // A busy log takes a snapshot after every few megabytes, wherever that falls.
        if (batch.kind().isInTransaction() && random.nextInt(4) == 0) {
            leader.log().maintenance().seal().publish();
        }
    }

    private void endTransactions() {
        while (!judge.openAt(judge.end()).isEmpty()) {
            write(producers.marker(pick(judge.openAt(judge.end())), judge, epoch));
        }
    }

    private void expireProducers() {
        if (random.nextInt(4) > 0) {
            endTransactions();
            commit();
        }
        replicas.forEach(Replica::runJobs);
        time.sleep(TimeUnit.HOURS.toMillis(25));
        producers.expire();
        replicas.stream().filter(replica -> random.nextInt(4) > 0).forEach(Replica::runJobs);
        if (random.nextInt(4) > 0) {
            failOver();
        }
    }

    /** Replaces a leader that has records which no follower has fetched. */
    private void failOver() {
        repeat(3, () -> write(producers.plain(judge, epoch)));
        if (isr.size() > 1) {
            isr.remove(leader);
        }
        elect(pick(List.copyOf(isr)));
    }

    private void compact(Replica replica) {
        LogFixture.roll(replica.log());
        repeat(3, () -> {
            replica.compact(isr);
            time.sleep(DELETE_RETENTION_MS);
        });
    }

    /** Returns whether the replica has caught up. */
    private boolean fetch(Replica replica) {
        if (replica.equals(leader)) {
            return true;
        }
        long offset = replica.log().logEndOffset();
        boolean agrees = replica.fetch(leader, Audit.drawFetchSize(random));
        if (agrees || replica.log().sizeInBytes() == 0) {
            agreed.put(replica, judge);
        }
        boolean hasCaughtUp =
                agrees && offset == judge.end() && offset == replica.log().logEndOffset();
        if (hasCaughtUp) {
            isr.add(replica);
        }
        return hasCaughtUp;
    }

    private void catchUp(Replica replica) {
        until("the replica catches up", () -> fetch(replica));
        assertThat(replicas)
                .as("no false alarm of damage")
                .allMatch(each -> each.log().damage().isSound());
        assertThat(replica.log().logStartOffset())
                .as("the log start")
                .isBetween(leader.log().logStartOffset(), deletedBelow);
        new Audit(replica.log(), judge, random).run(producers, epoch);
    }

    /** Lets each follower in the ISR fetch or leave, and commits what the remaining members have. */
    private void commit() {
        isr.removeIf(member -> !member.equals(leader) && random.nextInt(10) == 0);
        List.copyOf(isr).forEach(member -> repeat(8, () -> fetch(member)));
        long common = isr.stream()
                .mapToLong(member ->
                        agreed.get(member).equals(judge) ? member.log().logEndOffset() : 0)
                .min()
                .orElseThrow();
        leader.log().maybeIncrementHighWatermark(leader.log().offsetMetadata(common));
        trace.add("  " + isr + " have committed " + leader.log().highWatermark());
    }

    private void deleteRecords() {
        PartitionLog log = leader.log();
        long offset = random.nextInt(5) == 0
                ? log.highWatermark()
                : random.nextLong(log.logStartOffset(), log.highWatermark() + 1);
        trace.add("  below " + offset);
        log.maybeIncrementLogStartOffset(offset, LogStartOffsetIncrementReason.ClientRecordDeletion);
        deletedBelow = Math.max(deletedBelow, offset);
    }

    /** Whether the judge's list can continue at the replica's log end, which an empty log may have within a batch. */
    private boolean endsWithBatch(Replica replica) {
        long end = replica.log().logEndOffset();
        return agreed.get(replica).upTo(end).end() == end;
    }

    private void elect(Replica elected) {
        if (!isr.contains(elected)) {
            isr.clear();
            isr.add(elected);
        }
        leader = elected;
        judge = agreed.get(leader).upTo(leader.log().logEndOffset());
        agreed.put(leader, judge);
        leaderNode = leader.lead(++epoch);
        trace.add("  " + leader + " leads epoch " + epoch + " from offset " + judge.end() + " with " + isr);
        replicas.stream().filter(replica -> !replica.equals(leader)).forEach(this::follow);
    }

    private void follow(Replica replica) {
        replica.follow(leaderNode, epoch, isr.contains(replica));
    }

    private void restart(Replica replica) throws IOException {
        Path dir = replica.log().dir().toPath();
        boolean crashes = random.nextBoolean();
        FileChange change = pick(List.of(FileChange.values()));
        trace.add("  " + (crashes ? "crash, " : "clean shutdown, ") + change);
        replica.stop(crashes);
        change.applyTo(dir, random);
        replica.start();
        if (replica.equals(leader)) {
            elect(pick(List.copyOf(isr)));
        } else {
            isr.remove(replica);
            follow(replica);
        }
    }

    private void replace(Replica replica) throws IOException {
        if (!replica.equals(leader)) {
            replica.stop(true);
            replica.wipe();
            replica.start();
            isr.remove(replica);
            follow(replica);
        }
    }

    private void repeat(int mostTimes, Runnable work) {
        for (int left = random.nextInt(mostTimes); left >= 0; left--) {
            work.run();
        }
    }

    private static void until(String what, BooleanSupplier step) {
        assertThat(IntStream.range(0, MAX_FETCHES).anyMatch(i -> step.getAsBoolean()))
                .as(what)
                .isTrue();
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @Override
    public void close() {
        replicas.forEach(Replica::close);
    }
}
