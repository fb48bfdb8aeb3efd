package io.regent.broker.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.api.routing.ApiRouter;
import io.regent.broker.api.routing.Rule;
import io.regent.broker.log.FakeTime;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestServer;
import io.regent.broker.network.TestServer;
import io.regent.broker.replica.AlterPartitionChannel.Confirmed;
import io.regent.broker.replica.AlterPartitionChannel.Member;
import io.regent.broker.replica.AlterPartitionChannel.Proposal;
import io.regent.broker.replica.control.AlterPartitionSender;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.OperationNotAttemptedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.message.ControlledShutdownRequestData;
import org.apache.kafka.common.message.ControlledShutdownResponseData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterPartitionRequest;
import org.apache.kafka.common.requests.AlterPartitionResponse;
import org.apache.kafka.common.requests.ControlledShutdownRequest;
import org.apache.kafka.common.requests.ControlledShutdownResponse;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class ControllerChannelTest {
    private static final ListenerName LISTENER = new ListenerName("PLAINTEXT");
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Uuid ORDERS = Uuid.randomUuid();

    private final List<RequestServer> servers = new ArrayList<>();
    private final AtomicLong brokerEpoch = new AtomicLong(7);
    private volatile Optional<Node> controller = Optional.empty();
    private ControllerChannel channel;
    private AlterPartitionSender sender;

    @BeforeEach
    void start() {
        channel = new ControllerChannel(
                "test-channel", OutgoingSecurity.plaintext(LISTENER), () -> controller, 10_000, Time.SYSTEM);
        sender = new AlterPartitionSender(1, brokerEpoch::get, channel, Time.SYSTEM);
        channel.start();
    }

    @AfterEach
    void stop() throws Exception {
        channel.close();
        servers.forEach(RequestServer::close);
    }

    /** Starts a broker that answers these requests as the test says. */
    private Node broker(int id, Consumer<Request> handler) {
        RequestServer server =
                new RequestServer(TestServer.config(Map.of("num.network.threads", "1", "num.io.threads", "1")));
        servers.add(server);
        server.bind();
        server.serve(ApiRouter.builder()
                .register(ApiKeys.ALTER_PARTITION, Rule.OPEN, handler::accept)
                .register(ApiKeys.CONTROLLED_SHUTDOWN, Rule.OPEN, handler::accept)
                .build());
        return new Node(id, "127.0.0.1", server.boundPort(LISTENER));
    }

    private static Proposal proposal(int partition, Integer... isr) {
        return new Proposal(
                new TopicIdPartition(ORDERS, new TopicPartition("orders", partition)),
                4,
                9,
                List.of(isr).stream().map(id -> new Member(id, -1)).toList(),
                Set.of());
    }

    private static Confirmed get(CompletableFuture<Confirmed> answer) throws Exception {
        return answer.get(20, TimeUnit.SECONDS);
    }

    /** Agrees to every proposal. */
    private static void agree(Request request) {
        request.reply(new AlterPartitionResponse(agreement(request.body(AlterPartitionRequest.class))));
    }

    private static AlterPartitionResponseData agreement(AlterPartitionRequest request) {
        AlterPartitionResponseData data = new AlterPartitionResponseData();
        for (AlterPartitionRequestData.TopicData topic : request.data().topics()) {
            data.topics()
                    .add(new AlterPartitionResponseData.TopicData()
                            .setTopicId(topic.topicId())
                            .setPartitions(topic.partitions().stream()
                                    .map(partition -> new AlterPartitionResponseData.PartitionData()
                                            .setPartitionIndex(partition.partitionIndex())
                                            .setLeaderId(1)
                                            .setLeaderEpoch(partition.leaderEpoch())
                                            .setPartitionEpoch(partition.partitionEpoch() + 1)
                                            .setIsr(partition.newIsrWithEpochs().stream()
                                                    .map(member -> member.brokerId())
                                                    .toList()))
                                    .toList()));
        }
        return data;
    }

    private static void answer(Request request, Errors error) {
        request.reply(new AlterPartitionResponse(new AlterPartitionResponseData().setErrorCode(error.code())));
    }

    @Test
    void aProposalIsAnsweredByTheController() throws Exception {
        controller = Optional.of(broker(2, ControllerChannelTest::agree));
        assertThat(get(sender.alter(proposal(0, 1, 2)))).isEqualTo(new Confirmed(1, 4, 10, Set.of(1, 2)));
    }

    @Test
    void theTimeWithoutAResponseRunsFromTheFirstProposalUntilAControllerResponds() throws Exception {
        FakeTime time = new FakeTime(0);
        AlterPartitionSender timed = new AlterPartitionSender(1, brokerEpoch::get, channel, time);
        time.sleep(1_000);
        var _ = timed.alter(proposal(0, 1));
        time.sleep(20);
        var second = timed.alter(proposal(1, 1));
        assertThat(timed.unansweredMs()).isEqualTo(20);

        controller = Optional.of(broker(2, ControllerChannelTest::agree));
        get(second);
        time.sleep(1_000);

        assertThat(timed.unansweredMs()).isZero();
    }

    @Test
    void proposalsDuringARequestAreSentTogetherInTheNext() throws Exception {
        List<Request> arrived = new CopyOnWriteArrayList<>();
        controller = Optional.of(broker(2, arrived::add));
        var first = sender.alter(proposal(0, 1));
        await().atMost(TIMEOUT).until(() -> arrived.size() == 1);
        var second = sender.alter(proposal(1, 1));
        var third = sender.alter(proposal(2, 1));
        agree(arrived.get(0));
        await().atMost(TIMEOUT).until(() -> arrived.size() == 2);
        agree(arrived.get(1));

        assertThat(get(first).partitionEpoch()).isEqualTo(10);
        assertThat(get(second).isr()).containsExactly(1);
        assertThat(get(third).isr()).containsExactly(1);
    }

    @Test
    void aNewerProposalOfTheSamePartitionReplacesOneThatWaits() {
        controller = Optional.of(broker(2, request -> {}));
        var underWay = sender.alter(proposal(0, 1));
        var waiting = sender.alter(proposal(1, 1));
        var newer = sender.alter(proposal(1, 1, 2));
        assertThatThrownBy(waiting::get).hasCauseInstanceOf(OperationNotAttemptedException.class);
        assertThat(underWay).isNotDone();
        assertThat(newer).isNotDone();
    }

    @Test
    void aBrokerThatIsNoControllerSendsTheRequestOn() throws Exception {
        Node real = broker(3, ControllerChannelTest::agree);
        controller = Optional.of(broker(2, request -> {
            controller = Optional.of(real);
            answer(request, Errors.NOT_CONTROLLER);
        }));
        assertThat(get(sender.alter(proposal(0, 1))).partitionEpoch()).isEqualTo(10);
    }

    @Test
    void aControllerThatDiesBeforeItAnswersIsReplaced() throws Exception {
        Node real = broker(3, ControllerChannelTest::agree);
        controller = Optional.of(broker(2, request -> {
            controller = Optional.of(real);
            request.disconnect("killed by the test");
        }));
        assertThat(get(sender.alter(proposal(0, 1))).partitionEpoch()).isEqualTo(10);
    }

    @Test
    void aHungControllerIsLeftAsSoonAsThereIsAnother() throws Exception {
        List<Request> hung = new CopyOnWriteArrayList<>();
        controller = Optional.of(broker(2, hung::add));
        var answer = sender.alter(proposal(0, 1));
        await().atMost(TIMEOUT).until(() -> hung.size() == 1);

        controller = Optional.of(broker(3, ControllerChannelTest::agree));
        channel.controllerChanged();

        assertThat(answer.get(5, TimeUnit.SECONDS).partitionEpoch()).isEqualTo(10);
    }

    @Test
    void aStaleBrokerEpochIsSentAgainWithTheNewOne() throws Exception {
        controller = Optional.of(broker(2, request -> {
            if (request.body(AlterPartitionRequest.class).data().brokerEpoch() == 7) {
                brokerEpoch.set(8);
                answer(request, Errors.STALE_BROKER_EPOCH);
            } else {
                agree(request);
            }
        }));
        assertThat(get(sender.alter(proposal(0, 1))).partitionEpoch()).isEqualTo(10);
    }

    @Test
    void aProposalLeftOutOfTheAnswerIsSentAgain() throws Exception {
        List<Request> arrived = new CopyOnWriteArrayList<>();
        controller = Optional.of(broker(2, request -> {
            arrived.add(request);
            if (arrived.size() == 1) {
                answer(request, Errors.NONE);
            } else {
                agree(request);
            }
        }));
        assertThat(get(sender.alter(proposal(0, 1))).partitionEpoch()).isEqualTo(10);
    }

    @Test
    void anErrorOfOnePartitionIsItsAnswer() {
        controller = Optional.of(broker(2, request -> {
            AlterPartitionResponseData data = agreement(request.body(AlterPartitionRequest.class));
            data.topics().getFirst().partitions().getFirst().setErrorCode(Errors.INVALID_UPDATE_VERSION.code());
            request.reply(new AlterPartitionResponse(data));
        }));
        assertThatThrownBy(() -> get(sender.alter(proposal(0, 1))))
                .hasRootCauseInstanceOf(
                        Errors.INVALID_UPDATE_VERSION.exception().getClass());
    }

    @Test
    void aProposalThatCouldNotBeSentIsSentAgain() throws Exception {
        controller = Optional.of(broker(2, ControllerChannelTest::agree));
        AtomicInteger looks = new AtomicInteger();
        AlterPartitionSender stumbling =
                new AlterPartitionSender(1, () -> failingFirst(looks, 7L), channel, Time.SYSTEM);

        assertThat(get(stumbling.alter(proposal(0, 1))).partitionEpoch()).isEqualTo(10);
    }

    @Test
    void anErrorCostsARequestButNotThoseAfterIt() throws Exception {
        controller = Optional.of(broker(2, ControllerChannelTest::agree));
        AtomicInteger looks = new AtomicInteger();
        try (ControllerChannel stumbling = new ControllerChannel(
                "stumbling",
                OutgoingSecurity.plaintext(LISTENER),
                () -> failingFirst(looks, controller),
                10_000,
                Time.SYSTEM)) {
            stumbling.start();
            assertThatThrownBy(() -> stumbling.send(shutdown(), 20_000).get(20, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(OutOfMemoryError.class);
            assertThat(get(new AlterPartitionSender(1, () -> 7, stumbling, Time.SYSTEM).alter(proposal(0, 1)))
                            .partitionEpoch())
                    .isEqualTo(10);
        }
    }

    /** Fails the first time that it is called. */
    private static <T> T failingFirst(AtomicInteger calls, T value) {
        if (calls.getAndIncrement() == 0) {
            throw new OutOfMemoryError("as a test wants it");
        }
        return value;
    }

    @Test
    void withoutAControllerARequestEndsAtItsTimeout() {
        var answer = channel.send(shutdown(), 50);
        assertThatThrownBy(() -> answer.get(10, TimeUnit.SECONDS)).hasCauseInstanceOf(TimeoutException.class);
    }

    @Test
    void aControllerThatIsElectedInTimeGetsTheRequest() throws Exception {
        var answer = channel.send(shutdown(), 20_000);
        controller = Optional.of(broker(
                2, request -> request.reply(new ControlledShutdownResponse(new ControlledShutdownResponseData()))));
        assertThat(answer.get(20, TimeUnit.SECONDS).responseBody()).isInstanceOf(ControlledShutdownResponse.class);
    }

    @Test
    void aShutdownThatAFormerControllerRefusesGoesToTheNextOne() throws Exception {
        Node next =
                broker(3, request -> request.reply(ControlledShutdownResponse.prepareResponse(Errors.NONE, Set.of())));
        AtomicLong refusals = new AtomicLong();
        controller = Optional.of(broker(2, request -> {
            if (refusals.incrementAndGet() == 2) {
                controller = Optional.of(next);
            }
            request.fail(Errors.STALE_CONTROLLER_EPOCH.exception());
        }));

        var response = channel.send(shutdown(), 20_000).get(20, TimeUnit.SECONDS);

        assertThat(response.responseBody().errorCounts()).containsOnlyKeys(Errors.NONE);
    }

    @Test
    void whatWaitsWhenTheBrokerShutsDownFails() throws Exception {
        var first = channel.send(shutdown(), Long.MAX_VALUE);
        var second = channel.send(shutdown(), Long.MAX_VALUE);
        channel.close();
        assertThat(first).isCompletedExceptionally();
        assertThat(second).isCompletedExceptionally();
        assertThat(channel.send(shutdown(), 10)).isCompletedExceptionally();
    }

    private static ControlledShutdownRequest.Builder shutdown() {
        return new ControlledShutdownRequest.Builder(
                new ControlledShutdownRequestData().setBrokerId(1).setBrokerEpoch(7), (short) 3);
    }

    @Test
    void changesOfADeletedTopicAndOfItsSuccessorKeepTheirTopicIds() throws Exception {
        List<Request> arrived = new CopyOnWriteArrayList<>();
        controller = Optional.of(broker(2, arrived::add));
        var unused = sender.alter(proposal(5, 1));
        await().atMost(Duration.ofSeconds(20)).until(() -> arrived.size() == 1);
        Uuid successor = Uuid.randomUuid();
        unused = sender.alter(
                new Proposal(new TopicIdPartition(successor, 0, "orders"), 0, 0, List.of(new Member(1, -1)), Set.of()));
        unused = sender.alter(proposal(1, 1));

        agree(arrived.getFirst());
        await().atMost(Duration.ofSeconds(20)).until(() -> arrived.size() == 2);

        assertThat(arrived.getLast().body(AlterPartitionRequest.class).data().topics())
                .extracting(topic ->
                        Map.entry(topic.topicId(), topic.partitions().getFirst().partitionIndex()))
                .containsExactly(Map.entry(successor, 0), Map.entry(ORDERS, 1));
        agree(arrived.getLast());
    }

    @Test
    void aJumpOfTheWallClockTimesNoRequestOut() throws Exception {
        FakeTime time = new FakeTime(1_700_000_000_000L);
        controller = Optional.of(broker(2, request -> {
            time.setWallClockBy(3_600_000);
            request.reply(new ControlledShutdownResponse(new ControlledShutdownResponseData()));
        }));
        try (ControllerChannel jumping = new ControllerChannel(
                "jumping", OutgoingSecurity.plaintext(LISTENER), () -> controller, 10_000, time)) {
            var response = jumping.send(shutdown(), 20_000);
            time.setWallClockBy(3_600_000);
            jumping.start();

            assertThat(response.get(20, TimeUnit.SECONDS).responseBody())
                    .isInstanceOf(ControlledShutdownResponse.class);
        }
    }
}
