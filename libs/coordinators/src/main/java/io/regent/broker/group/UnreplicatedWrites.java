package io.regent.broker.group;

import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.group.generated.OffsetCommitKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;

/**
 * Records of a partition's groups that are in its log but not on the whole ISR yet, oldest first. A committed offset
 * takes effect once it is replicated, even if the client no longer waits.
 *
 * <p>Used by the partition's events only.
 *
 * <p>While a commit waits here, neither its offset nor its group expires.
 */
final class UnreplicatedWrites {
    /** The most writes that may wait. While replication hangs, clients retry their commits until the ISR shrinks. */
    static final int MAX_WRITES = 10_000;
    /**
     * The most offsets that may wait, since one write may have thousands. A group that reads 200,000 partitions can
     * commit all at once.
     */
    static final int MAX_OFFSETS = 250_000;

    /** Applies a replicated record to the groups. */
    @FunctionalInterface
    interface Replay {
        void apply(long offset, ProducerIdAndEpoch producer, CoordinatorRecord committed);
    }

    private record Pending(long offset, ProducerIdAndEpoch producer, CoordinatorRecord commit) {
        OffsetCommitKey key() {
            return keyOf(commit);
        }
    }

    private record Write(long nextOffset, List<Pending> offsets, Runnable effect, CompletableFuture<Void> replicated) {}

    private final Deque<Write> writes = new ArrayDeque<>();
    /**
     * The newest writes of offsets, which the next two fields do not cover yet. Most writes are replicated before
     * anybody looks for their keys, so these are indexed only on demand.
     */
    private final Deque<Write> unindexed = new ArrayDeque<>();

    /** For each key, how many clients wait for a commit of it. */
    private final Map<OffsetCommitKey, Integer> waitingCommits = new HashMap<>();

    /** The commits that no deletion follows, by their position in the log. */
    private final OffsetWriters commits = new OffsetWriters();

    /** The last write of each modern group that has unreplicated records. */
    private final Map<String, CompletableFuture<Void>> lastOfGroup = new HashMap<>();

    private int offsetCount;

    /** The offsets that take effect when all writes are replicated. Callers must not change the result. */
    OffsetWriters commits() {
        index();
        return commits;
    }

    private void index() {
        for (Write write = unindexed.poll(); write != null; write = unindexed.poll()) {
            List<Pending> offsets = write.offsets();
            for (Pending pending : offsets) {
                commits.add(pending.key(), pending.offset());
                waitingCommits.merge(pending.key(), 1, Integer::sum);
            }
            var _ = write.replicated()
                    .whenComplete((done, failure) -> offsets.forEach(pending -> waitingCommits.computeIfPresent(
                            pending.key(), (key, count) -> count == 1 ? null : count - 1)));
        }
    }

    /** The records of {@link #commits}. */
    Stream<CoordinatorRecord> offsets() {
        index();
        return writes.stream()
                .flatMap(write -> write.offsets().stream())
                .filter(pending -> commits.contains(pending.key(), pending.offset()))
                .map(Pending::commit);
    }

    boolean isEmpty() {
        return writes.isEmpty();
    }

    /** Throws the given error when {@link #MAX_WRITES} or {@link #MAX_OFFSETS} is reached. */
    void requireRoom(Errors error) {
        if (writes.size() >= MAX_WRITES || offsetCount >= MAX_OFFSETS) {
            throw error.exception(
                    writes.size() + " group writes with " + offsetCount + " offsets are waiting for replication");
        }
    }

    /** @param replicated completed once the log is replicated up to {@code nextOffset} */
    void add(long nextOffset, CompletableFuture<Void> replicated) {
        add(nextOffset, () -> {}, replicated);
    }

    /** Adds a write whose effect runs once it is replicated, even if no client waits any more. */
    void add(long nextOffset, Runnable effect, CompletableFuture<Void> replicated) {
        writes.add(new Write(nextOffset, List.of(), effect, replicated));
    }

    /**
     * Adds records of modern groups, which have taken effect already, but which no member may learn of until they are
     * replicated.
     */
    void addOfGroups(long nextOffset, Set<String> groups) {
        CompletableFuture<Void> replicated = new CompletableFuture<>();
        groups.forEach(group -> lastOfGroup.put(group, replicated));
        add(nextOffset, () -> groups.forEach(group -> lastOfGroup.remove(group, replicated)), replicated);
    }

    /**
     * Completes when the group's records so far are replicated. Each caller gets its own future, which it may time out.
     */
    CompletableFuture<Void> replicationOf(String group) {
        return lastOfGroup.containsKey(group) ? lastOfGroup.get(group).copy() : CompletableFuture.completedFuture(null);
    }

    /**
     * Adds a write of committed offsets, which take effect when they are replicated.
     *
     * @param producer the producer whose transaction commits them, or {@link ProducerIdAndEpoch#NONE}
     */
    void addOffsets(
            long firstOffset,
            ProducerIdAndEpoch producer,
            List<CoordinatorRecord> records,
            CompletableFuture<Void> replicated) {
        List<Pending> offsets = new ArrayList<>(records.size());
        for (CoordinatorRecord commit : records) {
            offsets.add(new Pending(firstOffset + offsets.size(), producer, commit));
        }
        offsetCount += offsets.size();
        writes.add(new Write(firstOffset + records.size(), offsets, () -> {}, replicated));
        unindexed.add(writes.getLast());
    }

    /**
     * Whether a client waits for the commit of a newer offset. Once the client gives up, the previous offset counts as
     * stable again: otherwise the group could not make progress while the ISR is too small.
     */
    boolean hasWaitingCommit(String group, String topic, int partition) {
        index();
        return !waitingCommits.isEmpty()
                && waitingCommits.containsKey(
                        new OffsetCommitKey().setGroup(group).setTopic(topic).setPartition(partition));
    }

    /** Discards pending commits of a key, because a deletion was written after them. */
    void discard(OffsetCommitKey key) {
        commits().removeAll(key);
    }

    void completeUpTo(long highWatermark, Replay replay) {
        while (!writes.isEmpty() && writes.peek().nextOffset() <= highWatermark) {
            Write write = writes.poll();
            offsetCount -= write.offsets().size();
            boolean isUnindexed = !unindexed.isEmpty() && unindexed.peek().nextOffset() == write.nextOffset();
            if (isUnindexed) {
                unindexed.remove();
            }
            for (Pending pending : write.offsets()) {
                if (isUnindexed || commits.remove(pending.key(), pending.offset())) {
                    replay.apply(pending.offset(), pending.producer(), pending.commit());
                }
            }
            write.effect().run();
            write.replicated().complete(null);
        }
    }

    void failAll(RuntimeException cause) {
        unindexed.clear();
        for (Write write = writes.poll(); write != null; write = writes.poll()) {
            write.replicated().completeExceptionally(cause);
        }
    }

    private static OffsetCommitKey keyOf(CoordinatorRecord commit) {
        return (OffsetCommitKey) commit.key();
    }
}
