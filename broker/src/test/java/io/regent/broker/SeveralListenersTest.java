package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.network.TestClient;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.management.ObjectName;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers that clients reach by one listener, and the controller and other brokers by another. */
@Tag("thorough")
class SeveralListenersTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Map<String, String> CONFIG = Map.of(
            "listeners", "CLIENT://127.0.0.1:0,INTERNAL://127.0.0.1:0",
            "listener.security.protocol.map", "CLIENT:PLAINTEXT,INTERNAL:PLAINTEXT",
            "inter.broker.listener.name", "INTERNAL");

    @TempDir
    private Path dir;

    @Test
    void eachListenerNamesItsOwnAddressesAndTheControllerReachesAllBrokers() throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            List<BrokerServer> brokers = List.of(cluster.start(1, CONFIG), cluster.start(2, CONFIG));
            for (String listener : List.of("CLIENT", "INTERNAL")) {
                Set<String> addresses = brokers.stream()
                        .map(broker -> address(broker, listener))
                        .collect(Collectors.toSet());
                try (Admin admin = admin(brokers.get(0), listener)) {
                    await(listener)
                            .atMost(PATIENCE)
                            .untilAsserted(() -> assertThat(admin.describeCluster().nodes().get().stream()
                                            .map(node -> node.host() + ":" + node.port())
                                            .collect(Collectors.toSet()))
                                    .isEqualTo(addresses));
                }
            }
            try (Admin admin = admin(brokers.get(0), "CLIENT")) {
                admin.createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(2, 1)))))
                        .all()
                        .get(20, TimeUnit.SECONDS);
                brokers.get(1).shutdown();
                await().atMost(PATIENCE)
                        .ignoreExceptions()
                        .until(() -> admin.describeTopics(List.of("orders"))
                                        .allTopicNames()
                                        .get()
                                        .get("orders")
                                        .partitions()
                                        .get(0)
                                        .leader()
                                        .id()
                                == 1);
            }
        }
    }

    private static Admin admin(BrokerServer broker, String listener) {
        return Admin.create(Map.of("bootstrap.servers", address(broker, listener)));
    }

    private static String address(BrokerServer broker, String listener) {
        String prefix = listener + "://";
        return broker.listeners().stream()
                .filter(each -> each.startsWith(prefix))
                .map(each -> each.substring(prefix.length()))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void theLimitOfOneListenerIsRaisedWhileTheBrokerRuns(@TempDir Path logs) throws Exception {
        String key = "listener.name.outer.max.connections";
        try (TestCluster alone = new TestCluster(logs)) {
            BrokerServer broker = alone.start(
                    1,
                    Map.of(
                            "listeners",
                            "PLAINTEXT://127.0.0.1:0,OUTER://127.0.0.1:0",
                            "listener.security.protocol.map",
                            "PLAINTEXT:PLAINTEXT,OUTER:PLAINTEXT",
                            key,
                            "1"));
            int port = Utils.getPort(broker.listeners().get(1));
            try (Admin admin = TestCluster.admin(broker);
                    TestClient first = new TestClient(port);
                    TestClient second = new TestClient(port)) {
                first.call(new ApiVersionsRequest.Builder().build(), 1);
                await().untilAsserted(() -> assertThat(ManagementFactory.getPlatformMBeanServer()
                                .getAttribute(
                                        new ObjectName(
                                                "kafka.server:type=socket-server-metrics,listener=OUTER,networkProcessor=0"),
                                        "connection-count"))
                        .isEqualTo(1.0));

                admin.incrementalAlterConfigs(Map.of(
                                new ConfigResource(ConfigResource.Type.BROKER, "1"),
                                List.of(new AlterConfigOp(new ConfigEntry(key, "2"), AlterConfigOp.OpType.SET))))
                        .all()
                        .get();

                assertThat(second.call(new ApiVersionsRequest.Builder().build(), 1))
                        .isNotNull();
            }
        }
    }
}
