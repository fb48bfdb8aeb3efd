package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.network.TestClient;
import io.regent.broker.replica.control.TestRecords;
import io.regent.common.net.HostResolver;
import io.regent.controller.core.decision.Term;
import io.regent.controller.link.BrokerChannels;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.port.HandoverQuestion;
import io.regent.controller.port.HandoverQuestion.Readiness;
import io.regent.controller.port.HandoverQuestion.Successor;
import io.regent.controller.port.LinkEvent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real broker's hold over sockets. The test asks through a link of its own, about a successor that never fetches. */
@Tag("thorough")
class HeldConnectionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Term TERM = new Term(9, 1, 0);
    private static final PartitionId ID = new PartitionId("orders", 0);

    private final BlockingQueue<LinkEvent> events = new LinkedBlockingQueue<>();

    @AutoClose
    private TestCluster cluster;

    @AutoClose
    private Admin admin;

    @AutoClose
    private TestClient client;

    @AutoClose
    private final BrokerChannels link = new BrokerChannels(
            new LinkSettings(9, "PLAINTEXT", 30_000, 100_000_000, Optional.empty()),
            new Connector("PLAINTEXT", HostResolver.SYSTEM));

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(dir);
        BrokerServer broker =
                cluster.start(1, Map.of("queued.max.request.bytes", "1000000", "socket.request.max.bytes", "1000000"));
        await().atMost(TIMEOUT).until(() -> broker.liveBrokerIds().contains(1));
        admin = TestCluster.admin(broker);
        admin.createTopics(List.of(new NewTopic(ID.topic(), 1, (short) 1)))
                .all()
                .get();
        int port = Utils.getPort(TestCluster.address(broker));
        client = new TestClient(port).withTimeout(TIMEOUT);
        await().atMost(TIMEOUT).until(() -> receive(send(1, 1)).errorCode() == 0);
        link.start(events::add);
        link.setLiveBrokers(
                TERM,
                List.of(new BrokerRegistration(
                        1,
                        Long.MAX_VALUE,
                        List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", "127.0.0.1", port)),
                        Optional.empty(),
                        -1,
                        Map.of(),
                        0,
                        5)));
        await().atMost(TIMEOUT).until(() -> link.isConnected(1));
    }

    @Test
    void theRequestsOfAConnectionAreAppendedOnceAndInOrderWhenTheHoldExpires() throws Exception {
        long startNs = System.nanoTime();
        assertThat(ask()).isEqualTo(Readiness.BEHIND);

        List<RequestHeader> sent = List.of(send(1, 1), send(-1, 1), send(1, 1));

        for (int i = 0; i < sent.size(); i++) {
            assertThat(receive(sent.get(i)).baseOffset()).isEqualTo(i + 1);
        }
        assertThat(Duration.ofNanos(System.nanoTime() - startNs).toMillis())
                .isGreaterThanOrEqualTo(HandoverQuestion.HOLD_MS - 1);
    }

    @Test
    void aHeldRequestIsRefusedOnceThoseBehindItTakeHalfOfTheMemory() {
        await().atMost(TIMEOUT).untilAsserted(() -> {
            ask();
            RequestHeader small = send(1, 1);
            RequestHeader large = send(-1, 600_000);
            assertThat(List.of(receive(small), receive(large)))
                    .extracting(result -> Errors.forCode(result.errorCode()))
                    .containsExactly(Errors.NOT_LEADER_OR_FOLLOWER, Errors.NONE);
        });
    }

    @Test
    void theHoldCanBeTurnedOffWhileTheBrokerRuns() throws Exception {
        assertThat(ask()).isEqualTo(Readiness.BEHIND);
        var off = new AlterConfigOp(new ConfigEntry("regent.handover.hold.enable", "false"), AlterConfigOp.OpType.SET);

        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(off)))
                .all()
                .get();

        await().atMost(TIMEOUT).until(() -> ask() == Readiness.READY);
    }

    private Readiness ask() throws InterruptedException {
        link.askLeader(
                TERM,
                1,
                0,
                new HandoverQuestion(new TreeMap<>(Map.of(ID, new Successor(0, 2, true))), new TreeMap<>()));
        return ((LinkEvent.LeaderReported) events.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .partitions()
                .get(ID);
    }

    private RequestHeader send(int acks, int bytes) throws IOException {
        var partition = new PartitionProduceData().setRecords(TestRecords.batch("a".repeat(bytes)));
        ProduceRequestData data = new ProduceRequestData().setAcks((short) acks).setTimeoutMs(30_000);
        data.topicData().add(new TopicProduceData().setName(ID.topic()).setPartitionData(List.of(partition)));
        return client.send(ProduceRequest.forCurrentMagic(data).build(), 1);
    }

    private PartitionProduceResponse receive(RequestHeader sent) throws IOException {
        return ((ProduceResponse) client.receive(sent))
                .data()
                .responses()
                .find(ID.topic())
                .partitionResponses()
                .getFirst();
    }
}
