package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.regent.broker.assembly.ListenerChanges;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code control.plane.listener.name}, on a listener whose security differs from the inter-broker listener's. */
@Tag("thorough")
class ControlPlaneTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String KEY = "control.plane.listener.name";
    private static final String MECHANISMS = "listener.name.control.sasl.enabled.mechanisms";

    private static Map<String, String> keys(String... overrides) {
        Map<String, String> keys = new HashMap<>(
                Map.of(
                        KEY,
                        "control",
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0,CONTROL://127.0.0.1:0",
                        "listener.security.protocol.map",
                        "PLAINTEXT:PLAINTEXT,CONTROL:SASL_PLAINTEXT",
                        MECHANISMS,
                        "PLAIN",
                        "sasl.mechanism.inter.broker.protocol",
                        "PLAIN",
                        "listener.name.control.plain.sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"node\" password=\"secret\" user_node=\"secret\";"));
        for (int i = 0; i < overrides.length; i += 2) {
            keys.put(overrides[i], overrides[i + 1]);
        }
        return keys;
    }

    private static BrokerConfig config(String... overrides) {
        Map<String, String> keys = keys(overrides);
        keys.put("zookeeper.connect", "127.0.0.1:1");
        return BrokerConfig.fromMap(keys);
    }

    @Test
    void requestsFromAndToTheControllerUseTheControlPlaneAndFollowersDoNot(@TempDir Path dir) throws Exception {
        try (TestCluster cluster = new TestCluster(dir)) {
            Map<String, String> broker =
                    keys("regent.node.roles", "broker", "authorizer.class.name", Recorder.class.getName());
            BrokerServer first = cluster.start(1, broker);
            BrokerServer second = cluster.start(2, broker);
            cluster.start(
                    9, keys("regent.node.roles", "controller", "authorizer.class.name", Recorder.class.getName()));
            await().atMost(TIMEOUT).until(() -> second.liveBrokerIds().containsAll(List.of(1, 2, 9)));

            try (Admin admin = TestCluster.admin(second);
                    var producer = new KafkaProducer<>(
                            Map.of("bootstrap.servers", TestCluster.address(second)),
                            new StringSerializer(),
                            new StringSerializer())) {
                admin.createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(1, 2)))
                                .configs(Map.of("min.insync.replicas", "2"))))
                        .all()
                        .get(60, TimeUnit.SECONDS);
                producer.send(new ProducerRecord<>("orders", "replicated")).get(60, TimeUnit.SECONDS);

                first.shutdown();
                await().atMost(TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> partition(admin).isr().size() == 1);
                BrokerServer again = cluster.start(1, broker);
                await().atMost(TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> partition(admin).isr().size() == 2);
                again.shutdown();
                second.shutdown();
            }
        }
        assertThat(Recorder.SEEN)
                .contains(
                        "LEADER_AND_ISR CONTROL",
                        "UPDATE_METADATA CONTROL",
                        "ALTER_PARTITION CONTROL",
                        "ALLOCATE_PRODUCER_IDS CONTROL",
                        "FETCH PLAINTEXT",
                        "CONTROLLED_SHUTDOWN PLAINTEXT")
                .doesNotContain("LEADER_AND_ISR PLAINTEXT", "ALTER_PARTITION PLAINTEXT", "CONTROLLED_SHUTDOWN CONTROL");
    }

    private static TopicPartitionInfo partition(Admin admin) throws Exception {
        return admin.describeTopics(List.of("orders"))
                .allTopicNames()
                .get(10, TimeUnit.SECONDS)
                .get("orders")
                .partitions()
                .getFirst();
    }

    @Test
    void theListenerMustBeAdvertisedAndDifferFromTheInterBrokerListener() {
        assertThatThrownBy(() -> config(KEY, "OTHER"))
                .hasMessageContaining(KEY + ": OTHER is not an advertised listener");
        assertThatThrownBy(() -> config("advertised.listeners", "PLAINTEXT://h:1"))
                .hasMessageContaining(KEY + ": CONTROL is not an advertised listener");
        assertThatThrownBy(() -> config(KEY, "plaintext"))
                .hasMessageContaining(KEY + ": PLAINTEXT is the inter-broker listener");
    }

    @Test
    void theListenerMustAcceptTheNodesOwnMechanism() {
        assertThatThrownBy(() -> config(MECHANISMS, "SCRAM-SHA-256"))
                .hasMessageContaining("among the mechanisms of the control plane listener");
    }

    @Test
    void theListenerCannotMoveAtRunTime() {
        ListenerChanges changes =
                new ListenerChanges(config(), config("listeners", "PLAINTEXT://127.0.0.1:0,CONTROL://127.0.0.1:1"));
        assertThatThrownBy(changes::check).hasMessageContaining("the control plane listener CONTROL cannot move");
    }

    /** Allows everything, and records which request came on which listener. */
    public static final class Recorder implements Authorizer {
        static final Set<String> SEEN = ConcurrentHashMap.newKeySet();

        @Override
        public List<AuthorizationResult> authorize(AuthorizableRequestContext request, List<Action> actions) {
            SEEN.add(ApiKeys.forId(request.requestType()) + " " + request.listenerName());
            return Collections.nCopies(actions.size(), AuthorizationResult.ALLOWED);
        }

        @Override
        public Map<Endpoint, CompletableFuture<Void>> start(AuthorizerServerInfo server) {
            return server.endpoints().stream()
                    .collect(Collectors.toMap(each -> each, each -> CompletableFuture.completedFuture(null)));
        }

        @Override
        public List<CompletableFuture<AclCreateResult>> createAcls(
                AuthorizableRequestContext request, List<AclBinding> acls) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<CompletableFuture<AclDeleteResult>> deleteAcls(
                AuthorizableRequestContext request, List<AclBindingFilter> filters) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Iterable<AclBinding> acls(AclBindingFilter filter) {
            return List.of();
        }

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public void close() {}
    }
}
