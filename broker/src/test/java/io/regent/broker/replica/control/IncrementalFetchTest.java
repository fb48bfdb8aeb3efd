package io.regent.broker.replica.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.replica.Partition;
import io.regent.broker.replica.PartitionReader;
import io.regent.broker.replica.serving.FetchSet;
import io.regent.broker.replica.serving.FetchWait;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.LeaderAndIsrRequestData.LeaderAndIsrPartitionState;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.FetchParams;
import org.apache.kafka.storage.internals.log.LogReadInfo;
import org.apache.kafka.storage.internals.log.LogStartOffsetIncrementReason;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sets of partitions that outlive their requests, as those of fetch sessions do. */
@Tag("concurrent")
class IncrementalFetchTest {

    private static final short VERSION = 12;
    private static final int CONSUMER = -1;
    private static final int PARTITIONS = 3;
    private static final int STEPS = 300;

    @TempDir
    Path directory;

    private TestBroker broker;
    private int epoch;

    /** What a client knows of a partition. */
    private record Known(Errors error, long highWatermark, long logStart, int bytes) {

        static Known of(FetchResponseData.PartitionData data) {
            return new Known(
                    Errors.forCode(data.errorCode()),
                    data.highWatermark(),
                    data.logStartOffset(),
                    FetchResponse.recordsSize(data));
        }
    }

    /** A client that names only the partitions whose offsets have changed. */
    private final class Client {
        final FetchSet set = broker.replicas.fetches().newSet();
        final FetchParams params;
        final Map<Integer, Long> offsets = new TreeMap<>();
        final Map<Integer, Long> changed = new TreeMap<>();
        final Map<Integer, Known> known = new TreeMap<>();
        FetchWait wait;

        Client(int replicaId, FetchIsolation isolation, int minBytes, int partitions) {
            params = new FetchParams(
                    VERSION, replicaId, -1, Integer.MAX_VALUE, minBytes, 1 << 20, isolation, Optional.empty());
            for (int partition = 0; partition < partitions; partition++) {
                seek(partition, 0);
            }
        }

        void seek(int partition, long offset) {
            offsets.put(partition, offset);
            changed.put(partition, offset);
        }

        /** @return whether the response is ready */
        boolean request() {
            set.update(naming(changed));
            changed.clear();
            if (set.read(params, TestFetches.ALL)) {
                return true;
            }
            wait = set.await(params, Runnable::run, ended -> {});
            return false;
        }

        /** Ends the wait, if there is one. */
        List<FetchResponseData.PartitionData> receive() {
            if (wait != null) {
                wait.end();
                wait = null;
                set.readAgain(params);
            }
            known.replaceAll((partition, last) -> new Known(Errors.NONE, last.highWatermark, last.logStart, 0));
            List<FetchResponseData.PartitionData> sent = flat(set.send(params, true));
            sent.forEach(data -> known.put(data.partitionIndex(), Known.of(data)));
            return sent;
        }

        List<FetchResponseData.PartitionData> poll() {
            request();
            return receive();
        }

        /** What a full fetch finds. It leaves a follower's progress alone. */
        Map<Integer, Known> truth() {
            Map<Integer, Known> all = new TreeMap<>();
            offsets.forEach((partition, offset) -> {
                try {
                    LogReadInfo read = new PartitionReader(
                                    broker.replicas.partitions().require(id(partition)))
                            .read(params, at(offset), new PartitionReader.Limits(1 << 20, true));
                    all.put(
                            partition,
                            params.isFromConsumer() && read.highWatermark < takeoverEnd(partition)
                                    ? new Known(Errors.NONE, takeoverEnd(partition), read.logStartOffset, 0)
                                    : new Known(
                                            Errors.NONE,
                                            read.highWatermark,
                                            read.logStartOffset,
                                            read.fetchedData.records.sizeInBytes()));
                } catch (ApiException e) {
                    all.put(partition, new Known(Errors.forException(e), -1, -1, 0));
                }
            });
            return all;
        }
    }

    private long takeoverEnd(int partition) {
        return broker.replicas
                .partitions()
                .require(id(partition))
                .leaderState()
                .map(led -> led.takeover().endOffset())
                .orElse(0L);
    }

    @BeforeEach
    void start() {
        broker = new TestBroker(1, directory);
        broker.aliveBrokers(1, 2, 3);
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void aSessionTellsWhatAFullFetchWouldAndNeverSleepsOnData(long seed) {
        Random random = new Random(seed);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            assign(partition, 1, 1, 2);
        }
        List<Client> clients = List.of(
                new Client(CONSUMER, FetchIsolation.HIGH_WATERMARK, 1, PARTITIONS),
                new Client(CONSUMER, FetchIsolation.TXN_COMMITTED, 1, PARTITIONS),
                new Client(2, FetchIsolation.LOG_END, 1, PARTITIONS));
        int waits = 0;
        for (int step = 0; step < STEPS; step++) {
            change(random, random.nextInt(PARTITIONS));
            for (Client client : clients) {
                if (client.wait != null && !client.wait.hasEnded()) {
                    waits++;
                    assertThat(client.truth().values()).as("step %d", step).allMatch(found -> found.bytes == 0);
                }
                if (client.wait != null && (client.wait.hasEnded() || random.nextInt(4) == 0)) {
                    consume(client, step);
                }
                if (client.wait == null && random.nextBoolean() && client.request()) {
                    // A follower's first read may itself raise the high watermark.
                    client.set.readAgain(client.params);
                    consume(client, step);
                }
            }
        }
        assertThat(waits).isPositive();
    }

    private void consume(Client client, int step) {
        List<FetchResponseData.PartitionData> sent = client.receive();
        assertThat(client.known).as("step %d", step).isEqualTo(client.truth());
        for (FetchResponseData.PartitionData data : sent) {
            int partition = data.partitionIndex();
            FetchResponse.recordsOrFail(data).batches().forEach(batch -> client.seek(partition, batch.nextOffset()));
            if (data.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
                client.seek(partition, log(partition).logStartOffset());
            }
        }
    }

    private void change(Random random, int partition) {
        if (broker.replicas
                .partitions()
                .find(id(partition))
                .filter(Partition::isLeader)
                .isEmpty()) {
            assign(partition, 1, 1, 2);
            return;
        }
        PartitionLog log = log(partition);
        switch (random.nextInt(40)) {
            case 0 -> assign(partition, 1, 1);
            case 1 -> assign(partition, 1, 1, 2);
            case 2 -> {
                assign(partition, 2, 1, 2);
                broker.logs.truncateTo(Map.of(id(partition), Math.max(log.logStartOffset(), log.logEndOffset() - 2)));
            }
            case 3 -> {
                if (partition == 0) {
                    assertThat(broker.stopReplica(++epoch, true)).isEqualTo(Errors.NONE);
                }
            }
            case 4, 5 ->
                log.maybeIncrementLogStartOffset(
                        log.highWatermark(), LogStartOffsetIncrementReason.ClientRecordDeletion);
            case 6 -> LogFixture.roll(log);
            case 7, 8, 9, 10, 11, 12, 13, 14, 15, 16 -> append(partition);
            default -> broker.time.sleep(1);
        }
    }

    @Test
    void oneChangeAmongAThousandPartitionsCostsOneRead() {
        broker.topicConfig.put("segment.index.bytes", "1024");
        int partitions = 1_000;
        broker.replicas
                .leaderAndIsr(broker.request(IntStream.range(0, partitions)
                        .mapToObj(partition ->
                                TestBroker.state(1, 0, 0, List.of(1, 2)).setPartitionIndex(partition))
                        .toArray(LeaderAndIsrPartitionState[]::new)))
                .join();
        Client follower = new Client(2, FetchIsolation.LOG_END, 1, partitions);
        assertThat(follower.poll()).hasSize(partitions);

        assertThat(follower.request()).isFalse();
        assertThat(follower.set.wanted()).isEmpty();
        append(567);
        assertThat(follower.wait.hasEnded()).isTrue();
        follower.set.readAgain(follower.params);

        assertThat(follower.set.wanted()).containsOnlyKeys(new TopicIdPartition(Uuid.ZERO_UUID, id(567)));
        assertThat(follower.receive()).singleElement().matches(data -> FetchResponse.recordsSize(data) > 0);
    }

    @Test
    void aFetchWaitsUntilAllPartitionsTogetherHaveItsMinimum() {
        assign(0, 1, 1);
        assign(1, 1, 1);
        Client consumer = new Client(
                CONSUMER,
                FetchIsolation.HIGH_WATERMARK,
                3 * TestRecords.batch("a").sizeInBytes(),
                2);
        append(0);

        assertThat(consumer.request()).isFalse();
        append(1);
        assertThat(consumer.wait.hasEnded()).isFalse();
        append(1);
        assertThat(consumer.wait.hasEnded()).isTrue();
        consumer.receive();
        assertThat(consumer.request()).isTrue();
    }

    @Test
    void anErrorEndsARequestWithoutAWait() {
        assign(0, 1, 1);

        assertThat(new Client(CONSUMER, FetchIsolation.HIGH_WATERMARK, 1, 2).request())
                .isTrue();
    }

    @Test
    void aNewHighWatermarkReachesAFollowerWithoutEndingItsWait() {
        assign(0, 1, 1, 2, 3);
        append(0);
        Client follower = new Client(2, FetchIsolation.LOG_END, 1, 1);
        follower.seek(0, 1);
        follower.poll();
        follower.request();

        TestRecords.follow(broker, 3, 1);

        assertThat(follower.wait.hasEnded()).isFalse();
        assertThat(follower.receive()).singleElement().matches(data -> data.highWatermark() == 1);
    }

    @Test
    void anIdleFollowerIsCaughtUpAsOfItsLastRequest() {
        Client follower = idleFollower();
        broker.time.sleep(2 * TestBroker.LAG_MS);
        follower.poll();
        assertThat(follower.set.wanted()).isEmpty();

        append(0);

        assertThat(lagMs()).isZero();
    }

    @Test
    void requestsThatLeaveRecordsUnreadDoNotCountAsCaughtUp() {
        Client follower = idleFollower();
        append(0);

        for (int i = 0; i < 2; i++) {
            broker.time.sleep(TestBroker.LAG_MS);
            follower.poll();
        }

        assertThat(lagMs()).isEqualTo(2 * TestBroker.LAG_MS);
    }

    @Test
    void aPartitionThatItsSessionForgotIsNotCaughtUpThroughIt() {
        Client follower = idleFollower();
        follower.set.forget(FetchRequest.Builder.forConsumer(VERSION, 0, 0, Map.of())
                .removed(List.of(new TopicIdPartition(Uuid.ZERO_UUID, id(0))))
                .build(VERSION));

        broker.time.sleep(TestBroker.LAG_MS);
        follower.poll();

        assertThat(lagMs()).isEqualTo(TestBroker.LAG_MS);
    }

    @Test
    void anIdleFollowerThatTheControllerRemovedIsProposedAgainOnceItIsAlive() {
        Client follower = idleFollower();
        broker.aliveBrokers(1, 3);
        follower.poll();
        Partition partition = broker.replicas.partitions().require(id(0));
        partition.onIsrAnnounced(epoch, partition.partitionEpoch() + 1, List.of(1));
        follower.poll();
        assertThat(follower.set.wanted()).hasSize(1);
        assertThat(broker.controller.waiting()).isZero();

        broker.aliveBrokers(1, 2, 3);
        follower.poll();

        assertThat(broker.controller.proposedIsr()).containsExactly(1, 2);
    }

    @Test
    void aFollowerGetsTheHighWatermarkAgainAfterItHasTruncated() {
        assign(0, 1, 1);
        append(0);
        Client follower = new Client(2, FetchIsolation.LOG_END, 1, 0);
        var beyondTheEnd =
                new FetchRequest.PartitionData(Uuid.ZERO_UUID, 2, 0, 1 << 20, Optional.empty(), Optional.of(epoch));
        follower.set.update(FetchRequest.Builder.forConsumer(VERSION, 0, 0, Map.of(id(0), beyondTheEnd))
                .build(VERSION));
        assertThat(follower.poll()).singleElement().matches(FetchResponse::isDivergingEpoch);

        follower.seek(0, 1);

        assertThat(follower.poll()).singleElement().matches(data -> data.highWatermark() == 1);
    }

    @Test
    void anElectionEndsTheWaitOfAFollowerThatDoesNotFetchThePartitionYet() {
        Client follower = idleFollower();
        follower.request();

        assign(1, 1, 1, 2);

        assertThat(follower.wait.hasEnded()).isTrue();
    }

    @Test
    void anElectionDoesNotEndTheWaitOfAConsumer() {
        assign(0, 1, 1, 2);
        Client consumer = new Client(CONSUMER, FetchIsolation.HIGH_WATERMARK, 1, 1);
        consumer.poll();
        consumer.request();

        assign(1, 1, 1, 2);

        assertThat(consumer.wait.hasEnded()).isFalse();
    }

    @Test
    void aFollowersWaitsGrowSlowlyUntilItHasFetchedTheNewPartition() {
        Client follower = idleFollower();
        assign(1, 1, 1, 2);
        assertThat(timeoutOfNextWaitMs(follower)).isEqualTo(2);

        broker.time.sleep(400);
        assertThat(timeoutOfNextWaitMs(follower)).isEqualTo(100);

        follower.seek(1, 0);
        assertThat(timeoutOfNextWaitMs(follower)).isEqualTo(follower.params.maxWaitMs);
    }

    @Test
    void aPartitionThatMovesAwayDoesNotShortenAFollowersWaits() {
        Client follower = idleFollower();
        assign(1, 1, 1, 2);
        assign(1, 3, 1, 2, 3);

        assertThat(timeoutOfNextWaitMs(follower)).isEqualTo(follower.params.maxWaitMs);
    }

    @Test
    void metadataAboutBrokersDoesNotMakeAFollowerReadItsIdlePartitions() {
        Client follower = idleFollower();

        broker.aliveBrokers(1, 2);
        follower.poll();

        assertThat(follower.set.wanted()).isEmpty();
    }

    private static long timeoutOfNextWaitMs(Client client) {
        assertThat(client.request()).isFalse();
        long timeoutMs = client.wait.delayMs;
        client.receive();
        return timeoutMs;
    }

    private Client idleFollower() {
        assign(0, 1, 1, 2);
        Client follower = new Client(2, FetchIsolation.LOG_END, 1, 1);
        follower.poll();
        return follower;
    }

    private long lagMs() {
        return broker.context.time().milliseconds()
                - broker.replicas.partitions().require(id(0)).followers().get(2).lastCaughtUpMs();
    }

    private void assign(int partition, int leader, Integer... isr) {
        epoch++;
        broker.leaderAndIsr(
                TestBroker.state(leader, epoch, 10 * epoch, List.of(isr)).setPartitionIndex(partition));
    }

    private void append(int partition) {
        broker.replicas
                .appends()
                .append(TestRecords.clientRequest(
                        (short) 1, 60_000, false, Map.of(id(partition), TestRecords.batch("a"))))
                .join();
    }

    private PartitionLog log(int partition) {
        return broker.replicas.partitions().requireLog(id(partition));
    }

    private static TopicPartition id(int partition) {
        return new TopicPartition(TestBroker.TOPIC, partition);
    }

    private static FetchRequest.PartitionData at(long offset) {
        return new FetchRequest.PartitionData(Uuid.ZERO_UUID, offset, 0, 1 << 20, Optional.empty());
    }

    private static FetchRequest naming(Map<Integer, Long> offsets) {
        Map<TopicPartition, FetchRequest.PartitionData> named = new LinkedHashMap<>();
        offsets.forEach((partition, offset) -> named.put(id(partition), at(offset)));
        return FetchRequest.Builder.forConsumer(VERSION, 0, 0, named).build(VERSION);
    }

    private static List<FetchResponseData.PartitionData> flat(List<FetchableTopicResponse> topics) {
        return topics.stream().flatMap(topic -> topic.partitions().stream()).toList();
    }
}
