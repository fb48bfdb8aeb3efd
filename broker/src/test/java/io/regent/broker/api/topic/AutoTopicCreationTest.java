package io.regent.broker.api.topic;

import static io.regent.common.HealthFinding.sentences;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import ch.qos.logback.classic.Level;
import io.regent.broker.BrokerConfig;
import io.regent.broker.CapturedLog;
import io.regent.broker.api.controller.LocalController;
import io.regent.broker.metadata.MetadataCache;
import io.regent.common.HealthFinding;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResultCollection;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataBroker;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.UpdateMetadataRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When another node is the active controller, clients get the same errors as from that node. */
class AutoTopicCreationTest {
    private static final HealthFinding.Kind SAMPLE = new HealthFinding.Kind("sample", "{}");
    private static final String FITS = "regent.internal.topics.fit.enable";
    private final List<CreateTopicsRequest> forwarded = new ArrayList<>();
    private final CompletableFuture<CreateTopicsResponse> response = new CompletableFuture<>();
    private final MetadataCache metadata = new MetadataCache();
    private final AutoCreatedTopics specs = specs(Map.of(), 1);
    private final List<HealthFinding> shortages = new ArrayList<>();
    private final AutoTopicCreation creation = new AutoTopicCreation(
            specs,
            new Elsewhere(),
            request -> {
                forwarded.add(request.build());
                return response;
            },
            new BrokerShortage(specs.config(), metadata, this::liveBrokers, Duration.ZERO),
            new TopicRoom(() -> TopicRoom.MIN_PARTITIONS, () -> shortages));

    @Test
    void aNewTopicWaitsWhileTheBrokerIsShortOfResources() throws Exception {
        shortages.add(SAMPLE.of("the heap is nearly full"));
        CompletableFuture<Map<String, Errors>> refused = creation.create(List.of("orders"));
        assertThat(forwarded).isEmpty();
        assertThat(verdicts(refused)).containsExactly(Map.entry("orders", Errors.LEADER_NOT_AVAILABLE));

        shortages.clear();
        var _ = creation.create(List.of("orders"));
        assertThat(forwarded).hasSize(1);
    }

    @Test
    void aShortageHoldsBackNeitherInternalTopicsNorASmallCluster() {
        shortages.add(SAMPLE.of("the heap is nearly full"));
        var _ = creation.create(List.of("__transaction_state"));

        assertThat(forwarded).hasSize(1);
        assertThat(new TopicRoom(() -> 10, () -> shortages).admits("orders")).isTrue();
    }

    @Test
    void aNewTopicHasNoLeaderYet() throws Exception {
        CompletableFuture<Map<String, Errors>> first = creation.create(List.of("orders"));
        answer(Errors.NONE);

        assertThat(verdicts(first)).containsExactly(Map.entry("orders", Errors.LEADER_NOT_AVAILABLE));
    }

    @Test
    void aTopicWhoseCreationIsInProgressIsNotRequestedAgain() throws Exception {
        var _ = creation.create(List.of("orders"));

        assertThat(verdicts(creation.create(List.of("orders"))))
                .containsExactly(Map.entry("orders", Errors.LEADER_NOT_AVAILABLE));
        assertThat(forwarded).hasSize(1);
    }

    @Test
    void aFailedCreationReturnsTheControllersError() throws Exception {
        CompletableFuture<Map<String, Errors>> first = creation.create(List.of("orders", "a b"));
        answer(Errors.INVALID_REPLICATION_FACTOR);

        assertThat(verdicts(first))
                .containsEntry("orders", Errors.INVALID_REPLICATION_FACTOR)
                .containsEntry("a b", Errors.INVALID_TOPIC_EXCEPTION);
    }

    @Test
    void anUnreachableControllerIsARetriableError() throws Exception {
        CompletableFuture<Map<String, Errors>> first = creation.create(List.of("orders"));
        response.completeExceptionally(new DisconnectException("no controller"));

        assertThat(verdicts(first)).containsExactly(Map.entry("orders", Errors.LEADER_NOT_AVAILABLE));
    }

    @Test
    void theTransactionTopicGetsTheSettingsItsCoordinatorsNeed() {
        CreatableTopic topic = specs.of("__transaction_state");

        assertThat(topic.numPartitions()).isEqualTo(50);
        assertThat(topic.replicationFactor()).isEqualTo((short) 3);
        assertThat(topic.configs().stream())
                .extracting(CreatableTopicConfig::name, CreatableTopicConfig::value)
                .containsExactlyInAnyOrder(
                        tuple("cleanup.policy", "compact"),
                        tuple("compression.type", "uncompressed"),
                        tuple("min.insync.replicas", "2"),
                        tuple("segment.bytes", "104857600"),
                        tuple("unclean.leader.election.enable", "false"));
    }

    @ParameterizedTest
    @CsvSource({"0, 3, 2", "1, 1, 1", "2, 2, 1", "3, 3, 2", "5, 3, 2"})
    void fittedInternalTopicsGetAReplicaOnEachLiveBrokerUpToThree(int brokers, short replicas, String minIsr) {
        AutoCreatedTopics fitted = specs(Map.of(FITS, "true"), brokers);
        CreatableTopic transactions = fitted.of("__transaction_state");

        assertThat(fitted.of("__consumer_offsets").replicationFactor()).isEqualTo(replicas);
        assertThat(transactions.replicationFactor()).isEqualTo(replicas);
        assertThat(transactions.configs().find("min.insync.replicas").value()).isEqualTo(minIsr);
        assertThat(fitted.of("orders").replicationFactor()).isOne();
    }

    @Test
    void aReplicationFactorThatIsSetIsNotFittedToTheBrokers() {
        announceBrokers(1);
        AutoCreatedTopics set = specs(Map.of(FITS, "true", "offsets.topic.replication.factor", "2"), 1);
        AutoCreatedTopics unset = specs(Map.of(FITS, "true"), 1);

        assertThat(set.of("__consumer_offsets").replicationFactor()).isEqualTo((short) 2);
        assertThat(new BrokerShortage(set.config(), metadata, this::liveBrokers, Duration.ZERO).warnings())
                .hasSize(1);
        assertThat(new BrokerShortage(unset.config(), metadata, this::liveBrokers, Duration.ZERO).warnings())
                .isEmpty();
    }

    private static AutoCreatedTopics specs(Map<String, String> more, int liveBrokers) {
        BrokerConfig config = BrokerConfig.fromMap(Map.of("broker.id", "1", "zookeeper.connect", "127.0.0.1:1"));
        return new AutoCreatedTopics(config.with(more), new Properties(), () -> liveBrokers);
    }

    @Test
    void aShortageOfBrokersIsLoggedOnceWithItsKey() throws Exception {
        announceBrokers(1);
        answer(Errors.INVALID_REPLICATION_FACTOR);
        try (CapturedLog log = new CapturedLog("io.regent.broker.api.topic", Level.WARN)) {
            for (int i = 0; i < 3; i++) {
                assertThat(verdicts(creation.create(List.of("orders"))))
                        .containsValue(Errors.INVALID_REPLICATION_FACTOR);
            }
            assertThat(log.lines()).singleElement().asString().contains("orders", "default.replication.factor");
        }
    }

    @Test
    void eachInternalTopicNamesItsOwnKeys() {
        announceBrokers(1);
        BrokerShortage shortage = new BrokerShortage(specs.config(), metadata, this::liveBrokers, Duration.ZERO);
        try (CapturedLog log = new CapturedLog("io.regent.broker.api.topic", Level.WARN)) {
            shortage.refused("__consumer_offsets", "");
            shortage.refused("__transaction_state", "");
            assertThat(log.lines())
                    .satisfiesExactly(
                            groups -> assertThat(groups)
                                    .contains("offsets.topic.replication.factor is 3 and only 1 broker is live"),
                            transactions -> assertThat(transactions)
                                    .contains(
                                            "transaction.state.log.replication.factor is 3",
                                            "transaction.state.log.min.isr"));
        }
    }

    @Test
    void aRefusedInternalTopicIsAProblemUntilClientsGiveUpOrBrokersArrive() {
        announceBrokers(1);
        BrokerShortage shortage = new BrokerShortage(specs.config(), metadata, this::liveBrokers, Duration.ZERO);
        shortage.refused("orders", "");
        shortage.refused("__transaction_state", "");

        assertThat(sentences(shortage.problems(System.nanoTime())))
                .singleElement()
                .asString()
                .contains("__transaction_state");
        assertThat(shortage.problems(System.nanoTime() + BrokerShortage.PROBLEM_LASTS.toNanos()))
                .isEmpty();
        announceBrokers(3);
        assertThat(sentences(shortage.problems(System.nanoTime()))).isEmpty();
        assertThat(shortage.warnings()).isEmpty();
    }

    @Test
    void aShortageIsNotLoggedWhileBrokersStart() {
        BrokerShortage shortage =
                new BrokerShortage(specs.config(), metadata, this::liveBrokers, Duration.ofMinutes(10));
        try (CapturedLog log = new CapturedLog("io.regent.broker.api.topic", Level.WARN)) {
            for (int brokers = 1; brokers < 3; brokers++) {
                announceBrokers(brokers);
                shortage.refused("__consumer_offsets", "");
            }
            announceBrokers(3);
            assertThat(log.lines()).isEmpty();
        }
    }

    private int liveBrokers() {
        return metadata.current().aliveBrokers().size();
    }

    private void announceBrokers(int count) {
        List<UpdateMetadataBroker> brokers = IntStream.range(0, count)
                .mapToObj(id -> new UpdateMetadataBroker().setId(id))
                .toList();
        var _ = metadata.update(
                new UpdateMetadataRequest.Builder((short) 8, 0, 1, 1, List.of(), brokers, Map.of()).build());
    }

    private void answer(Errors error) {
        CreatableTopicResultCollection results = new CreatableTopicResultCollection();
        results.add(new CreatableTopicResult().setName("orders").setErrorCode(error.code()));
        response.complete(new CreateTopicsResponse(new CreateTopicsResponseData().setTopics(results)));
    }

    private static Map<String, Errors> verdicts(CompletableFuture<Map<String, Errors>> created) throws Exception {
        return created.get(10, TimeUnit.SECONDS);
    }

    private static final class Elsewhere implements LocalController {
        @Override
        public boolean isActive() {
            return false;
        }

        @Override
        public OptionalInt controllerId() {
            return OptionalInt.of(2);
        }

        @Override
        public boolean mayHaveJustDied(int broker) {
            return false;
        }

        @Override
        public CompletableFuture<ControllerResponse> request(Event.Request request) {
            throw new AssertionError("not the active controller");
        }
    }

    @Test
    void aFailureToExplainAShortageIsLogged() {
        AbstractConfig withoutKeys = new AbstractConfig(new ConfigDef(), Map.of(), false);
        try (CapturedLog log = new CapturedLog("io.regent.broker.api.topic", Level.ERROR)) {
            new BrokerShortage(withoutKeys, metadata, this::liveBrokers, Duration.ZERO)
                    .refused("orders", "too few brokers");

            assertThat(log.lines()).singleElement().asString().contains("orders", "too few brokers", "Exception");
        }
    }
}
