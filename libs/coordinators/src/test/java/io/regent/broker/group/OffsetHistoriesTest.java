package io.regent.broker.group;

import static io.regent.broker.group.SteppedGroups.TOPIC;
import static io.regent.broker.group.SteppedGroups.now;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.regent.broker.standby.History;
import io.regent.broker.standby.RandomReplica;
import io.regent.broker.standby.StandbyLogs;
import io.regent.kafka4.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import io.regent.kafka4.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import io.regent.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A coordinator serves random commits, transactions and deletions. It must have the offsets of the {@link History}, and
 * so must a successor that loads a {@link RandomReplica}, from the log or from its standby.
 */
class OffsetHistoriesTest {
    private static final int STEPS = 400;
    private static final List<String> GROUPS = List.of("a", "b", "c");
    private static final List<Integer> PARTITIONS = List.of(0, 1, 2);
    private static final int PRODUCERS = 3;

    private record Key(Uuid topic, String group, int partition) {}

    private final History<Key, Long> history = new History<>();
    private Random random;
    private SteppedGroups live;
    private SteppedGroups successor;
    private RandomReplica replica;
    private Uuid topic;
    private long producer;
    private int loadsFromStandby;

    static LongStream seeds() {
        return Seeds.from(0, 6);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyWayToBuildTheGroupsGivesTheOffsetsThatWereCommitted(long seed, @TempDir Path dir) throws Exception {
        random = new Random(seed);
        try (var first = new SteppedGroups(dir.resolve("live"));
                var second = new SteppedGroups(dir.resolve("successor"));
                var follower = new RandomReplica(dir.resolve("replica"), first.log(), random)) {
            live = first;
            successor = second;
            replica = follower;
            createTopic();
            for (int step = 1; step <= STEPS; step++) {
                act(step);
                replica.step();
                if (step % 20 == 0) {
                    live.replicate();
                    check("the coordinator at step " + step, live, end());
                    replica.fetch();
                    checkLoad("a load at step " + step, LoggedPartitions.NO_STANDBY);
                    checkLoad("a standby at step " + step, replica.standby());
                }
            }
        }
        assertThat(loadsFromStandby).isPositive();
    }

    private void act(long offset) {
        Key key = new Key(topic, GROUPS.get(random.nextInt(GROUPS.size())), random.nextInt(PARTITIONS.size()));
        // A producer often has several transactions in a row, while those of others stay open.
        producer = random.nextInt(5) == 0 ? random.nextInt(PRODUCERS) : producer;
        switch (random.nextInt(16)) {
            case 0, 1, 2 -> commit(key, offset);
            case 3, 4, 5, 6, 7 -> {
                assertThat(live.commitInTransaction(producer, key.group(), key.partition(), offset))
                        .isNotDone();
                history.writeInTransaction(end(), producer, key, offset);
            }
            case 8, 9, 10, 11, 12 -> {
                boolean commits = random.nextBoolean();
                assertThat(live.end(producer, TransactionResult.forId(commits))).isNotDone();
                history.endTransaction(end(), producer, commits);
            }
            case 13 ->
                live.partitions.replicate(
                        SteppedGroups.ID, random.nextLong(live.log().highWatermark(), end() + 1));
            default -> remove(key);
        }
    }

    /** Commits the partitions up to the key's in one batch. */
    private void commit(Key last, long offset) {
        assertThat(live.commit(last.group(), IntStream.rangeClosed(0, last.partition()), offset))
                .isNotDone();
        IntStream.rangeClosed(0, last.partition())
                .forEach(partition -> history.write(end(), new Key(topic, last.group(), partition), offset));
    }

    /** The tombstones of a deletion's offsets are the first batch that it writes. */
    private void remove(Key key) {
        long before = end();
        switch (random.nextInt(16)) {
            case 0 -> {
                PARTITIONS.forEach(live::deletePartition);
                createTopic();
            }
            case 1, 2, 3 -> {
                live.resign();
                history.truncateTo(replica.loseLastBatches());
                live.elect();
                live.load();
            }
            case 4, 5, 6 -> {
                assertThat(live.deleteGroup(key.group())).isIn(Errors.NONE, Errors.GROUP_ID_NOT_FOUND);
                history.delete(
                        Math.min(before + 1, end()), other -> other.group().equals(key.group()));
            }
            default -> {
                assertThat(live.deleteOffset(key.group(), key.partition()))
                        .isIn(Errors.NONE, Errors.GROUP_ID_NOT_FOUND);
                history.delete(Math.min(before + 1, end()), key::equals);
            }
        }
    }

    /** Replaces the topic. The offsets of its predecessor must be gone even where their tombstones are missing. */
    private void createTopic() {
        topic = new Uuid(random.nextLong(), random.nextLong());
        for (SteppedGroups groups : List.of(live, successor)) {
            groups.topics.zooKeeper = names -> CompletableFuture.completedFuture(Map.of(TOPIC, topic));
            groups.topics.announce(TOPIC, topic, PARTITIONS.size(), 1, 2);
        }
    }

    private long end() {
        return live.log().logEndOffset();
    }

    /** Loads the replica, and then ends the open transactions one by one, which shows their offsets. */
    private void checkLoad(String way, StandbyLogs standby) throws IOException {
        successor.resign();
        successor.elect();
        new GroupRecordLoader(
                        id -> Optional.of(replica.logWhileCleaning()),
                        standby,
                        successor.partition(),
                        replica.drawBytes())
                .load();
        successor.partition().loaded();
        loadsFromStandby += standby.usedBytes() > 0 ? 1 : 0;
        check(way, successor, replica.endOffset());
        Set<Long> committing = new HashSet<>();
        for (long ending = 0; ending < PRODUCERS; ending++) {
            if (random.nextInt(4) > 0) {
                committing.add(ending);
            }
            assertThat(successor.end(ending, TransactionResult.forId(committing.contains(ending))))
                    .isNotDone();
            successor.replicate();
            assertThat(offsets(successor))
                    .as("%s, after the commits of %s", way, committing)
                    .isEqualTo(Maps.filterKeys(history.committedWith(replica.endOffset(), committing), this::exists));
        }
    }

    private void check(String way, SteppedGroups groups, long end) {
        assertThat(offsets(groups)).as(way).isEqualTo(Maps.filterKeys(history.committed(end), this::exists));
        assertThat(unstable(groups)).as(way).isEqualTo(Sets.filter(history.unstable(end), this::exists));
    }

    private boolean exists(Key key) {
        return key.topic().equals(topic);
    }

    private Map<Key, Long> offsets(SteppedGroups groups) {
        Map<Key, Long> all = new HashMap<>();
        for (String group : GROUPS) {
            groups.offsets(group).forEach((partition, offset) -> all.put(new Key(topic, group, partition), offset));
        }
        return all;
    }

    private Set<Key> unstable(SteppedGroups groups) {
        var topics = List.of(new OffsetFetchRequestTopics().setName(TOPIC).setPartitionIndexes(PARTITIONS));
        Set<Key> all = new HashSet<>();
        for (String group : GROUPS) {
            var request = new OffsetFetchRequestGroup().setGroupId(group).setTopics(topics);
            now(groups.partition().offsets(false, request, true)).topics().getFirst().partitions().stream()
                    .filter(offset -> offset.errorCode() == Errors.UNSTABLE_OFFSET_COMMIT.code())
                    .forEach(offset -> all.add(new Key(topic, group, offset.partitionIndex())));
        }
        return all;
    }
}
