package io.regent.controller.link;

import static io.regent.controller.link.Fixtures.broker;
import static io.regent.controller.link.Fixtures.image;
import static io.regent.controller.link.Fixtures.to1;
import static io.regent.controller.link.Fixtures.topic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.common.net.HostResolver;
import io.regent.controller.core.decision.StopReplica;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Event;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.port.LinkEvent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.TopicId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.StopReplicaRequestData;
import org.apache.kafka.common.message.StopReplicaRequestData.StopReplicaTopicV1;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.LeaderAndIsrRequest;
import org.apache.kafka.common.requests.StopReplicaRequest;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests to brokers before Kafka 3.0, and to those with an old inter-broker protocol. */
@Tag("thorough")
class OldBrokersTest {

    private static final Term TERM = new Term(9, 5, 5);
    private static final long EPOCH = 101;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final PartitionId A0 = new PartitionId("a", 0);
    private static final PartitionId B0 = new PartitionId("b", 0);
    private static final PartitionId C0 = new PartitionId("c", 0);
    private static final PartitionSet ALL = PartitionSet.of(List.of(A0, B0, C0));

    private final List<LinkEvent> events = new CopyOnWriteArrayList<>();
    private BrokerChannels link;
    private FakeBroker broker;
    private BrokerRegistration registration;
    private ClusterImage image;

    @BeforeEach
    void start() throws IOException {
        link = new BrokerChannels(
                new LinkSettings(9, "PLAINTEXT", 30_000, 100_000_000, Optional.empty()),
                new Connector("PLAINTEXT", HostResolver.SYSTEM));
        link.start(events::add);
        broker = new FakeBroker();
        registration = broker(1, EPOCH, broker.port());
        image = image(List.of(registration), topic("a", 1, 3), topic("b", 1, 3), topic("c", 1, 3));
    }

    @AfterEach
    void stop() throws IOException {
        link.close();
        broker.close();
    }

    private void announce(PartitionSet partitions, StopReplica... stops) {
        link.setLiveBrokers(TERM, List.of(registration));
        link.announce(TERM, to1(image, partitions, partitions, stops));
    }

    private void deliver(PartitionSet partitions, StopReplica... stops) {
        announce(partitions, stops);
        await().atMost(TIMEOUT).until(() -> events.stream().anyMatch(LinkEvent.AllAcknowledged.class::isInstance));
    }

    private void assertReported(Event response) {
        assertThat(events).contains(new LinkEvent.ResponseReceived(TERM.epoch(), response));
    }

    private List<String> received() {
        return broker.requests.stream()
                .map(request -> request.apiKey() + " " + request.version())
                .toList();
    }

    @ParameterizedTest(name = "Kafka {0}")
    @CsvSource({"2.4, 4, 6, 2", "2.6, 4, 6, 3", "2.8, 5, 7, 3", "3.2, 6, 7, 3", "3.9, 7, 8, 4"})
    void eachBrokerGetsItsHighestVersions(String release, short leaderAndIsr, short updateMetadata, short stopReplica) {
        broker.highestLeaderAndIsr = leaderAndIsr;
        broker.highestUpdateMetadata = updateMetadata;
        broker.highestStopReplica = stopReplica;

        deliver(PartitionSet.of(A0), new StopReplica(B0, 3, true));

        assertThat(received())
                .as(release)
                .containsOnly(
                        "LEADER_AND_ISR " + leaderAndIsr,
                        "UPDATE_METADATA " + updateMetadata,
                        "STOP_REPLICA " + stopReplica);
        assertReported(new Event.LeaderAndIsrResponseReceived(
                1, EPOCH, PartitionSet.of(A0), PartitionSet.EMPTY, PartitionSet.EMPTY));
        assertReported(new Event.StopReplicaResponseReceived(1, EPOCH, PartitionSet.of(B0), PartitionSet.EMPTY));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "ab", "abc"})
    void topicsWithoutIdsGoInOneRequestWhoseResponseNamesThem(String withoutIds) {
        withoutIds
                .chars()
                .forEach(name -> image = image.edit()
                        .setTopicId(Character.toString(name), TopicId.NONE)
                        .image());
        broker.answers = request -> request instanceof LeaderAndIsrRequest asked
                ? FakeBroker.leaderAndIsr(asked, Errors.KAFKA_STORAGE_ERROR)
                : FakeBroker.obedient(request);

        deliver(ALL);

        assertThat(received())
                .containsOnlyOnce("LEADER_AND_ISR 4")
                .containsOnly("LEADER_AND_ISR 4", "UPDATE_METADATA 8");
        assertReported(new Event.LeaderAndIsrResponseReceived(1, EPOCH, PartitionSet.EMPTY, ALL, PartitionSet.EMPTY));
    }

    @Test
    void kafka24GetsOneStopReplicaForEachDeleteFlag() {
        broker.becomeKafka24();

        deliver(
                PartitionSet.EMPTY,
                new StopReplica(A0, 3, true),
                new StopReplica(B0, 3, false),
                new StopReplica(C0, StopReplica.DURING_DELETE, true));

        assertThat(broker.all(StopReplicaRequest.class))
                .extracting(StopReplicaRequest::data)
                .containsExactly(stopsOf(false, B0), stopsOf(true, A0, C0));
        assertReported(
                new Event.StopReplicaResponseReceived(1, EPOCH, PartitionSet.of(List.of(A0, C0)), PartitionSet.EMPTY));
    }

    private static StopReplicaRequestData stopsOf(boolean delete, PartitionId... partitions) {
        StopReplicaRequestData request = new StopReplicaRequestData()
                .setControllerId(TERM.controllerId())
                .setControllerEpoch(TERM.epoch())
                .setBrokerEpoch(EPOCH)
                .setDeletePartitions(delete);
        for (PartitionId partition : partitions) {
            request.topics()
                    .add(new StopReplicaTopicV1()
                            .setName(partition.topic())
                            .setPartitionIndexes(List.of(partition.partition())));
        }
        return request;
    }

    @ParameterizedTest
    @ValueSource(strings = {"STALE_BROKER_EPOCH", "UNKNOWN_SERVER_ERROR"})
    void aRequestThatKafka24RefusesForItsBrokerEpochIsRepeated(Errors error) {
        broker.becomeKafka24();
        AtomicInteger refusals = new AtomicInteger(2);
        broker.answers = request -> request instanceof LeaderAndIsrRequest && refusals.getAndDecrement() > 0
                ? request.getErrorResponse(error.exception())
                : FakeBroker.obedient(request);

        deliver(ALL);

        assertThat(broker.all(LeaderAndIsrRequest.class)).hasSize(3);
        assertReported(new Event.LeaderAndIsrResponseReceived(1, EPOCH, ALL, PartitionSet.EMPTY, PartitionSet.EMPTY));
    }

    @Test
    void aRequestOnWhichKafka24AlwaysFailsDoesNotBlockLaterOnes() {
        broker.becomeKafka24();
        broker.answers = request -> request instanceof LeaderAndIsrRequest
                ? request.getErrorResponse(Errors.UNKNOWN_SERVER_ERROR.exception())
                : FakeBroker.obedient(request);

        deliver(ALL);

        assertThat(broker.all(LeaderAndIsrRequest.class)).hasSize(1 + BrokerChannel.MAX_REPEATS);
        assertThat(broker.requests.getLast()).isInstanceOf(UpdateMetadataRequest.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBrokerWithoutFeaturesIsAskedWhetherItHasMetadata(boolean isKafka24) {
        if (isKafka24) {
            broker.becomeKafka24();
        }
        broker.knowsBrokers = true;
        broker.unansweredMetadataRequests.set(1);

        deliver(ALL);

        assertThat(broker.unansweredMetadataRequests).hasValue(-1);
    }

    @Test
    void anUnsupportedRequestIsNotSentAndDoesNotBlockOthers() {
        broker.highestLeaderAndIsr = 3;

        deliver(ALL);

        assertThat(broker.requests)
                .isNotEmpty()
                .extracting(AbstractRequest::getClass)
                .allMatch(UpdateMetadataRequest.class::equals);
    }

    @Test
    void aRegentBrokerWithAnEpochOfFeaturesIsNotAskedWhetherItHasMetadata() {
        broker.supportsFeatures = true;
        broker.knowsBrokers = true;
        broker.unansweredMetadataRequests.set(1);

        deliver(ALL);

        assertThat(broker.unansweredMetadataRequests).hasValue(1);
    }
}
