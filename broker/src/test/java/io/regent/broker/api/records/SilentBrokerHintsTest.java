package io.regent.broker.api.records;

import static org.apache.kafka.common.protocol.Errors.NONE;
import static org.apache.kafka.common.protocol.Errors.REPLICA_NOT_AVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;

import com.yammer.metrics.core.Meter;
import io.regent.broker.api.records.session.FetchSessions;
import io.regent.broker.log.FakeTime;
import io.regent.broker.network.Request;
import io.regent.broker.replica.control.TestBroker;
import io.regent.broker.replica.control.TestRecords;
import io.regent.testing.TestPorts;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which clients of broker 1 are asked to refresh their metadata when broker 2 or 3 fails. */
class SilentBrokerHintsTest {
    private static final short VERSION = 12;
    private static final String JAVA = "apache-kafka-java";

    private static final int UNUSED_PORT = TestPorts.next();

    private static final int LED = 0;
    private static final int ALSO_LED = 1;
    private static final int FOLLOWED = 2;

    private final FakeTime time = new FakeTime(0);
    private final Set<Integer> killed = new HashSet<>();
    private final Set<Integer> suspected = new HashSet<>();
    private final FetchSessions sessions = new FetchSessions(10, Time.SYSTEM);
    private final SilentBrokerHints hints = new SilentBrokerHints(1, killed::contains, suspected::contains, time);
    private TestBroker broker;
    private FetchHandler fetches;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new TestBroker(1, directory);
        broker.topicConfig.put("flush.messages", "1");
        broker.context.metadata().addListener((now, _) -> hints.onUpdate(now));
        announceLeader(2, 1, 2, 3);
        broker.leaderAndIsr(TestBroker.state(1, 0, 0, List.of(1)).setPartitionIndex(LED));
        broker.leaderAndIsr(TestBroker.state(1, 0, 0, List.of(1)).setPartitionIndex(ALSO_LED));
        broker.leaderAndIsr(TestBroker.state(2, 0, 0, List.of(1, 2, 3)).setPartitionIndex(FOLLOWED));
        fetches = new FetchHandler(broker.replicas, broker.context.metadata(), sessions, hints, 1 << 20);
    }

    @AfterEach
    void stop() throws Exception {
        fetches.close();
        sessions.close();
        hints.close();
        broker.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {JAVA, "librdkafka", "confluent-kafka-python", "rust-rdkafka"})
    void aConsumerGetsOneErrorForOnePartitionAfterALeaderFallsSilent(String software) {
        Connection consumer = new Connection(software);
        assertThat(consumer.fetch(LED, ALSO_LED)).containsExactly(NONE, NONE);

        announceLeader(3, 1, 3);

        assertThat(consumer.fetch(LED, ALSO_LED)).containsExactlyInAnyOrder(NONE, REPLICA_NOT_AVAILABLE);
        assertThat(consumer.fetch(LED, ALSO_LED)).containsExactly(NONE, NONE);
        assertThat(countedHints()).isEqualTo(1);
    }

    @Test
    void anIdleSessionGetsItsHintWithoutWaitingAndThenTheRecordsThatItWasRefused() {
        Connection consumer = new Connection(JAVA);
        int session =
                consumer.send(request(0, LED).metadata(FetchMetadata.INITIAL)).sessionId();
        announceLeader(3, 1, 3);

        FetchResponse hint = consumer.send(request(60_000).metadata(new FetchMetadata(session, 1)));
        TestRecords.append(broker, "first");
        FetchResponse next = consumer.send(request(0).metadata(new FetchMetadata(session, 2)));

        assertThat(errors(hint)).containsExactly(REPLICA_NOT_AVAILABLE);
        assertThat(partitions(next))
                .singleElement()
                .satisfies(sent -> assertThat(FetchResponse.recordsSize(sent)).isPositive());
    }

    @Test
    void eachLossGivesOneHintHoweverOftenTheMetadataChanges() {
        Connection consumer = new Connection(JAVA);
        announceLeader(3, 1, 3);
        assertThat(consumer.fetch(LED)).containsExactly(REPLICA_NOT_AVAILABLE);
        announceLeader(3, 1, 3);
        assertThat(consumer.fetch(LED)).containsExactly(NONE);

        announceLeader(1, 1);

        assertThat(consumer.fetch(LED)).containsExactly(REPLICA_NOT_AVAILABLE);
    }

    @Test
    void aFlappingBrokerCausesNoMoreHintsWhileItLeadsNothing() {
        Connection consumer = new Connection(JAVA);
        for (int round = 0; round < 5; round++) {
            announceLeader(3, 1, 3);
            consumer.fetch(LED);
            announceLeader(3, 1, 2, 3);
            consumer.fetch(LED);
        }

        assertThat(countedHints()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sarama", "kgo", ClientInformation.UNKNOWN_NAME_OR_VERSION})
    void aClientThatIsNotKnownToProfitGetsNone(String software) {
        Connection consumer = new Connection(software);
        announceLeader(3, 1, 3);

        assertThat(consumer.fetch(LED)).containsExactly(NONE);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, FetchRequest.DEBUGGING_CONSUMER_ID, FetchRequest.FUTURE_LOCAL_REPLICA_ID})
    void aBrokersFetchGetsNone(int replicaId) {
        Connection follower = new Connection(JAVA);
        announceLeader(3, 1, 3);

        var request = new FetchRequest.Builder(VERSION, VERSION, replicaId, -1, 0, 1, fromStart(LED));

        assertThat(errors(follower.send(request))).hasSize(1).doesNotContain(REPLICA_NOT_AVAILABLE);
        assertThat(countedHints()).isZero();
    }

    @Test
    void aConsumerIsNotSentFromAFollowerBackToTheLeader() {
        Connection consumer = new Connection(JAVA);
        announceLeader(3, 1, 3);

        assertThat(consumer.fetch(FOLLOWED)).hasSize(1).doesNotContain(REPLICA_NOT_AVAILABLE);
        assertThat(countedHints()).isZero();
    }

    @Test
    void aConnectionThatIsYoungerThanTheLossGetsNone() {
        announceLeader(3, 1, 3);

        assertThat(new Connection(JAVA).fetch(LED)).containsExactly(NONE);
    }

    @Test
    void aKillGivesNone() {
        Connection consumer = new Connection(JAVA);
        killed.add(2);
        announceLeader(3, 1, 3);

        assertThat(consumer.fetch(LED)).containsExactly(NONE);
    }

    @Test
    void aPlannedStopGivesNone() {
        Connection consumer = new Connection(JAVA);
        announceLeader(3, 1, 2, 3);
        announceLeader(3, 1, 3);

        assertThat(consumer.fetch(LED)).containsExactly(NONE);
    }

    /** The controller keeps a suspected broker in the metadata while it leads anything, such as an only replica. */
    @Test
    void aSuspectedBrokerThatStaysInTheMetadataGivesOneHintWhenItsLeadersHaveMoved() {
        Connection consumer = new Connection(JAVA);
        suspected.add(2);
        announceLeader(2, 1, 2, 3);
        time.sleep(SilentBrokerHints.SETTLE_MS);
        assertThat(consumer.fetch(LED)).as("before the failover").containsExactly(NONE);

        announceLeader(3, 1, 2, 3);
        assertThat(consumer.fetch(LED)).as("while more leaders may move").containsExactly(NONE);
        announceLeader(3, 1, 2, 3);
        time.sleep(SilentBrokerHints.SETTLE_MS);
        assertThat(consumer.fetch(LED)).containsExactly(REPLICA_NOT_AVAILABLE);

        announceLeader(3, 1, 3);
        assertThat(consumer.fetch(LED)).as("after its session's end").containsExactly(NONE);
    }

    @Test
    void aPlannedChangeOfLeaderGivesNone() {
        Connection consumer = new Connection(JAVA);
        announceLeader(3, 1, 2, 3);
        time.sleep(SilentBrokerHints.SETTLE_MS);

        assertThat(consumer.fetch(LED)).containsExactly(NONE);
    }

    @ParameterizedTest
    @CsvSource({
        "librdkafka, 1.4.4, NONE",
        "confluent-kafka-python, 1.5.0-rdkafka-1.4.2, NONE",
        "librdkafka, 1.5.0, REPLICA_NOT_AVAILABLE",
        "confluent-kafka-javascript, 1.4.0-librdkafka-2.11.0, REPLICA_NOT_AVAILABLE"
    })
    void librdkafkaGetsAHintOnlyInTheVersionsThatHideItFromTheApplication(
            String software, String version, Errors expected) {
        Connection consumer = new Connection(software, version);
        announceLeader(3, 1, 3);

        assertThat(consumer.fetch(LED)).containsExactly(expected);
    }

    @Test
    void theLossOfAnOnlyReplicaGivesNone() {
        Connection consumer = new Connection(JAVA);
        broker.announce(nodes(1, 2, 3), state(FOLLOWED, 2, List.of(2)));
        broker.announce(nodes(1, 3), state(FOLLOWED, -1, List.of(2)));

        assertThat(consumer.fetch(LED)).containsExactly(NONE);
    }

    @Test
    void hintsEndWhenTheBrokerReturns() {
        Connection consumer = new Connection(JAVA);
        announceLeader(3, 1, 3);
        announceLeader(3, 1, 2, 3);

        assertThat(consumer.fetch(LED)).containsExactly(NONE);
    }

    @Test
    void hintsEndWhenClientsHaveRefreshedByThemselves() {
        Connection consumer = new Connection(JAVA);
        announceLeader(3, 1, 3);
        time.sleep(Duration.ofMinutes(5).toMillis());

        assertThat(consumer.fetch(LED)).containsExactly(NONE);
    }

    /** Announces the leader of {@link #FOLLOWED}, whose ISR is all live brokers. */
    private void announceLeader(int leader, int... live) {
        broker.announce(
                nodes(live),
                state(LED, 1, List.of(1)),
                state(ALSO_LED, 1, List.of(1)),
                state(FOLLOWED, leader, IntStream.of(live).boxed().toList()));
    }

    private static List<Node> nodes(int... ids) {
        return IntStream.of(ids)
                .mapToObj(id -> new Node(id, "127.0.0.1", UNUSED_PORT))
                .toList();
    }

    private static UpdateMetadataPartitionState state(int index, int leader, List<Integer> isr) {
        return new UpdateMetadataPartitionState()
                .setTopicName(TestBroker.TOPIC)
                .setPartitionIndex(index)
                .setLeader(leader)
                .setIsr(isr);
    }

    private static long countedHints() {
        var name = new KafkaMetricsGroup("kafka.server", "SilentBrokerHints").metricName("HintsPerSec", Map.of());
        return ((Meter) KafkaYammerMetrics.defaultRegistry().allMetrics().get(name)).count();
    }

    private static FetchRequest.Builder request(int maxWaitMs, int... partitions) {
        return FetchRequest.Builder.forConsumer(VERSION, maxWaitMs, 1, fromStart(partitions));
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

    private static List<PartitionData> partitions(FetchResponse response) {
        return response.data().responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    private static List<Errors> errors(FetchResponse response) {
        return partitions(response).stream()
                .map(partition -> Errors.forCode(partition.errorCode()))
                .toList();
    }

    private final class Connection implements Request.Responder {
        private final String id = UUID.randomUUID().toString();
        private final long connectedNs = time.nanoseconds();
        private final ClientInformation software;
        private FetchResponse response;

        Connection(String software) {
            this(software, "1");
        }

        Connection(String software, String version) {
            this.software = new ClientInformation(software, version);
            time.sleep(1);
        }

        List<Errors> fetch(int... partitions) {
            return errors(send(request(0, partitions)));
        }

        /** Returns the response, which must come at once. */
        FetchResponse send(FetchRequest.Builder request) {
            FetchRequest body = request.build(VERSION);
            RequestContext context = new RequestContext(
                    new RequestHeader(body.apiKey(), VERSION, "test-client", 1),
                    id,
                    InetAddress.getLoopbackAddress(),
                    KafkaPrincipal.ANONYMOUS,
                    TestBroker.LISTENER,
                    SecurityProtocol.PLAINTEXT,
                    software,
                    false);
            response = null;
            fetches.handle(new Request(context, body, this));
            assertThat(response).as("the response").isNotNull();
            return response;
        }

        @Override
        public long connectedNs() {
            return connectedNs;
        }

        @Override
        public void reply(Request request, AbstractResponse sent) {
            response = (FetchResponse) sent;
        }

        @Override
        public void replyNothing(Request request) {
            throw new AssertionError("no response");
        }

        @Override
        public void disconnect(Request request, String reason) {
            throw new AssertionError(reason);
        }
    }
}
