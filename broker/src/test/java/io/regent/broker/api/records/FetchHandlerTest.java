package io.regent.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.yammer.metrics.core.MetricName;
import io.regent.broker.FakeAuthorizer;
import io.regent.broker.api.records.session.FetchSessions;
import io.regent.broker.network.Request;
import io.regent.broker.network.usage.UsageRecorder;
import io.regent.broker.replica.control.TestBroker;
import io.regent.broker.replica.control.TestRecords;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.protocol.ApiKeys;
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
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A real handler and real logs, with connections that the test plays. */
class FetchHandlerTest {

    private static final short VERSION = 12;
    private static final int FOREVER_MS = Integer.MAX_VALUE;
    private static final FetchRequest.PartitionData FROM_START =
            new FetchRequest.PartitionData(Uuid.ZERO_UUID, 0, 0, 1 << 20, Optional.empty());

    @TempDir
    Path directory;

    private final FetchSessions sessions = new FetchSessions(10, Time.SYSTEM);
    private final SilentBrokerHints hints = new SilentBrokerHints(1, _ -> false, _ -> false, Time.SYSTEM);
    private TestBroker broker;
    private FetchHandler handler;

    private static final class Connection implements Request.Responder, UsageRecorder {
        final List<String> topicsRead = new ArrayList<>();
        final Queue<Runnable> submitted = new ConcurrentLinkedQueue<>();
        boolean connected = true;
        FetchResponse response;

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

        @Override
        public boolean isConnected(Request request) {
            return connected;
        }

        @Override
        public Executor executor() {
            return submitted::add;
        }

        @Override
        public Optional<Authorizer> authorizer() {
            return Optional.of(new FakeAuthorizer());
        }

        @Override
        public UsageRecorder usage() {
            return this;
        }

        @Override
        public void read(String topic) {
            topicsRead.add(topic);
        }

        FetchResponseData.PartitionData partition() {
            return response.data().responses().getFirst().partitions().getFirst();
        }
    }

    @BeforeEach
    void start() {
        FakeAuthorizer.grantAll();
        broker = new TestBroker(1, directory);
        broker.announce(
                List.of(new Node(1, "127.0.0.1", 1)),
                new UpdateMetadataPartitionState()
                        .setTopicName(TestBroker.TOPIC)
                        .setLeader(1));
        broker.leaderAndIsr(TestBroker.state(1, 0, 0, List.of(1)));
        handler = new FetchHandler(broker.replicas, broker.context.metadata(), sessions, hints, 1 << 20);
    }

    @AfterEach
    void stop() throws Exception {
        FakeAuthorizer.grant(Set.of());
        handler.close();
        sessions.close();
        hints.close();
        broker.close();
    }

    @Test
    void appendsBeforeTheWakeUpRunsShareOneResponse() {
        Connection connection = fetch(FetchMetadata.LEGACY, FOREVER_MS);

        TestRecords.append(broker, "a", "b", "c");

        assertThat(connection.response).isNull();
        assertThat(connection.submitted).hasSize(1);
        connection.submitted.remove().run();
        assertThat(FetchResponse.recordsOrFail(connection.partition()).records())
                .hasSize(3);
    }

    @Test
    void nothingIsReadForAClosedConnection() {
        Connection connection = fetch(FetchMetadata.INITIAL, FOREVER_MS);
        TestRecords.append(broker, "a");
        connection.connected = false;

        connection.submitted.remove().run();

        assertThat(connection.response.data().responses()).isEmpty();
        assertThat(connection.response.sessionId()).isEqualTo(FetchMetadata.INVALID_SESSION_ID);
        assertThat(broker.replicas.fetches().watchers().subscribers(TestBroker.PARTITION))
                .isZero();
    }

    @Test
    void anIdleSessionLosesAndRegainsARightWithItsNextRequest() {
        int id = fetch(FetchMetadata.INITIAL, 0).response.sessionId();
        assertThat(fetch(new FetchMetadata(id, 1), 0).response.data().responses())
                .isEmpty();

        FakeAuthorizer.grant(Set.of());
        assertThat(fetch(new FetchMetadata(id, 2), FOREVER_MS).partition().errorCode())
                .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        TestRecords.append(broker, "a");
        assertThat(FetchResponse.recordsSize(
                        fetch(new FetchMetadata(id, 3), FOREVER_MS).partition()))
                .isZero();

        FakeAuthorizer.grantAll();
        assertThat(FetchResponse.recordsSize(
                        fetch(new FetchMetadata(id, 4), FOREVER_MS).partition()))
                .isPositive();
    }

    @Test
    void anIdleSessionCountsAsReadingItsTopicWhileItMay() {
        Connection first = fetch(FetchMetadata.INITIAL, 0);
        int id = first.response.sessionId();
        assertThat(first.topicsRead).containsExactly(TestBroker.TOPIC);

        broker.time.sleep(30_000);
        assertThat(fetch(new FetchMetadata(id, 1), 0).topicsRead).containsExactly(TestBroker.TOPIC);

        FakeAuthorizer.grant(Set.of());
        assertThat(fetch(new FetchMetadata(id, 2), 0).topicsRead).isEmpty();
    }

    @Test
    void unknownAndForbiddenTopicsGetNoBeans() {
        TopicPartition unknown = new TopicPartition("made-up", 0);
        TopicPartition forbidden = new TopicPartition("forbidden", 0);

        handle(request(FetchMetadata.LEGACY, 0, Map.of(TestBroker.PARTITION, FROM_START, unknown, FROM_START)));
        FakeAuthorizer.grant(Set.of());
        handle(request(FetchMetadata.LEGACY, 0, Map.of(forbidden, FROM_START)));

        assertThat(KafkaYammerMetrics.defaultRegistry().allMetrics().keySet())
                .filteredOn(name -> name.getName().equals("BytesOutPerSec"))
                .extracting(MetricName::getScope)
                .contains("topic." + TestBroker.TOPIC)
                .doesNotContain("topic.made-up", "topic.forbidden");
    }

    @Test
    void anUnknownIsolationLevelFailsOnlyARequestWithSomethingToRead() {
        FetchRequest request = request(FetchMetadata.LEGACY, 0, Map.of(TestBroker.PARTITION, FROM_START));
        request.data().setIsolationLevel((byte) 9);

        assertThatIllegalArgumentException().isThrownBy(() -> handle(request));
        FakeAuthorizer.grant(Set.of());
        assertThat(handle(request).partition().errorCode()).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }

    @ParameterizedTest
    @CsvSource({"true, OFFSET_OUT_OF_RANGE", "false, NOT_LEADER_OR_FOLLOWER"})
    void aPositionBeyondTheEndIsOutOfRangeOnlyIfTheBrokerStillLeads(boolean leads, Errors expected) {
        broker.lead(1, 1, 2);
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        broker.confirmation = () -> confirmed;

        Connection connection = fetchAt(150, Optional.empty());
        assertThat(connection.response).isNull();
        confirmed.complete(leads);
        connection.submitted.remove().run();

        assertThat(connection.partition().errorCode()).isEqualTo(expected.code());
    }

    @Test
    void noOtherFetchWaitsForZooKeeper() {
        broker.confirmation = CompletableFuture::new;
        short outOfRange = Errors.OFFSET_OUT_OF_RANGE.code();
        assertThat(fetchAt(150, Optional.empty()).partition().errorCode())
                .as("with one replica")
                .isEqualTo(outOfRange);

        broker.lead(1, 1, 2);
        assertThat(fetchAt(150, Optional.of(1)).partition().errorCode()).isEqualTo(outOfRange);
        assertThat(fetchAt(-5, Optional.empty()).partition().errorCode()).isEqualTo(outOfRange);
        assertThat(fetchAt(0, Optional.empty()).partition().errorCode()).isEqualTo(Errors.NONE.code());
    }

    private Connection fetchAt(long offset, Optional<Integer> leaderEpoch) {
        var wanted = new FetchRequest.PartitionData(FROM_START.topicId, offset, 0, 1_000, leaderEpoch);
        return handle(request(FetchMetadata.LEGACY, 0, Map.of(TestBroker.PARTITION, wanted)));
    }

    private Connection fetch(FetchMetadata session, int maxWaitMs) {
        return handle(
                request(session, maxWaitMs, session.isFull() ? Map.of(TestBroker.PARTITION, FROM_START) : Map.of()));
    }

    private static FetchRequest request(
            FetchMetadata session, int maxWaitMs, Map<TopicPartition, FetchRequest.PartitionData> named) {
        return FetchRequest.Builder.forConsumer(VERSION, maxWaitMs, 1, named)
                .metadata(session)
                .build(VERSION);
    }

    private Connection handle(FetchRequest request) {
        RequestContext context = new RequestContext(
                new RequestHeader(ApiKeys.FETCH, VERSION, "test-client", 1),
                "connection",
                InetAddress.getLoopbackAddress(),
                KafkaPrincipal.ANONYMOUS,
                TestBroker.LISTENER,
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false);
        Connection connection = new Connection();
        handler.handle(new Request(context, request, connection));
        return connection;
    }
}
