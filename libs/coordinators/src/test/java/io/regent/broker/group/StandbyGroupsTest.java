package io.regent.broker.group;

import static io.regent.broker.group.SteppedGroups.now;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.group.convert.Relocated;
import io.regent.broker.group.records.GroupRecords;
import io.regent.broker.group.records.OffsetTopicIds;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.SpoiledBatch;
import io.regent.broker.log.repair.RangeDiscard;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.standby.StandbyFixture;
import io.regent.broker.standby.StandbyLogs;
import io.regent.kafka4.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import io.regent.kafka4.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import io.regent.kafka4.common.protocol.ApiMessage;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.group.GroupCoordinatorRecordSerde;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupMetadataKey;
import io.regent.kafka4.coordinator.group.generated.ConsumerGroupMetadataValue;
import io.regent.kafka4.coordinator.group.generated.GroupMetadataKey;
import io.regent.kafka4.coordinator.group.generated.GroupMetadataValue;
import io.regent.kafka4.coordinator.group.generated.OffsetCommitKey;
import io.regent.kafka4.coordinator.group.generated.OffsetCommitValue;
import io.regent.kafka4.server.common.ApiMessageAndVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.TransactionResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A load from the records that a standby has kept is compared with a replay of the log. */
class StandbyGroupsTest {
    private static final List<String> GROUPS = List.of("a", "b", "c");
    private static final List<Integer> PARTITIONS = List.of(0, 1, 2);

    private final GroupCoordinatorRecordSerde serde = new GroupCoordinatorRecordSerde();
    private StandbyFixture replica;
    private SteppedGroups groups;

    @BeforeEach
    void open(@TempDir Path dir) {
        replica = new StandbyFixture(dir.resolve("replica"), SteppedGroups.ID.topic(), Long.MAX_VALUE);
        groups = new SteppedGroups(dir.resolve("coordinator"));
        groups.topics.announce(SteppedGroups.TOPIC, Uuid.randomUuid(), PARTITIONS.size(), 1, 2);
    }

    @AfterEach
    void close() throws Exception {
        groups.close();
        replica.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void keptRecordsGiveTheSameGroupsAsTheLog(long seed) throws IOException {
        Random random = new Random(seed);
        int shorter = 0;
        for (int step = 1; step <= 600; step++) {
            replica.disturb(random);
            write(random, step);
            if (step % 10 == 0) {
                long replayed = load(LoggedPartitions.NO_STANDBY);
                List<Object> expected = state();
                shorter += load(replica.standby) < replayed ? 1 : 0;
                assertThat(state()).as("step %d", step).isEqualTo(expected);
            }
        }
        assertThat(shorter).isGreaterThan(20);
    }

    @Test
    void aLoadReplaysOneRecordForEachKey() throws IOException {
        IntStream.rangeClosed(1, 100).forEach(offset -> replica.append(commit("a", 0, offset)));
        replica.replicateAndRead();
        replica.append(commit("a", 0, 101));

        assertThat(load(replica.standby)).isOne();
        assertThat(groups.offsets("a")).isEqualTo(Map.of(0, 101L));
    }

    @Test
    void keptRecordsShowWhichOffsetsBelongToADeletedTopic() throws IOException {
        Uuid live =
                groups.topics.topics().topic(SteppedGroups.TOPIC).orElseThrow().id();
        groups.topics.zooKeeper = names -> CompletableFuture.completedFuture(Map.of(SteppedGroups.TOPIC, live));
        replica.append(commit("a", 0, 1));
        replica.append(commitFor(Uuid.randomUuid(), 0), commitFor(live, 1));
        replica.replicateAndRead();

        assertThat(load(replica.standby)).isEqualTo(2);
        assertThat(groups.offsets("a")).containsOnlyKeys(1);
    }

    private SimpleRecord commitFor(Uuid topic, int partition) {
        return entry(key("a", partition), new OffsetCommitValue().setTopicId(Relocated.id(topic)));
    }

    @Test
    void anUnreadableValueDoesNotHideTheOneBefore() throws IOException {
        replica.append(commit("a", 0, 7), new SimpleRecord(0, commit("a", 0, 8).key(), ByteBuffer.allocate(1)));
        replica.replicateAndRead();
        load(replica.standby);

        assertThat(groups.offsets("a")).isEqualTo(Map.of(0, 7L));
    }

    @Test
    void theWarmUpCommitsAnOffsetWithoutWritingIt() {
        assertThat(GroupWarmUp.run(groups.environment).topics()).hasSize(1);
        assertThat(groups.log().logEndOffset()).isZero();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "EPOCH")
    void aLoadWaitsForTheRepairOfWhatNoStandbyKeeps(SpoiledBatch.Flaw flaw) throws IOException {
        PARTITIONS.forEach(partition -> replica.append(commit("a", partition, 7)));
        LogFixture.roll(replica.log());
        SpoiledBatch batch = new SpoiledBatch(replica.log(), 1).with(flaw);
        replica.replicateAndRead();
        assertThat(replica.standby.usedBytes()).isZero();
        assertThat(replica.log().damage().isSound()).isFalse();

        GroupRecordLoader loader = loader(replica.standby);
        assertThat(loader.load()).isEmpty();
        replica.time.sleep(3_600_000);
        assertThat(loader.load()).isEmpty();
        batch.repair();

        assertThat(loader.load()).hasValue(3);
        groups.partition().loaded();
        assertThat(groups.offsets("a")).isEqualTo(Map.of(0, 7L, 1, 7L, 2, 7L));
        assertThat(replica.log().tombstones().isScanned()).isFalse();
    }

    @Test
    void aWrongLeaderEpochDelaysNoLoad() throws IOException {
        PARTITIONS.forEach(partition -> replica.append(commit("a", partition, 7)));
        new SpoiledBatch(replica.log(), 1).with(SpoiledBatch.Flaw.EPOCH);

        assertThat(load(LoggedPartitions.NO_STANDBY)).isEqualTo(3);
    }

    @Test
    void aResignationEndsTheWaitAndReleasesTheCleaner() throws IOException {
        replica.append(commit("a", 0, 7));
        new SpoiledBatch(replica.log(), 0).with(SpoiledBatch.Flaw.VALUE);
        GroupRecordLoader loader = loader(replica.standby);
        assertThat(loader.load()).isEmpty();
        assertThat(replica.log().tombstones().isScanned()).isTrue();

        groups.resign();

        assertThat(loader.load()).isPresent();
        assertThat(replica.log().tombstones().isScanned()).isFalse();
    }

    @Test
    void aDiscardEndsTheWaitAlthoughATransactionIsOpenAndKeepsAllOutcomes() throws IOException {
        PARTITIONS.forEach(each -> replica.appendInTransaction(each, commit("a", each, 7)));
        replica.end(0, ControlRecordType.COMMIT);
        replica.appendInTransaction(0, commit("b", 0, 8));
        replica.end(0, ControlRecordType.ABORT);
        replica.end(1, ControlRecordType.ABORT);
        replica.appendInTransaction(1, commit("b", 1, 8));
        replica.end(1, ControlRecordType.COMMIT);
        new SpoiledBatch(replica.log(), 3).with(SpoiledBatch.Flaw.VALUE);
        new SpoiledBatch(replica.log(), 6).with(SpoiledBatch.Flaw.VALUE);

        GroupRecordLoader loader = loader(replica.standby);
        assertThat(loader.load()).isEmpty();
        replica.log().updateHighWatermark(replica.log().logEndOffset());
        replica.log().verify(4, Integer.MAX_VALUE);
        List<DamagedRange> ranges = replica.log().damage().ranges();

        RangeDiscard.run(replica.log(), ranges.getFirst(), ranges, RangeDiscard.Decider.OPERATOR);

        assertThat(loader.load()).isPresent();
        groups.partition().loaded();

        assertThat(groups.offsets("a")).isEqualTo(Map.of(0, 7L));
        assertThat(groups.offsets("b")).isEqualTo(Map.of(1, 8L));
        assertThat(groups.partition().openTransactions().offsetCount()).isOne();
    }

    private void write(Random random, int step) {
        String group = GROUPS.get(random.nextInt(GROUPS.size()));
        int partition = random.nextInt(PARTITIONS.size());
        long producer = random.nextInt(3);
        var classic = new GroupMetadataKey().setGroup(group);
        var modern = new ConsumerGroupMetadataKey().setGroupId(group);
        var member = new ConsumerGroupMemberMetadataKey().setGroupId(group).setMemberId("member");
        switch (random.nextInt(19)) {
            case 0, 1, 2, 3 -> replica.appendInTransaction(producer, commit(group, partition, step));
            case 4, 5 -> replica.end(producer, ControlRecordType.COMMIT);
            case 6 -> replica.end(producer, ControlRecordType.ABORT);
            case 7 -> replica.append(tombstone(key(group, partition)));
            // The partition's topic is deleted.
            case 8 -> GROUPS.forEach(each -> replica.append(tombstone(key(each, partition))));
            case 9 -> replica.append(entry(classic, new GroupMetadataValue().setProtocolType("type" + step)));
            case 10 -> replica.append(tombstone(member), tombstone(modern), tombstone(classic));
            case 11 ->
                replica.append(
                        tombstone(classic),
                        entry(member, new ConsumerGroupMemberMetadataValue().setClientId("client" + step)),
                        entry(modern, new ConsumerGroupMetadataValue().setEpoch(step)));
            // A standby skips the earlier of two such batches, but only if all their keys are equal.
            case 12, 13, 14 -> replica.append(commit("a", 0, step), commit("a", partition, step));
            default -> replica.append(commit(group, partition, step));
        }
    }

    private GroupRecordLoader loader(StandbyLogs standby) {
        groups.resign();
        groups.elect();
        return new GroupRecordLoader(partition -> Optional.of(replica.log()), standby, groups.partition(), 4_096);
    }

    private long load(StandbyLogs standby) throws IOException {
        long records = loader(standby).load().orElseThrow();
        groups.partition().loaded();
        return records;
    }

    /** What clients see, now and after the open transactions are committed. */
    private List<Object> state() {
        return now(groups.partition().read(shard -> {
            List<Object> state = new ArrayList<>();
            // Compaction, too, drops a group that has no record of its own and no offsets. It has no protocol type.
            state.add(shard.listGroups(List.of(), List.of(), GroupPartition.LATEST).stream()
                    .filter(group -> !group.protocolType().isEmpty())
                    .collect(Collectors.toSet()));
            shard.consumerGroupDescribe(GROUPS, GroupPartition.LATEST)
                    .forEach(group -> state.add(group.setErrorMessage(null)));
            var topics = List.of(
                    new OffsetFetchRequestTopics().setName(SteppedGroups.TOPIC).setPartitionIndexes(PARTITIONS));
            for (long producer = 0; producer <= 3; producer++) {
                GROUPS.forEach(group -> state.add(shard.fetchOffsets(
                        new OffsetFetchRequestGroup().setGroupId(group).setTopics(topics), GroupPartition.LATEST)));
                shard.replayEndTransactionMarker(producer, (short) 0, Relocated.result(TransactionResult.COMMIT));
            }
            return state;
        }));
    }

    private static OffsetCommitKey key(String group, int partition) {
        return new OffsetCommitKey()
                .setGroup(group)
                .setTopic(SteppedGroups.TOPIC)
                .setPartition(partition);
    }

    private SimpleRecord commit(String group, int partition, long offset) {
        return entry(key(group, partition), new OffsetCommitValue().setOffset(offset));
    }

    private SimpleRecord entry(ApiMessage key, ApiMessage value) {
        var change = CoordinatorRecord.record(key, new ApiMessageAndVersion(value, (short) 0));
        return new SimpleRecord(
                0,
                serde.serializeKey(change),
                serde.serializeValue(GroupRecords.readableByAll(change)),
                OffsetTopicIds.headersOf(change));
    }

    private SimpleRecord tombstone(ApiMessage key) {
        return new SimpleRecord(0, serde.serializeKey(CoordinatorRecord.tombstone(key)), null);
    }
}
