package io.regent.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.api.records.session.FetchSessions;
import io.regent.broker.log.PausingSegment;
import io.regent.broker.log.disk.StalledWriter;
import io.regent.broker.network.Request;
import io.regent.broker.replica.control.TestBroker;
import io.regent.broker.replica.control.TestFetches;
import io.regent.broker.replica.control.TestRecords;
import io.regent.broker.replica.serving.FetchSet;
import io.regent.broker.replica.serving.Fetches;
import io.regent.broker.replica.serving.PreferredReadReplica;
import io.regent.testing.TestPorts;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.replica.ClientMetadata;
import org.apache.kafka.common.replica.RackAwareReplicaSelector;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.FetchParams;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which producers and consumers the handlers of broker 1 disconnect when it is replaced for a stalled disk. */
class ReplacedBrokerTest {
    private static final short VERSION = 12;

    private static final Node SELF = new Node(1, "127.0.0.1", 1);

    private static final int ALONE = 0;
    private static final int REPLICATED = 1;
    private static final int FOLLOWED = 2;
    private static final int UNKNOWN = 3;

    private final FetchSessions sessions = new FetchSessions(10, Time.SYSTEM);
    private final SilentBrokerHints hints = new SilentBrokerHints(1, _ -> false, _ -> false, Time.SYSTEM);
    private TestBroker broker;
    private FetchHandler fetches;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new TestBroker(1, directory);
        broker.topicConfig.put("flush.messages", "1");
        announce(SELF);
        broker.leaderAndIsr(TestBroker.state(1, 0, 0, List.of(1)).setPartitionIndex(ALONE));
        broker.leaderAndIsr(TestBroker.state(1, 0, 0, List.of(1, 2)).setPartitionIndex(REPLICATED));
        broker.leaderAndIsr(TestBroker.state(2, 0, 0, List.of(1, 2)).setPartitionIndex(FOLLOWED));
        TestRecords.append(broker, "first");
        fetches = new FetchHandler(broker.replicas, broker.context.metadata(), sessions, hints, 1 << 20);
    }

    private void announce(Node... live) {
        broker.announce(
                List.of(live),
                IntStream.of(ALONE, REPLICATED, FOLLOWED)
                        .mapToObj(index -> new UpdateMetadataPartitionState()
                                .setTopicName(TestBroker.TOPIC)
                                .setPartitionIndex(index)
                                .setIsr(index == ALONE ? List.of(1) : List.of(1, 2))
                                .setLeader(index == FOLLOWED ? 2 : 1))
                        .toArray(UpdateMetadataPartitionState[]::new));
    }

    @AfterEach
    void stop() throws Exception {
        fetches.close();
        sessions.close();
        hints.close();
        broker.close();
    }

    @Test
    void aClientIsSentAwayIfAnotherBrokerLeadsOrMayTakeOverOneOfItsPartitions() {
        stall(true);

        assertSentAway(REPLICATED);
        assertSentAway(FOLLOWED);
        assertSentAway(ALONE, REPLICATED);
        assertSentAway(REPLICATED, UNKNOWN);
    }

    @Test
    void aClientStaysIfNobodyTakesOverItsPartitions() {
        stall(true);
        assertAnswered(ALONE);
        assertAnswered(ALONE, UNKNOWN);

        broker.takeover = (partition, leaderEpoch, isr, minIsr) -> false;

        assertAnswered(ALONE, REPLICATED);
    }

    /** If all disks stall together, a broker may assume a verdict that nobody has reached. */
    @Test
    void aConsumerFirstReadsItsBacklogUnlessTheLeaderIsFenced() {
        stall(true);
        broker.takeover = (partition, leaderEpoch, isr, minIsr) -> true;
        long end = broker.replicas.partitions().requireLog(TestBroker.PARTITION).highWatermark();
        var atEnd = new FetchRequest.PartitionData(Uuid.ZERO_UUID, end, 0, 1 << 20, Optional.empty());
        FetchRequest caughtUp = FetchRequest.Builder.forConsumer(VERSION, 0, 1, Map.of(TestBroker.PARTITION, atEnd))
                .build(VERSION);

        assertThat(send(fetch(FetchMetadata.INITIAL, ALONE, REPLICATED)).response)
                .as("with a backlog")
                .isNotNull();
        assertThat(send(caughtUp).disconnectReason).isEqualTo(Request.DISK_STALLED);

        broker.fence = (partition, leaderEpoch, isr) -> false;

        assertSentAway(ALONE, REPLICATED);
    }

    @Test
    void nobodyIsSentAwayBeforeTheVerdictOrAfterTheStall() {
        stall(false);
        assertAnswered(REPLICATED, FOLLOWED);

        stall(true);
        broker.context.stalls().tick(true);

        assertAnswered(REPLICATED, FOLLOWED);
    }

    @Test
    void aConsumerIsSentAwayForAPartitionThatOnlyItsSessionNames() {
        FetchResponse opened = (FetchResponse) send(fetch(FetchMetadata.INITIAL, ALONE, REPLICATED)).response;
        stall(true);

        Client next = send(fetch(new FetchMetadata(opened.sessionId(), 1), ALONE));

        assertThat(next.disconnectReason).isEqualTo(Request.DISK_STALLED);
    }

    /** librdkafka would return to its preferred replica after a disconnect. */
    @Test
    void aConsumerWithARackIsReferredToTheLeaderOfAFollowedPartition() {
        announce(SELF, new Node(2, "127.0.0.1", TestPorts.next()));
        var preferred = new PreferredReadReplica(
                Optional.of(new RackAwareReplicaSelector()), broker.context.metadata(), Set::of);
        broker.replicas
                .partitions()
                .require(new TopicPartition(TestBroker.TOPIC, FOLLOWED))
                .markCaughtUp();
        FetchSet session = new Fetches(broker.replicas.partitions(), preferred, broker.context).newSet();
        session.update(fetch(FetchMetadata.INITIAL, FOLLOWED));
        session.read(fromRack("a"), TestFetches.ALL);
        assertThat(session.send(fromRack("a"), false)
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .preferredReadReplica())
                .isNegative();
        stall(true);

        assertThat(session.sendsClientAway(fromRack(""))).isTrue();
        assertThat(session.sendsClientAway(fromRack("a"))).isFalse();
        session.read(fromRack("a"), TestFetches.ALL);
        assertThat(session.send(fromRack("a"), true)
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .preferredReadReplica())
                .isEqualTo(2);
        session.close();
    }

    private static FetchParams fromRack(String rack) {
        ClientMetadata client = new ClientMetadata.DefaultClientMetadata(
                rack, "test", InetAddress.getLoopbackAddress(), KafkaPrincipal.ANONYMOUS, "PLAINTEXT");
        return new FetchParams(VERSION, -1, -1, 0, 1, 1_000, FetchIsolation.HIGH_WATERMARK, Optional.of(client));
    }

    @Test
    void theControllerFollowersAndToolsStillFetch() {
        TopicPartition partition = new TopicPartition(TestBroker.TOPIC, REPLICATED);
        var epochEnd =
                new FetchRequest.PartitionData(Uuid.ZERO_UUID, Long.MAX_VALUE, 0, 0, Optional.empty(), Optional.of(0));
        stall(true);

        assertThat(List.of(
                        FetchRequest.Builder.forConsumer(VERSION, 0, 1, Map.of(partition, epochEnd)),
                        FetchRequest.Builder.forReplica(VERSION, 2, 1, 0, 1, fromStart(REPLICATED)),
                        FetchRequest.Builder.forReplica(
                                VERSION, FetchRequest.DEBUGGING_CONSUMER_ID, -1, 0, 1, fromStart(REPLICATED))))
                .allSatisfy(request ->
                        assertThat(send(request.build(VERSION)).response).isNotNull());
    }

    /** Stalls one write. The broker keeps that finding until the next tick. */
    private void stall(boolean replaced) {
        broker.context.stalls().tick(false);
        var log = broker.replicas.partitions().requireLog(TestBroker.PARTITION);
        PausingSegment.firstOf(log).beforeFlush(() -> StalledWriter.waitTwoTimeouts(broker.context.stalls(), replaced));
        assertThat(TestRecords.produce(broker, 1, "stalled").join().error)
                .isIn(Errors.NONE, Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(broker.context.stalls().stalled()).isNotEmpty();
    }

    private void assertSentAway(int... partitions) {
        assertThat(send(produce(partitions)).disconnectReason).as("producer").isEqualTo(Request.DISK_STALLED);
        assertThat(send(fetch(FetchMetadata.INITIAL, partitions)).disconnectReason)
                .as("consumer")
                .isEqualTo(Request.DISK_STALLED);
    }

    private void assertAnswered(int... partitions) {
        assertThat(send(produce(partitions)).response).as("producer").isNotNull();
        assertThat(send(fetch(FetchMetadata.INITIAL, partitions)).response)
                .as("consumer")
                .isNotNull();
    }

    private static ProduceRequest produce(int... partitions) {
        TopicProduceData topic = new TopicProduceData().setName(TestBroker.TOPIC);
        for (int index : partitions) {
            topic.partitionData().add(new PartitionProduceData().setIndex(index).setRecords(TestRecords.batch("a")));
        }
        ProduceRequestData data = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(30_000);
        data.topicData().add(topic);
        return ProduceRequest.forCurrentMagic(data).build();
    }

    private static FetchRequest fetch(FetchMetadata session, int... partitions) {
        return FetchRequest.Builder.forConsumer(VERSION, 0, 1, fromStart(partitions))
                .metadata(session)
                .build(VERSION);
    }

    private static Map<TopicPartition, FetchRequest.PartitionData> fromStart(int... partitions) {
        Map<TopicPartition, FetchRequest.PartitionData> wanted = new LinkedHashMap<>();
        for (int index : partitions) {
            wanted.put(
                    new TopicPartition(TestBroker.TOPIC, index),
                    new FetchRequest.PartitionData(Uuid.ZERO_UUID, 0, 0, 1 << 20, Optional.empty()));
        }
        return wanted;
    }

    private Client send(AbstractRequest body) {
        RequestContext context = new RequestContext(
                new RequestHeader(body.apiKey(), body.version(), "test-client", 1),
                "connection",
                InetAddress.getLoopbackAddress(),
                KafkaPrincipal.ANONYMOUS,
                TestBroker.LISTENER,
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false);
        Client client = new Client();
        Request request = new Request(context, body, client);
        if (body instanceof FetchRequest) {
            fetches.handle(request);
        } else {
            new ProduceHandler(broker.replicas, broker.context.metadata(), null).handle(request);
        }
        return client;
    }

    private static final class Client implements Request.Responder {
        AbstractResponse response;
        String disconnectReason;

        @Override
        public void reply(Request request, AbstractResponse sent) {
            response = sent;
        }

        @Override
        public void replyNothing(Request request) {
            throw new AssertionError("no response");
        }

        @Override
        public void disconnect(Request request, String reason) {
            disconnectReason = reason;
        }
    }
}
