package io.regent.broker.security;

import static io.regent.broker.SaslCluster.soon;
import static io.regent.broker.security.acl.Acls.allow;
import static io.regent.broker.security.acl.Acls.resource;
import static io.regent.broker.security.acl.Acls.topic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import com.google.common.collect.Maps;
import io.regent.broker.BrokerServer;
import io.regent.broker.CapturedLog;
import io.regent.broker.SaslCluster;
import io.regent.broker.StartupException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("thorough")
class AuthorizerStartTest {
    private static final Map<String, String> PLUGIN =
            Map.of("authorizer.class.name", Plugin.class.getName(), "plugin.level", "1");

    private SaslCluster cluster;

    /** Allows admin everything. It is ready when the test says so. */
    public static final class Plugin implements Authorizer, Reconfigurable {
        private static final Queue<String> CALLS = new ConcurrentLinkedQueue<>();
        private static volatile CompletableFuture<Void> ready;
        private static volatile Runnable beforeDecision;

        @Override
        public void configure(Map<String, ?> config) {
            CALLS.add("configure " + config.get("plugin.level"));
        }

        @Override
        public Map<Endpoint, CompletableFuture<Void>> start(AuthorizerServerInfo server) {
            CALLS.add("start " + server.brokerId() + " "
                    + server.interBrokerEndpoint().securityProtocol());
            return Maps.toMap(server.endpoints(), endpoint -> ready);
        }

        @Override
        public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
            beforeDecision.run();
            return Collections.nCopies(
                    actions.size(),
                    context.principal().getName().equals("admin")
                            ? AuthorizationResult.ALLOWED
                            : AuthorizationResult.DENIED);
        }

        @Override
        public List<CompletableFuture<AclCreateResult>> createAcls(
                AuthorizableRequestContext context, List<AclBinding> acls) {
            return Collections.nCopies(
                    acls.size(),
                    CompletableFuture.supplyAsync(
                            () -> new AclCreateResult(new PolicyViolationException("read only"))));
        }

        @Override
        public List<CompletableFuture<AclDeleteResult>> deleteAcls(
                AuthorizableRequestContext context, List<AclBindingFilter> filters) {
            return Collections.nCopies(
                    filters.size(), CompletableFuture.completedFuture(new AclDeleteResult(List.of())));
        }

        @Override
        public Iterable<AclBinding> acls(AclBindingFilter filter) {
            return List.of();
        }

        @Override
        public Set<String> reconfigurableConfigs() {
            return Set.of("plugin.level");
        }

        @Override
        public void validateReconfiguration(Map<String, ?> config) {}

        @Override
        public void reconfigure(Map<String, ?> config) {
            CALLS.add("reconfigure " + config.get("plugin.level"));
        }

        @Override
        public void close() {
            CALLS.add("close");
        }
    }

    @BeforeEach
    void open(@TempDir Path dir) throws Exception {
        cluster = new SaslCluster(dir);
        Plugin.CALLS.clear();
        Plugin.beforeDecision = () -> {};
        Plugin.ready = new CompletableFuture<>();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aPluginIsReadyBeforeTheRegistrationAndThenDecidesFollowsAndIsClosed() throws Exception {
        CompletableFuture<BrokerServer> starting = CompletableFuture.supplyAsync(() -> cluster.start(1, PLUGIN));
        soon().until(() -> Plugin.CALLS.size() == 2);
        assertThat(cluster.zooKeeper("").getChildren().forPath("/brokers/ids")).isEmpty();
        assertThat(starting).isNotDone();
        Plugin.ready.complete(null);
        BrokerServer broker = starting.get();

        Admin admin = cluster.admin(broker);
        assertThatThrownBy(() -> cluster.newUser(broker, "alice")
                        .describeAcls(AclBindingFilter.ANY)
                        .values()
                        .get())
                .hasCauseInstanceOf(ClusterAuthorizationException.class);
        assertThatThrownBy(() -> admin.createAcls(List.of(allow("bob", AclOperation.READ, topic("t"))))
                        .all()
                        .get())
                .hasRootCauseMessage("read only");
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.BROKER, "1"),
                        List.of(new AlterConfigOp(new ConfigEntry("plugin.level", "2"), AlterConfigOp.OpType.SET))))
                .all()
                .get();
        soon().until(() -> Plugin.CALLS.size() == 3);
        broker.shutdown();

        assertThat(Plugin.CALLS).containsExactly("configure 1", "start 1 SASL_PLAINTEXT", "reconfigure 2", "close");
    }

    @Test
    void aPluginThatFailsStopsTheStartAndIsClosed() {
        Plugin.ready.completeExceptionally(new IllegalStateException("no policy server"));

        assertThatThrownBy(() -> cluster.start(1, PLUGIN))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll("authorizer.class.name", "no policy server");
        assertThat(Plugin.CALLS).last().isEqualTo("close");
    }

    @Test
    void aPluginThatLacksAClassForItsFirstDecisionStopsTheStart() {
        Plugin.ready.complete(null);
        Plugin.beforeDecision = () -> {
            throw new IllegalStateException(new NoClassDefFoundError("com/example/Library"));
        };

        assertThatThrownBy(() -> cluster.start(1, PLUGIN))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll(Plugin.class.getName(), "com/example/Library");
        assertThat(Plugin.CALLS).last().isEqualTo("close");
    }

    @Test
    void aBrokerStartsWhileThePolicyServerIsDownAndServesWhenItIsBack() throws Exception {
        Plugin.ready.complete(null);
        Plugin.beforeDecision = () -> {
            throw new IllegalStateException("no policy server");
        };

        try (CapturedLog errors = new CapturedLog("io.regent.broker", Level.ERROR)) {
            BrokerServer broker = cluster.start(1, PLUGIN);
            assertThat(errors.lines())
                    .anySatisfy(line ->
                            assertThat(line).contains(Plugin.class.getName(), "trial question", "no policy server"));
            // The controller's first requests must meet the failure too.
            await().during(Duration.ofSeconds(1))
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> errors.lines().stream().anyMatch(line -> line.contains("has failed in authorize")));

            Plugin.beforeDecision = () -> {};
            soon().until(() -> broker.liveBrokerIds().contains(1));
            cluster.admin(broker)
                    .createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
        }
    }

    @Test
    void aPluginThatThrowsFailsTheRequestAndNotTheLogin() {
        Plugin.ready.complete(null);
        BrokerServer broker = cluster.start(1, PLUGIN);
        soon().until(() -> broker.liveBrokerIds().contains(1));
        Plugin.beforeDecision = () -> {
            throw new IllegalStateException("no policy server");
        };

        assertThatThrownBy(() -> cluster.admin(broker)
                        .describeAcls(AclBindingFilter.ANY)
                        .values()
                        .get())
                .hasCauseInstanceOf(UnknownServerException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "a.B, no such class",
        "java.lang.String, does not implement Authorizer",
        "kafka.security.auth.SimpleAclAuthorizer, kafka.security.authorizer.AclAuthorizer",
        "org.apache.kafka.metadata.authorizer.StandardAuthorizer, kafka.security.authorizer.AclAuthorizer"
    })
    void aClassThatCannotAuthorizeIsRefused(String name, String reason) {
        assertThatThrownBy(() -> cluster.start(1, Map.of("authorizer.class.name", name)))
                .hasMessageContainingAll("authorizer.class.name=" + name, reason);
    }

    @Test
    void aclsInAZooKeeperOfTheirOwnAreLoadedAtTheStartUnlessOneIsUnreadable() throws Exception {
        Map<String, String> own = Map.of("authorizer.zookeeper.url", cluster.zooKeeperConnect() + "/acls");
        AclBinding acl = allow("bob", AclOperation.READ, topic("orders"));
        BrokerServer first = cluster.start(1, own);
        cluster.admin(first).createAcls(List.of(acl)).all().get();
        first.shutdown();
        CuratorFramework acls = cluster.zooKeeper("/acls");
        acls.create().forPath("/kafka-acl/Group/broken", Utils.utf8("garbage"));

        assertThatThrownBy(() -> cluster.start(1, own))
                .isInstanceOf(StartupException.class)
                .hasMessageContaining("/kafka-acl/Group/broken");

        acls.delete().forPath("/kafka-acl/Group/broken");
        assertThat(cluster.admin(cluster.start(1, own))
                        .describeAcls(AclBindingFilter.ANY)
                        .values()
                        .get())
                .containsExactly(acl);
        assertThat(cluster.zooKeeper("").checkExists().forPath("/kafka-acl")).isNull();
    }

    @Test
    void aControllerOnlyNodeAuthorizes() throws Exception {
        BrokerServer broker = cluster.start(1, Map.of("regent.node.roles", "broker"));
        cluster.start(2, Map.of("regent.node.roles", "controller"));
        soon().until(() -> broker.liveBrokerIds().contains(1));
        Admin alice = cluster.newUser(broker, "alice");
        List<NewTopic> orders = List.of(new NewTopic("orders", 1, (short) 1));
        soon().untilAsserted(() -> assertThatThrownBy(
                        () -> alice.createTopics(orders).all().get())
                .hasCauseInstanceOf(TopicAuthorizationException.class));

        cluster.admin(broker)
                .createAcls(
                        List.of(allow("alice", AclOperation.CREATE, resource(ResourceType.CLUSTER, "kafka-cluster"))))
                .all()
                .get();

        soon().ignoreExceptions()
                .untilAsserted(() -> alice.createTopics(orders).all().get());
    }
}
