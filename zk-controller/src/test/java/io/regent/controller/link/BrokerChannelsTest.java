package io.regent.controller.link;

import static io.regent.controller.link.Fixtures.broker;
import static io.regent.controller.link.Fixtures.image;
import static io.regent.controller.link.Fixtures.to1;
import static io.regent.controller.link.Fixtures.topic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.common.base.Stopwatch;
import com.google.common.net.InetAddresses;
import io.regent.common.net.HostResolver;
import io.regent.common.net.SetupTimeouts;
import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.decision.Announcements;
import io.regent.controller.core.decision.NewReplicas;
import io.regent.controller.core.decision.StopReplica;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Event;
import io.regent.controller.link.transport.ConnectionSecurity;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.link.transport.Obstacle;
import io.regent.controller.port.LinkEvent;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Endpoint;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import io.regent.metadata.TopicImage;
import io.regent.testing.SilentAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.message.UpdateMetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.LeaderAndIsrRequest;
import org.apache.kafka.common.requests.StopReplicaRequest;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.apache.kafka.common.requests.UpdateMetadataResponse;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

@Tag("thorough")
class BrokerChannelsTest {

    private static final Term TERM = new Term(9, 5, 5);
    private static final PartitionId A0 = new PartitionId("a", 0);
    private static final long EPOCH = 101;

    /** What is not answered in time is sent again, and a busy machine may take long to answer. */
    private static final int PATIENT_MS = 30_000;

    private final List<LinkEvent> events = new CopyOnWriteArrayList<>();
    private BrokerChannels link;
    private FakeBroker broker;
    private BrokerRegistration registration;
    private ClusterImage image;

    @BeforeEach
    void start() throws Exception {
        open(PATIENT_MS);
        broker = new FakeBroker();
        registration = broker(1, EPOCH, broker.port());
        image = image(List.of(registration), topic("a", 1, 3));
    }

    private void open(int timeoutMs) {
        link = new BrokerChannels(
                new LinkSettings(9, "PLAINTEXT", timeoutMs, 100_000_000, Optional.empty()),
                new Connector("PLAINTEXT", HostResolver.SYSTEM));
        link.start(events::add);
    }

    @AfterEach
    void stop() throws Exception {
        link.close();
        broker.close();
    }

    private void announce(PartitionSet leaderAndIsr, PartitionSet metadata, StopReplica... stops) {
        link.announce(TERM, to1(image, leaderAndIsr, metadata, stops));
    }

    private void awaitEvent(Class<? extends LinkEvent> type) {
        await().atMost(10, TimeUnit.SECONDS).until(() -> events.stream().anyMatch(type::isInstance));
    }

    @Test
    void aBrokerIsSentTheControllerAndItsPartitions() {
        link.setLiveBrokers(TERM, List.of(registration));
        announce(PartitionSet.of(A0), PartitionSet.of(A0));
        awaitEvent(LinkEvent.AllAcknowledged.class);

        UpdateMetadataRequest who = broker.all(UpdateMetadataRequest.class).get(0);
        assertThat(broker.requests.get(0)).isSameAs(who);
        assertThat(who.controllerId()).isEqualTo(9);
        assertThat(who.controllerEpoch()).isEqualTo(5);
        assertThat(who.brokerEpoch()).isEqualTo(EPOCH);
        assertThat(who.partitionStates()).isEmpty();
        assertThat(who.liveBrokers()).singleElement().satisfies(live -> {
            assertThat(live.id()).isEqualTo(1);
            assertThat(live.rack()).isEqualTo("r1");
            assertThat(live.endpoints().get(0).port()).isEqualTo(broker.port());
        });

        LeaderAndIsrRequest orders = broker.all(LeaderAndIsrRequest.class).get(0);
        assertThat(orders.brokerEpoch()).isEqualTo(EPOCH);
        assertThat(orders.liveLeaders())
                .singleElement()
                .satisfies(leader -> assertThat(leader.brokerId()).isEqualTo(1));
        assertThat(orders.partitionStates()).singleElement().satisfies(state -> {
            assertThat(state.topicName()).isEqualTo("a");
            assertThat(state.leaderEpoch()).isEqualTo(3);
            assertThat(state.replicas()).containsExactly(1, 2);
            assertThat(state.isr()).containsExactly(1, 2);
        });
        UpdateMetadataPartitionState metadata = broker.all(UpdateMetadataRequest.class)
                .get(1)
                .partitionStates()
                .iterator()
                .next();
        assertThat(metadata.offlineReplicas()).containsExactly(2);
        assertThat(events)
                .contains(new LinkEvent.ResponseReceived(
                        5,
                        new Event.LeaderAndIsrResponseReceived(
                                1, EPOCH, PartitionSet.of(A0), PartitionSet.EMPTY, PartitionSet.EMPTY)));
    }

    @Test
    void aBrokerIsReportedAsCaughtUpAfterItsResponsesAndWithTheStateOfItsStandby() {
        link.setLiveBrokers(TERM, List.of(registration));
        for (boolean isBehind : List.of(false, true)) {
            broker.isStandbyBehind = isBehind;
            events.clear();
            announce(PartitionSet.of(A0), PartitionSet.of(A0));
            assertThat(link.reportWhenCaughtUp(TERM, 1, true)).isTrue();

            awaitEvent(LinkEvent.CaughtUp.class);
            assertThat(events)
                    .hasAtLeastOneElementOfType(LinkEvent.ResponseReceived.class)
                    .endsWith(new LinkEvent.CaughtUp(TERM.epoch(), 1, isBehind));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClosedConnectionCausesAWarningOnlyIfTheBrokerStaysRegisteredOrIsSuspected(boolean isSuspected)
            throws Exception {
        link.setLiveBrokers(TERM, List.of(registration));
        announce(PartitionSet.of(A0), PartitionSet.of(A0));
        awaitEvent(LinkEvent.AllAcknowledged.class);
        Logger logger = (Logger) LoggerFactory.getLogger(BrokerChannel.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.INFO);
        try {
            broker.close();
            if (isSuspected) {
                await().atMost(PATIENT_MS, TimeUnit.MILLISECONDS).until(() -> !lines.list.isEmpty());
                link.setSuspectedBrokers(TERM, List.of(registration));
                link.setLiveBrokers(TERM, List.of());
            }

            await().atMost(PATIENT_MS, TimeUnit.MILLISECONDS)
                    .until(() ->
                            lines.list.stream().anyMatch(line -> line.getLevel().equals(Level.WARN)));
            assertThat(lines.list).extracting(ILoggingEvent::getLevel).startsWith(Level.INFO);
            assertThat(lines.list.getLast().getFormattedMessage()).contains(isSuspected ? "failed: " : "retrying");
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(null);
        }
    }

    @Test
    void aBrokerThatCannotBeAskedAboutItsStandbyIsNotReady() throws Exception {
        broker.close();
        link.setLiveBrokers(TERM, List.of(registration));
        assertThat(link.reportWhenCaughtUp(TERM, 1, true)).isTrue();

        awaitEvent(LinkEvent.CaughtUp.class);
        assertThat(events).contains(new LinkEvent.CaughtUp(TERM.epoch(), 1, true));
    }

    @Test
    void aBrokerWithoutTheRequestsOfKafka3IsReportedAsOld() {
        link.close();
        Map<Integer, Boolean> isOld = new ConcurrentHashMap<>();
        Connector connector = new Connector("PLAINTEXT", HostResolver.SYSTEM);
        connector.onVersion(isOld::put);
        link = new BrokerChannels(
                new LinkSettings(9, "PLAINTEXT", PATIENT_MS, 100_000_000, Optional.empty()), connector);
        link.setLiveBrokers(TERM, List.of(registration));

        await().until(() -> isOld.equals(Map.of(1, true)));
    }

    @Test
    void aControllerOnlyNodeIsListedAsLiveAndGetsMetadataToo() throws Exception {
        link.close();
        try (FakeBroker own = new FakeBroker()) {
            BrokerRegistration controller = broker(9, -1, own.port());
            link = new BrokerChannels(
                    new LinkSettings(9, "PLAINTEXT", PATIENT_MS, 100_000_000, Optional.of(controller)),
                    new Connector("PLAINTEXT", HostResolver.SYSTEM));
            link.start(events::add);
            link.setLiveBrokers(TERM, List.of(registration));
            SortedMap<Integer, PartitionSet> metadata = new TreeMap<>();
            metadata.put(1, PartitionSet.of(A0));
            metadata.put(9, PartitionSet.of(A0));
            link.announce(TERM, new Announcements(image, new TreeMap<>(), NewReplicas.NONE, new TreeMap<>(), metadata));
            awaitEvent(LinkEvent.AllAcknowledged.class);

            for (FakeBroker node : List.of(broker, own)) {
                assertThat(node.all(UpdateMetadataRequest.class))
                        .isNotEmpty()
                        .allSatisfy(update -> assertThat(update.liveBrokers())
                                .extracting(live -> live.id() + ":"
                                        + live.endpoints().get(0).port())
                                .containsExactly("1:" + broker.port(), "9:" + own.port()));
                assertThat(node.all(UpdateMetadataRequest.class))
                        .anySatisfy(
                                update -> assertThat(update.partitionStates()).hasSize(1));
            }
            assertThat(own.all(UpdateMetadataRequest.class))
                    .allSatisfy(update -> assertThat(update.brokerEpoch()).isEqualTo(-1));
        }
    }

    @Test
    void aBrokerOfKafka30GetsRequestsInItsVersion() {
        broker.highestLeaderAndIsr = 5;
        broker.highestApiVersions = 2;
        link.setLiveBrokers(TERM, List.of(registration));
        announce(PartitionSet.of(A0), PartitionSet.EMPTY);
        awaitEvent(LinkEvent.AllAcknowledged.class);
        assertThat(broker.all(LeaderAndIsrRequest.class).get(0).version()).isEqualTo((short) 5);
    }

    @Test
    void failedLogDirectoriesAndDeletedReplicasAreReported() {
        broker.answers = request -> request instanceof LeaderAndIsrRequest asked
                ? FakeBroker.leaderAndIsr(asked, Errors.KAFKA_STORAGE_ERROR)
                : FakeBroker.obedient(request);
        link.setLiveBrokers(TERM, List.of(registration));
        PartitionId doomed = new PartitionId("doomed", 2);
        announce(PartitionSet.of(A0), PartitionSet.EMPTY, new StopReplica(doomed, StopReplica.DURING_DELETE, true));
        awaitEvent(LinkEvent.AllAcknowledged.class);
        assertThat(events)
                .contains(
                        new LinkEvent.ResponseReceived(
                                5,
                                new Event.LeaderAndIsrResponseReceived(
                                        1, EPOCH, PartitionSet.EMPTY, PartitionSet.of(A0), PartitionSet.EMPTY)),
                        new LinkEvent.ResponseReceived(
                                5,
                                new Event.StopReplicaResponseReceived(
                                        1, EPOCH, PartitionSet.of(doomed), PartitionSet.EMPTY)));
        assertThat(broker.all(StopReplicaRequest.class).get(0).partitionStates().values())
                .allMatch(state -> state.deletePartition() && state.leaderEpoch() == -2);
    }

    @Test
    void aPartitionThatABrokerRefusesIsReported() {
        broker.answers = request -> request instanceof LeaderAndIsrRequest asked
                ? FakeBroker.leaderAndIsr(asked, Errors.INCONSISTENT_TOPIC_ID)
                : FakeBroker.obedient(request);
        link.setLiveBrokers(TERM, List.of(registration));
        announce(PartitionSet.of(A0), PartitionSet.EMPTY);
        awaitEvent(LinkEvent.AllAcknowledged.class);
        assertThat(events)
                .contains(new LinkEvent.ResponseReceived(
                        5,
                        new Event.LeaderAndIsrResponseReceived(
                                1, EPOCH, PartitionSet.EMPTY, PartitionSet.EMPTY, PartitionSet.of(A0))));
    }

    @Test
    void aStaleControllerEpochIsReported() {
        broker.answers = request -> new UpdateMetadataResponse(
                new UpdateMetadataResponseData().setErrorCode(Errors.STALE_CONTROLLER_EPOCH.code()));
        link.setLiveBrokers(TERM, List.of(registration));
        announce(PartitionSet.EMPTY, PartitionSet.EMPTY);
        awaitEvent(LinkEvent.StaleControllerEpoch.class);
        assertThat(events).contains(new LinkEvent.StaleControllerEpoch(5, 1));
    }

    @Test
    void unansweredRequestsAreSentAgainInOrder() {
        AtomicInteger hangUps = new AtomicInteger(3);
        broker.answers = request -> hangUps.getAndDecrement() > 0 ? null : FakeBroker.obedient(request);
        link.setLiveBrokers(TERM, List.of(registration));
        announce(PartitionSet.of(A0), PartitionSet.EMPTY);
        awaitEvent(LinkEvent.AllAcknowledged.class);
        assertThat(broker.requests)
                .extracting(request -> request.getClass().getSimpleName())
                .startsWith(
                        "UpdateMetadataRequest",
                        "UpdateMetadataRequest",
                        "UpdateMetadataRequest",
                        "UpdateMetadataRequest",
                        "LeaderAndIsrRequest");
    }

    @Test
    void aHungBrokerDelaysNoOtherAndIsSentItsRequestsLater() throws Exception {
        CountDownLatch frozen = new CountDownLatch(1);
        broker.answers = request -> {
            try {
                frozen.await(20, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return FakeBroker.obedient(request);
        };
        try (FakeBroker healthy = new FakeBroker()) {
            BrokerRegistration other = broker(2, 102, healthy.port());
            image = image(List.of(registration, other), topic("a", 1, 3));
            link.setLiveBrokers(TERM, List.of(registration, other));
            SortedMap<Integer, PartitionSet> all = new TreeMap<>();
            all.put(1, PartitionSet.of(A0));
            all.put(2, PartitionSet.of(A0));
            link.announce(TERM, new Announcements(image, all, NewReplicas.NONE, new TreeMap<>(), all));
            await().until(() -> healthy.requests.size() == 3);
            assertThat(events).noneMatch(LinkEvent.AllAcknowledged.class::isInstance);
            frozen.countDown();
            awaitEvent(LinkEvent.AllAcknowledged.class);
        }
    }

    /** Announces much metadata to a broker and to the node that rules; whose requests name partitions, in order. */
    private List<Integer> announceMuchMetadata(FakeBroker own) {
        BrokerRegistration controller = broker(9, 109, own.port());
        image = image(List.of(registration, controller), topic("a", 20_000, 3));
        List<Integer> order = new CopyOnWriteArrayList<>();
        Function<AbstractRequest, AbstractResponse> others = broker.answers;
        broker.answers = request -> noted(order, 1, request, others);
        own.answers = request -> noted(order, 9, request, FakeBroker::obedient);
        link.setLiveBrokers(TERM, List.of(registration, controller));
        SortedMap<Integer, PartitionSet> metadata = new TreeMap<>();
        PartitionSet all = PartitionSet.of(IntStream.range(0, 20_000)
                .mapToObj(number -> new PartitionId("a", number))
                .toList());
        metadata.put(9, all);
        metadata.put(1, all);
        link.announce(TERM, new Announcements(image, new TreeMap<>(), NewReplicas.NONE, new TreeMap<>(), metadata));
        return order;
    }

    private static AbstractResponse noted(
            List<Integer> order, int id, AbstractRequest request, Function<AbstractRequest, AbstractResponse> answers) {
        if (request instanceof UpdateMetadataRequest update
                && update.partitionStates().iterator().hasNext()) {
            order.add(id);
        }
        return answers.apply(request);
    }

    @Test
    void aControllerWithoutReplicasGetsLargeMetadataAfterTheOthers() throws Exception {
        try (FakeBroker own = new FakeBroker()) {
            Stopwatch waited = Stopwatch.createStarted();
            List<Integer> order = announceMuchMetadata(own);
            awaitEvent(LinkEvent.AllAcknowledged.class);
            assertThat(order).contains(1, 9);
            // On a busy machine the others may take longer than it waits.
            if (waited.elapsed().toMillis() < BrokerChannel.MAX_YIELDS * BrokerChannel.YIELD_MS) {
                assertThat(order).isSorted();
            }
        }
    }

    @Test
    void aHungBrokerDoesNotKeepMetadataFromTheControllersOwn() throws Exception {
        CountDownLatch frozen = new CountDownLatch(1);
        broker.answers = request -> {
            try {
                frozen.await(30, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return FakeBroker.obedient(request);
        };
        try (FakeBroker own = new FakeBroker()) {
            List<Integer> order = announceMuchMetadata(own);
            await().atMost(20, TimeUnit.SECONDS).until(() -> order.contains(9));
            frozen.countDown();
        }
    }

    @Test
    void aNewRegistrationGetsNothingQueuedForTheOldOne() throws Exception {
        link.setLiveBrokers(TERM, List.of(registration));
        broker.close();
        announce(PartitionSet.of(A0), PartitionSet.EMPTY);
        try (FakeBroker restarted = new FakeBroker()) {
            BrokerRegistration next = broker(1, 202, restarted.port());
            image = image(List.of(next), topic("a", 1, 4));
            link.setLiveBrokers(TERM, List.of(next));
            announce(PartitionSet.EMPTY, PartitionSet.EMPTY);
            awaitEvent(LinkEvent.AllAcknowledged.class);
            assertThat(restarted.all(LeaderAndIsrRequest.class)).isEmpty();
            assertThat(restarted.all(UpdateMetadataRequest.class)).allMatch(update -> update.brokerEpoch() == 202);
        }
    }

    @Test
    void nothingIsSentForATermThatHasEnded() {
        link.setLiveBrokers(TERM, List.of(registration));
        link.endTerm();
        announce(PartitionSet.of(A0), PartitionSet.of(A0));

        Term next = new Term(9, 6, 6);
        link.setLiveBrokers(next, List.of(registration));
        link.announce(next, to1(image, PartitionSet.EMPTY, PartitionSet.EMPTY));
        awaitEvent(LinkEvent.AllAcknowledged.class);
        assertThat(broker.all(UpdateMetadataRequest.class)).allMatch(update -> update.controllerEpoch() == 6);
        assertThat(broker.all(LeaderAndIsrRequest.class)).isEmpty();
    }

    @Test
    void thousandsOfPartitionsArriveOnceEach() {
        image = image(List.of(registration), topic("wide", 50_000, 1));
        link.setLiveBrokers(TERM, List.of(registration));
        PartitionSet all = PartitionSet.ofAll(image);
        announce(all, all);
        awaitEvent(LinkEvent.AllAcknowledged.class);
        List<Integer> partitionsSent = new ArrayList<>();
        broker.all(UpdateMetadataRequest.class)
                .forEach(request ->
                        request.partitionStates().forEach(state -> partitionsSent.add(state.partitionIndex())));
        assertThat(partitionsSent).hasSize(50_000).doesNotHaveDuplicates();
        assertThat(broker.all(LeaderAndIsrRequest.class)).as("whole").hasSize(1);
    }

    @Test
    void aRequestThatIsNotAnsweredInTimeIsSentAgain() {
        link.close();
        open(200);
        CountDownLatch answered = new CountDownLatch(1);
        AtomicInteger asked = new AtomicInteger();
        broker.answers = request -> {
            if (asked.getAndIncrement() == 0) {
                awaitQuietly(answered);
                return null;
            }
            return FakeBroker.obedient(request);
        };
        link.setLiveBrokers(TERM, List.of(registration));
        announce(PartitionSet.of(A0), PartitionSet.EMPTY);
        awaitEvent(LinkEvent.AllAcknowledged.class);
        answered.countDown();
        assertThat(broker.all(LeaderAndIsrRequest.class)).isNotEmpty();
    }

    /** After an orderly close the kernel would still deliver what is unsent. */
    @Test
    void aConnectionIsClosedWithAReset() {
        link.setLiveBrokers(TERM, List.of(registration));
        await().until(() -> link.isConnected(1));
        link.setLiveBrokers(TERM, List.of());
        await().until(() -> broker.resets.get() == 1);
    }

    private BrokerRegistration named(int id, String host) {
        List<Endpoint> at = List.of(new Endpoint("PLAINTEXT", "PLAINTEXT", host, broker.port()));
        return new BrokerRegistration(id, EPOCH, at, Optional.empty(), -1, Map.of(), 0, 5);
    }

    private void openWith(HostResolver.LookUp lookUp) {
        openWith(new Connector("PLAINTEXT", new HostResolver(lookUp)));
    }

    private void openWith(Connector connector) {
        link.close();
        link = new BrokerChannels(
                new LinkSettings(9, "PLAINTEXT", PATIENT_MS, 100_000_000, Optional.empty()), connector);
        link.start(events::add);
    }

    @Test
    void slowNamesOfOtherBrokersDelayNoRequest() {
        CountDownLatch nameServer = new CountDownLatch(1);
        CountDownLatch lookUps = new CountDownLatch(3);
        openWith(host -> {
            lookUps.countDown();
            awaitQuietly(nameServer);
            throw new UnknownHostException(host);
        });
        link.setLiveBrokers(TERM, List.of(registration, named(2, "two"), named(3, "three"), named(4, "four")));
        await().until(() -> lookUps.getCount() == 0);
        announce(PartitionSet.of(A0), PartitionSet.EMPTY);
        awaitEvent(LinkEvent.AllAcknowledged.class);
        nameServer.countDown();
    }

    @Test
    void anotherBrokerBehindAStaleNameIsSentNothing() {
        openWith(host -> List.of(InetAddress.getLoopbackAddress()));
        broker.id = 2;
        link.setLiveBrokers(TERM, List.of(named(1, "one")));
        announce(PartitionSet.of(A0), PartitionSet.EMPTY);
        await().until(() -> broker.connections.get() > 1);
        assertThat(broker.requests).isEmpty();

        broker.id = 1;
        awaitEvent(LinkEvent.AllAcknowledged.class);
        assertThat(broker.all(LeaderAndIsrRequest.class)).hasSize(1);
    }

    @Test
    void eachAddressOfABrokersNameIsTried() throws Exception {
        try (SilentAddress _ = new SilentAddress("127.0.0.2", broker.port())) {
            openWith(host -> List.of(
                    InetAddresses.forString("127.0.0.2"),
                    InetAddresses.forString("127.0.0.3"),
                    InetAddresses.forString("127.0.0.1")));
            link.setLiveBrokers(TERM, List.of(named(1, "one")));
            announce(PartitionSet.of(A0), PartitionSet.EMPTY);
            await().atMost(Duration.ofSeconds(20)).until(() -> !broker.requests.isEmpty());
        }
    }

    @Test
    void anAttemptAtASilentAddressEndsWhenTheNameHasAnother() throws Exception {
        AtomicBoolean moved = new AtomicBoolean();
        HostResolver resolver = new HostResolver(
                host -> List.of(InetAddresses.forString(moved.getAndSet(true) ? "127.0.0.1" : "127.0.0.2")));
        ConnectionSecurity patient = new ConnectionSecurity() {
            @Override
            public SecurityProtocol protocol() {
                return SecurityProtocol.PLAINTEXT;
            }

            @Override
            public SetupTimeouts setupTimeouts() {
                return SetupTimeouts.fixed(100_000);
            }
        };
        try (SilentAddress _ = new SilentAddress("127.0.0.2", broker.port())) {
            openWith(new Connector("PLAINTEXT", resolver, patient));
            link.setLiveBrokers(TERM, List.of(named(1, "one")));
            announce(PartitionSet.of(A0), PartitionSet.EMPTY);
            await().atMost(Duration.ofSeconds(20)).until(() -> !broker.requests.isEmpty());
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await(20, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void aBrokerThatChangesItsAddressIsSentWhatWaitedThere() throws Exception {
        CountDownLatch frozen = new CountDownLatch(1);
        broker.answers = request -> {
            awaitQuietly(frozen);
            return null;
        };
        link.setLiveBrokers(TERM, List.of(registration));
        announce(PartitionSet.of(A0), PartitionSet.EMPTY, new StopReplica(new PartitionId("b", 0), 1, true));
        await().until(() -> !broker.requests.isEmpty());
        try (FakeBroker there = new FakeBroker()) {
            link.setLiveBrokers(TERM, List.of(broker(1, EPOCH, there.port())));
            awaitEvent(LinkEvent.AllAcknowledged.class);
            assertThat(there.all(LeaderAndIsrRequest.class)).hasSize(1);
            assertThat(there.all(StopReplicaRequest.class)).hasSize(1);
        }
        frozen.countDown();
    }

    @Test
    void aBrokerThatAddsAUsableListenerIsSentWhatWaited() {
        BrokerRegistration unreachable = with(new Endpoint("CLIENTS", "PLAINTEXT", "127.0.0.1", broker.port()));
        link.setLiveBrokers(TERM, List.of(unreachable));
        announce(PartitionSet.of(A0), PartitionSet.EMPTY);
        awaitEvent(LinkEvent.AllAcknowledged.class);
        assertThat(broker.requests).isEmpty();

        link.setLiveBrokers(TERM, List.of(registration));
        await().until(() -> broker.all(LeaderAndIsrRequest.class).size() == 1);
    }

    @Test
    void aRestartedBrokerIsNotSentEarlierDecisions() throws Exception {
        link.setLiveBrokers(TERM, List.of(registration));
        ClusterImage decidedOn = image;
        try (FakeBroker restarted = new FakeBroker()) {
            BrokerRegistration next = broker(1, 202, restarted.port());
            link.setLiveBrokers(TERM, List.of(next));
            link.announce(TERM, to1(decidedOn, PartitionSet.of(A0), PartitionSet.of(A0)));
            // That is sent to nobody, so it counts as answered already.
            events.clear();
            link.announce(TERM, to1(image(List.of(next), topic("a", 1, 3)), PartitionSet.EMPTY, PartitionSet.EMPTY));
            awaitEvent(LinkEvent.AllAcknowledged.class);
            assertThat(restarted.requests).isNotEmpty().noneMatch(LeaderAndIsrRequest.class::isInstance);
        }
    }

    /** The end of a term's first step, or all that there is to a broker that has started. */
    private Announcements everything() {
        SortedMap<Integer, PartitionSet> all = new TreeMap<>(Map.of(1, PartitionSet.ofAll(image)));
        return new Announcements(image, all, NewReplicas.NONE, new TreeMap<>(), all, new TreeSet<>(Set.of(1)));
    }

    @Test
    void aBrokerWronglyFoundDeadIsTreatedLikeOneThatHasJustStarted() {
        link.setLiveBrokers(TERM, List.of(registration));
        link.announce(TERM, everything());
        awaitEvent(LinkEvent.AllAcknowledged.class);
        link.setLiveBrokers(TERM, List.of());
        broker.requests.clear();

        link.setLiveBrokers(TERM, List.of(registration));
        announce(PartitionSet.EMPTY, PartitionSet.EMPTY);
        link.announce(TERM, everything());

        await().until(() -> !broker.all(LeaderAndIsrRequest.class).isEmpty());
        assertThat(namedPartitions()).containsExactly("UPDATE_METADATA", "LEADER_AND_ISR");
    }

    @Test
    void aBrokerThatRegistersWhileATermBeginsIsTreatedLikeOneThatHasJustStarted() {
        broker.knowsBrokers = true;
        BrokerRegistration other = broker(2, 102, broker.port());
        link.setLiveBrokers(TERM, List.of(other));
        link.setLiveBrokers(TERM, List.of(other, registration));
        link.announce(TERM, endOfFirstStep(other));
        link.announce(TERM, everything());

        await().until(() -> !broker.all(LeaderAndIsrRequest.class).isEmpty());
        assertThat(namedPartitions()).containsExactly("UPDATE_METADATA", "LEADER_AND_ISR");
    }

    @Test
    void aBrokerThatRegistersAgainBeforeTheFirstDecisionIsTreatedLikeOneThatHasJustStarted() {
        broker.knowsBrokers = true;
        link.setLiveBrokers(TERM, List.of(broker(1, registration.epoch() - 1, broker.port())));
        link.setLiveBrokers(TERM, List.of(registration));
        link.announce(TERM, everything());

        await().until(() -> !broker.all(LeaderAndIsrRequest.class).isEmpty());
        assertThat(namedPartitions()).containsExactly("UPDATE_METADATA", "LEADER_AND_ISR");
    }

    private static Announcements endOfFirstStep(BrokerRegistration live) {
        return new Announcements(
                image(List.of(live)),
                new TreeMap<>(),
                NewReplicas.NONE,
                new TreeMap<>(),
                new TreeMap<>(Map.of(live.id(), PartitionSet.EMPTY)),
                new TreeSet<>(Set.of(live.id())));
    }

    /** The requests that name partitions. */
    private List<String> namedPartitions() {
        return broker.requests.stream()
                .filter(request -> !(request instanceof UpdateMetadataRequest update)
                        || update.partitionStates().iterator().hasNext())
                .map(request -> request.apiKey().name())
                .toList();
    }

    @Test
    void aBrokerWithoutMetadataGetsAllOfItBeforeLeaderAndIsr() {
        broker.knowsBrokers = false;
        broker.unansweredMetadataRequests.set(2);
        link.setLiveBrokers(TERM, List.of(registration));
        announce(PartitionSet.of(A0), PartitionSet.of(A0));
        await().until(() -> !broker.requests.isEmpty());
        link.announce(TERM, everything());
        awaitEvent(LinkEvent.AllAcknowledged.class);
        assertThat(namedPartitions()).containsExactly("UPDATE_METADATA", "LEADER_AND_ISR");
    }

    @Test
    void aBrokerWithMetadataGetsLeaderAndIsrFirst() {
        broker.knowsBrokers = true;
        link.setLiveBrokers(TERM, List.of(registration));
        announce(PartitionSet.of(A0), PartitionSet.of(A0));
        awaitEvent(LinkEvent.AllAcknowledged.class);
        assertThat(namedPartitions()).containsExactly("LEADER_AND_ISR", "UPDATE_METADATA");
    }

    @Test
    void otherBrokersGetANewPartitionsMetadataWhenItsLeaderServesIt() throws Exception {
        CountDownLatch made = new CountDownLatch(1);
        broker.answers = request -> {
            if (request instanceof LeaderAndIsrRequest) {
                awaitQuietly(made);
            }
            return FakeBroker.obedient(request);
        };
        try (FakeBroker follower = new FakeBroker()) {
            List<BrokerRegistration> both = List.of(registration, broker(2, 102, follower.port()));
            image = image(both, topic("a", 1, 0));
            link.setLiveBrokers(TERM, both);
            link.announce(TERM, to(both, PartitionSet.EMPTY, NewReplicas.NONE));
            awaitEvent(LinkEvent.AllAcknowledged.class);
            Stopwatch waited = Stopwatch.createStarted();
            link.announce(TERM, to(both, PartitionSet.of(A0), new NewReplicas(PartitionSet.of(A0), new TreeMap<>())));

            await().until(() -> !follower.all(LeaderAndIsrRequest.class).isEmpty());
            assertThat(namesPartitions(follower) && waited.elapsed().toMillis() < BrokerChannel.MAX_UNSERVED_MS)
                    .as("metadata while the leader makes the partition, and has time left for that")
                    .isFalse();
            made.countDown();
            await().until(() -> namesPartitions(follower));
            assertThat(namedPartitions()).containsExactly("LEADER_AND_ISR", "UPDATE_METADATA");
        }
    }

    private Announcements to(List<BrokerRegistration> brokers, PartitionSet partitions, NewReplicas news) {
        SortedMap<Integer, PartitionSet> announced = new TreeMap<>();
        brokers.forEach(broker -> announced.put(broker.id(), partitions));
        return new Announcements(
                image, partitions.isEmpty() ? new TreeMap<>() : announced, news, new TreeMap<>(), announced);
    }

    private static boolean namesPartitions(FakeBroker broker) {
        return broker.all(UpdateMetadataRequest.class).stream()
                .anyMatch(update -> update.partitionStates().iterator().hasNext());
    }

    @Test
    void aHungLeaderDelaysTheMetadataOfANewTopicOnlyBriefly() throws Exception {
        CountDownLatch frozen = new CountDownLatch(1);
        broker.answers = request -> {
            if (request instanceof LeaderAndIsrRequest) {
                awaitQuietly(frozen);
            }
            return FakeBroker.obedient(request);
        };
        try (FakeBroker follower = new FakeBroker()) {
            List<BrokerRegistration> both = List.of(registration, broker(2, 102, follower.port()));
            image = image(both, topic("a", 1, 0));
            link.setLiveBrokers(TERM, both);
            link.announce(TERM, to(both, PartitionSet.EMPTY, NewReplicas.NONE));
            awaitEvent(LinkEvent.AllAcknowledged.class);
            link.announce(TERM, to(both, PartitionSet.of(A0), new NewReplicas(PartitionSet.of(A0), new TreeMap<>())));
            await().until(() -> namesPartitions(follower));
            frozen.countDown();
        }
    }

    @Test
    void aPartitionThatCannotBeEncodedDoesNotBlockOthers() {
        PartitionState bad = new PartitionState(1, 3, null, LeaderRecovery.RECOVERED, 5, 3);
        TopicImage good = topic("a", 5, 3);
        Assignment[] assignments = new Assignment[5];
        PartitionState[] states = new PartitionState[5];
        for (int number = 0; number < states.length; number++) {
            assignments[number] = good.assignment(number);
            states[number] = number == 2 ? bad : good.state(number);
        }
        TopicImage damaged = TopicImage.of("a", good.id(), Map.of(), 0, assignments, states);
        image = image(List.of(registration), damaged, topic("b", 1, 3));
        link.setLiveBrokers(TERM, List.of(registration));
        PartitionSet all = PartitionSet.ofAll(image);
        announce(all, all);
        awaitEvent(LinkEvent.AllAcknowledged.class);

        List<String> served = new ArrayList<>();
        broker.all(LeaderAndIsrRequest.class)
                .forEach(request -> request.partitionStates()
                        .forEach(state -> served.add(state.topicName() + state.partitionIndex())));
        assertThat(served).containsExactlyInAnyOrder("a0", "a1", "a3", "a4", "b0");
        List<String> known = new ArrayList<>();
        broker.all(UpdateMetadataRequest.class)
                .forEach(request -> request.partitionStates()
                        .forEach(state -> known.add(state.topicName() + state.partitionIndex())));
        assertThat(known).containsExactlyInAnyOrder("a0", "a1", "a3", "a4", "b0");
    }

    @Test
    void aRegistrationWithAnUnknownProtocolDoesNotBlockTheListOfLiveBrokers() {
        BrokerRegistration strange = new BrokerRegistration(
                99, 7, List.of(new Endpoint("X", "FOO", "127.0.0.1", 1)), Optional.empty(), -1, Map.of(), 0, 5);
        image = image(List.of(registration, strange), topic("a", 1, 3));
        link.setLiveBrokers(TERM, List.of(registration));
        announce(PartitionSet.EMPTY, PartitionSet.of(A0));
        awaitEvent(LinkEvent.AllAcknowledged.class);
        assertThat(broker.all(UpdateMetadataRequest.class).getLast().liveBrokers())
                .extracting(live -> live.id() + ":" + live.endpoints().size())
                .containsExactly("1:1", "99:0");
    }

    @Test
    void onlyAPlaintextInterBrokerListenerIsUsable() {
        assertThat(link.hasUsableListener(registration)).isTrue();
        assertThat(link.hasUsableListener(with(new Endpoint("CLIENTS", "PLAINTEXT", "127.0.0.1", 1))))
                .isFalse();
        assertThat(link.hasUsableListener(with(new Endpoint("PLAINTEXT", "SSL", "127.0.0.1", 1))))
                .isFalse();
    }

    private static BrokerRegistration with(Endpoint endpoint) {
        return new BrokerRegistration(1, EPOCH, List.of(endpoint), Optional.empty(), -1, Map.of(), 0, 5);
    }

    /** Replaces the link with one that logs in, and the registration with one that asks for that. */
    private Connector openSecured(FakeSecurity security) {
        link.close();
        Connector connector = new Connector("PLAINTEXT", HostResolver.SYSTEM, security);
        link = new BrokerChannels(
                new LinkSettings(9, "PLAINTEXT", PATIENT_MS, 100_000_000, Optional.empty()), connector);
        link.start(events::add);
        registration =
                GivenBrokers.broker(1, EPOCH, new Endpoint("PLAINTEXT", "SASL_PLAINTEXT", "127.0.0.1", broker.port()));
        image = image(List.of(registration), topic("a", 1, 3));
        return connector;
    }

    @Test
    void aTermBeginsOnAConnectionThatLoggedInBefore() {
        openSecured(new FakeSecurity());
        link.nodesObserved(List.of(registration), true);
        await().atMost(PATIENT_MS, TimeUnit.MILLISECONDS).until(() -> broker.versionRequests.get() == 1);
        broker.login = () -> FakeSecurity.REFUSED;

        // The response to ApiVersions may still be on its way, and a term that begins before it connects by itself.
        await().atMost(PATIENT_MS, TimeUnit.MILLISECONDS).until(() -> {
            if (link.isConnected(1)) {
                return true;
            }
            link.endTerm();
            link.setLiveBrokers(TERM, List.of(registration));
            return false;
        });
        announce(PartitionSet.of(A0), PartitionSet.of(A0));
        await().atMost(PATIENT_MS, TimeUnit.MILLISECONDS)
                .until(() -> !broker.all(LeaderAndIsrRequest.class).isEmpty());
    }

    @Test
    void aLoginIsRenewedOnTheSameConnectionBeforeTheNextRequest() {
        FakeSecurity security = new FakeSecurity();
        openSecured(security);
        link.setLiveBrokers(TERM, List.of(registration));
        await().atMost(PATIENT_MS, TimeUnit.MILLISECONDS).until(() -> link.isConnected(1));

        security.session.incrementAndGet();
        announce(PartitionSet.of(A0), PartitionSet.of(A0));
        awaitEvent(LinkEvent.AllAcknowledged.class);

        assertThat(broker.logins).hasValue(2);
        assertThat(broker.connections).hasValue(1);
    }

    @Test
    void aRequestThatIsNotAuthorizedIsSentAgainUntilItIs() {
        Connector connector = openSecured(new FakeSecurity());
        broker.answers = request -> request instanceof LeaderAndIsrRequest
                ? request.getErrorResponse(Errors.CLUSTER_AUTHORIZATION_FAILED.exception())
                : FakeBroker.obedient(request);
        link.setLiveBrokers(TERM, List.of(registration));
        announce(PartitionSet.of(A0), PartitionSet.of(A0));
        await().atMost(PATIENT_MS, TimeUnit.MILLISECONDS)
                .until(() -> broker.all(LeaderAndIsrRequest.class).size() > 1);
        assertThat(connector.obstacles().current().get(1).cause()).isEqualTo(Obstacle.Cause.AUTHORIZATION);
        assertThat(connector.obstacles().current().get(1).detail()).contains("User:kafka");

        broker.answers = FakeBroker::obedient;
        awaitEvent(LinkEvent.AllAcknowledged.class);
        assertThat(connector.obstacles().current()).isEmpty();
    }
}
