package io.regent.broker.group;

import static io.regent.broker.group.SteppedGroups.RETENTION_MS;
import static io.regent.broker.group.SteppedGroups.now;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.kafka4.common.message.JoinGroupResponseData;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random commits, transactions, members, deletions and clean-ups, with a follower that lags. The groups in memory must
 * equal those that a load gives, and a commit must stay until it is deleted explicitly or is older than the retention.
 */
class GroupInterleavingsTest {
    private static final int STEPS = 400;
    /** The last one sometimes has a member. */
    private static final List<String> GROUPS = List.of("a", "b", "joined");

    private static final String JOINED = GROUPS.getLast();
    private static final int PARTITIONS = 2;
    private static final int PRODUCERS = 2;

    private record Key(String group, int partition) {}

    /** @param offset grows with each commit */
    private record Commit(long offset, long timeMs) {}

    private record Write(long endOffset, Set<Key> keys, CompletableFuture<Errors> response) {}

    // The model: what counts once the whole log is replicated.
    private final Map<Key, Commit> committed = new HashMap<>();
    private final Map<Integer, Map<Key, Commit>> transactions = new HashMap<>();
    /** Once a group has had members, its offsets expire by the time at which it became empty. */
    private final Set<Commit> mayHaveExpired = new HashSet<>();

    private final List<Write> unreplicated = new ArrayList<>();
    private SteppedGroups groups;
    private Random random;
    private JoinGroupResponseData member;
    private long nextOffset;

    static IntStream seeds() {
        return IntStream.range(0, 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void memoryEqualsALoadAndNoCommitIsLost(int seed, @TempDir Path dir) throws Exception {
        random = new Random(seed);
        try (SteppedGroups stepped = new SteppedGroups(dir)) {
            groups = stepped;
            for (int step = 0; step < STEPS; step++) {
                step(
                        new Key(GROUPS.get(random.nextInt(GROUPS.size())), random.nextInt(PARTITIONS)),
                        random.nextInt(PRODUCERS));
            }
            check();
        }
    }

    private void step(Key key, int producer) {
        switch (random.nextInt(17)) {
            case 0, 1, 2 -> commit(key);
            case 3, 4 -> commitInTransaction(producer, key);
            case 5, 6 -> end(producer, random.nextInt(3) > 0);
            case 7, 8 -> cleanUp();
            case 9 -> groups.time.sleep(random.nextLong(2 * RETENTION_MS));
            case 10, 11, 12 -> replicateOneWrite();
            case 13, 14 -> delete(key);
            case 15 -> joinOrLeave();
            default -> check();
        }
    }

    private void commit(Key key) {
        if (member != null && key.group().equals(JOINED)) {
            return;
        }
        Commit commit = new Commit(nextOffset++, groups.time.milliseconds());
        written(groups.commit(key.group(), key.partition(), commit.offset()), Set.of(key));
        committed.put(key, commit);
    }

    private void commitInTransaction(int producer, Key key) {
        Commit commit = new Commit(nextOffset++, groups.time.milliseconds());
        written(groups.commitInTransaction(producer, key.group(), key.partition(), commit.offset()), Set.of(key));
        transactions.computeIfAbsent(producer, first -> new HashMap<>()).put(key, commit);
    }

    private void end(int producer, boolean commits) {
        Map<Key, Commit> offsets = transactions.getOrDefault(producer, Map.of());
        transactions.remove(producer);
        written(groups.end(producer, commits ? TransactionResult.COMMIT : TransactionResult.ABORT), offsets.keySet());
        if (commits) {
            offsets.forEach((key, commit) ->
                    committed.merge(key, commit, (one, other) -> one.offset() > other.offset() ? one : other));
        }
    }

    private void written(CompletableFuture<Errors> response, Set<Key> keys) {
        unreplicated.add(new Write(groups.log().logEndOffset(), new HashSet<>(keys), response));
    }

    private void replicateOneWrite() {
        if (!unreplicated.isEmpty()) {
            Write write = unreplicated.removeFirst();
            assertThat(write.response()).isNotDone();
            groups.partitions.replicate(SteppedGroups.ID, write.endOffset());
            assertThat(now(write.response())).isEqualTo(Errors.NONE);
        }
    }

    private void cleanUp() {
        groups.cleanUp();
        Map.copyOf(committed).forEach((key, commit) -> {
            if (unreplicated.stream().anyMatch(write -> write.keys().contains(key))
                    || transactions.values().stream().anyMatch(open -> open.containsKey(key))) {
                return;
            }
            if (key.group().equals(JOINED)) {
                mayHaveExpired.add(commit);
            } else if (groups.time.milliseconds() - commit.timeMs() >= RETENTION_MS) {
                committed.remove(key);
            }
        });
    }

    private void delete(Key key) {
        switch (random.nextInt(3)) {
            case 0 -> {
                if (groups.deleteGroup(key.group()) == Errors.NONE) {
                    forget(other -> other.group().equals(key.group()));
                }
            }
            case 1 -> {
                if (groups.deleteOffset(key.group(), key.partition()) == Errors.NONE) {
                    forget(key::equals);
                }
            }
            default -> {
                groups.deletePartition(key.partition());
                forget(other -> other.partition() == key.partition());
            }
        }
    }

    private void forget(Predicate<Key> deleted) {
        committed.keySet().removeIf(deleted);
        transactions.values().forEach(open -> open.keySet().removeIf(deleted));
        unreplicated.forEach(write -> write.keys().removeIf(deleted));
    }

    private void joinOrLeave() {
        if (member == null) {
            member = now(groups.join(JOINED, "only"));
            assertThat(groups.sync(JOINED, member)).isNotDone();
        } else {
            groups.leave(JOINED, member);
            member = null;
        }
    }

    private void check() {
        while (!unreplicated.isEmpty()) {
            replicateOneWrite();
        }
        groups.replicate();
        Map<Key, Long> inMemory = offsets();
        Map<String, String> states = groups.states();
        committed
                .entrySet()
                .removeIf(entry -> mayHaveExpired.contains(entry.getValue()) && !inMemory.containsKey(entry.getKey()));
        Map<Key, Long> expected = new HashMap<>();
        committed.forEach((key, commit) -> expected.put(key, commit.offset()));
        assertThat(inMemory).isEqualTo(expected);

        groups.reload();

        assertThat(offsets()).isEqualTo(inMemory);
        assertThat(groups.states()).isEqualTo(states);
    }

    private Map<Key, Long> offsets() {
        Map<Key, Long> all = new HashMap<>();
        for (String group : GROUPS) {
            groups.offsets(group).forEach((partition, offset) -> all.put(new Key(group, partition), offset));
        }
        return all;
    }
}
