package io.regent.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.Settings;
import io.regent.it.host.ColdJvms;
import io.regent.local.cluster.NodeName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import javax.management.InstanceNotFoundException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A cluster of Apache Kafka 3.9.2 and one of Regent get the same requests, and differ only as
 * {@code conformance/differences.txt} says. The tests run in order, as the MBeans show what the scripts have done.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("thorough")
@ColdJvms
class ConformanceIT {
    private static final List<String> SCRIPTS =
            List.of("cluster", "unsecured", "produce", "fetch", "topics", "configs", "groups", "transactions");
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final String FLUSHES = "kafka.log:type=LogFlushStats,name=LogFlushRateAndTimeMs Count";

    /** One coordinator of each kind, short pauses, and nothing that happens by itself on a slow machine. */
    static final Map<String, String> SETTINGS = Settings.merged(
            Map.of(
                    "offsets.topic.num.partitions", "1",
                    "transaction.state.log.num.partitions", "1",
                    "replica.fetch.backoff.ms", "20",
                    "log.cleaner.dedupe.buffer.size", "2097152",
                    "log.retention.ms", "-1",
                    "offsets.commit.timeout.ms", "60000",
                    "replica.lag.time.max.ms", "120000",
                    "zookeeper.session.timeout.ms", "40000"),
            Map.of("regent.failure.silence.timeout.ms", "0", "regent.features.auto.enable", "false"));

    @AutoClose
    private static Side kafka;

    @AutoClose
    private static Side regent;

    private static KnownDifferences known;

    /** Three brokers, of which the first is the controller. */
    private record Side(ItCluster nodes, ScriptClient client) implements AutoCloseable {
        static Side start(MixedLauncher launcher) throws Exception {
            MixedCluster cluster = MixedCluster.startWithController(1, BROKERS.size(), launcher, SETTINGS);
            Map<Integer, Integer> ports = BROKERS.stream().collect(Collectors.toMap(id -> id, cluster::portOf));
            return new Side(
                    cluster.nodes(),
                    new ScriptClient(ports, cluster.nodes().local().files().directory(), ItCluster.TIMEOUT));
        }

        Beans beans(int broker) throws Exception {
            return new Beans(nodes.local().pidOf(NodeName.broker(broker)));
        }

        @Override
        public void close() throws IOException {
            nodes.close();
            client.close();
        }
    }

    @BeforeAll
    static void startClusters() throws Exception {
        known = KnownDifferences.read("differences");
        try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
            Future<?> started =
                    beside.submit(() -> kafka = Side.start(new MixedLauncher().kafka("kafka-3.9", 1, 2, 3)));
            regent = Side.start(new MixedLauncher());
            started.get();
        }
    }

    @Test
    @Order(1)
    void newClustersAnswerTheSame() throws Exception {
        assertSameAnswers("start");
    }

    @ParameterizedTest
    @FieldSource("SCRIPTS")
    @Order(2)
    void answersAreTheSame(String script) throws Exception {
        assertSameAnswers(script);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Order(3)
    void beansShowTheSame(int broker) throws Exception {
        try (Beans ofKafka = kafka.beans(broker);
                Beans ofRegent = regent.beans(broker)) {
            Awaitility.await()
                    .pollInSameThread()
                    .atMost(ItCluster.TIMEOUT)
                    .ignoreException(InstanceNotFoundException.class)
                    .untilAsserted(() -> {
                        Map<String, String> expected = ofKafka.read();
                        assertThat(expected)
                                .containsEntry(
                                        "kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec Count", "counts");
                        Map<String, String> shown = ofRegent.read();
                        // One topic has flush.messages, so the count does not depend on flushes in the background.
                        assertThat(shown).containsEntry(FLUSHES, "counts");
                        assertKnown(Difference.between("MBeans", "@" + broker, expected, shown));
                    });
        }
    }

    @Test
    @Order(4)
    void kafkasToolsPrintTheSame(@TempDir Path plans) throws Exception {
        assertThat(new ToolScript(regent.nodes(), plans, "3,2").run().lines())
                .containsExactlyElementsOf(new ToolScript(kafka.nodes(), plans, "2,3")
                        .run()
                        .lines()
                        .toList());
    }

    @Test
    @Order(5)
    void answersAreTheSameWhileABrokerIsDown() throws Exception {
        kafka.nodes().shutDown(3);
        regent.nodes().shutDown(3);
        assertSameAnswers("broker-down");
    }

    @Test
    @Order(6)
    void allKeysAreDescribedAndChangedTheSame() throws Exception {
        assertSameAnswers("keys");
    }

    @Test
    @Order(7)
    void everyListedDifferenceWasSeen() {
        assertThat(known.unneeded()).isEmpty();
    }

    @Test
    void regentRefusesAResourceThatIsNamedTwice() {
        assertThat(regent.client().run(new Script("regent-only")))
                .isNotEmpty()
                .allSatisfy(
                        answer -> assertThat(answer).containsEntry("responses[2 plain].errorCode", "INVALID_REQUEST"));
    }

    @Test
    void theScriptsSendEveryVersionOfEveryRequestButTheControllers() {
        List<Script> scripts = SCRIPTS.stream().map(Script::new).toList();
        Set<ApiKeys> ofController = Set.of(ApiKeys.LEADER_AND_ISR, ApiKeys.STOP_REPLICA, ApiKeys.UPDATE_METADATA);

        assertThat(ApiKeys.zkBrokerApis())
                .filteredOn(api -> !ofController.contains(api))
                .allSatisfy(api -> assertThat(api.allVersions())
                        .allMatch(version -> scripts.stream().anyMatch(script -> script.sends(api, version))));
    }

    private static void assertSameAnswers(String name) throws Exception {
        Script script = new Script(name);
        try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
            var ofKafka = beside.submit(() -> kafka.client().run(script));
            var ofRegent = regent.client().run(script);
            assertKnown(Difference.between(script, ofKafka.get(), ofRegent));
        }
    }

    private static void assertKnown(List<Difference> found) {
        List<Difference> unknown = known.unexplained(found);
        assertThat(unknown).withFailMessage(() -> Difference.report(unknown)).isEmpty();
    }
}
