package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.google.common.base.Stopwatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.plain.PlainAuthenticateCallback;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A plug-in that throws is named in an error, which is not repeated for each request, and the broker outlasts it. */
@Tag("thorough")
class FailingPluginsTest {
    private static final String HANDLER = "sasl.server.callback.handler.class";

    private static volatile boolean failing;

    /** Every kind of plug-in in one. */
    public static final class Faulty extends FakeAuthorizer
            implements KafkaPrincipalBuilder,
                    AuthenticateCallbackHandler,
                    CreateTopicPolicy,
                    AlterConfigPolicy,
                    ClientQuotaCallback,
                    MetricsReporter {
        @Override
        public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
            run();
            return Collections.nCopies(actions.size(), AuthorizationResult.ALLOWED);
        }

        @Override
        public KafkaPrincipal build(AuthenticationContext context) {
            run();
            return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, "admin");
        }

        @Override
        public void configure(Map<String, ?> values, String mechanism, List<AppConfigurationEntry> entries) {}

        @Override
        public void handle(Callback[] callbacks) {
            run();
            ((PlainAuthenticateCallback) callbacks[1]).authenticated(true);
        }

        @Override
        public void validate(CreateTopicPolicy.RequestMetadata topic) {
            run();
        }

        @Override
        public void validate(AlterConfigPolicy.RequestMetadata change) {
            run();
        }

        @Override
        public Map<String, String> quotaMetricTags(ClientQuotaType type, KafkaPrincipal user, String clientId) {
            if (type == ClientQuotaType.REQUEST) {
                run();
            }
            return Map.of();
        }

        @Override
        public Double quotaLimit(ClientQuotaType type, Map<String, String> tags) {
            return null;
        }

        @Override
        public void updateQuota(
                ClientQuotaType type, org.apache.kafka.server.quota.ClientQuotaEntity entity, double value) {}

        @Override
        public void removeQuota(ClientQuotaType type, org.apache.kafka.server.quota.ClientQuotaEntity entity) {}

        @Override
        public boolean quotaResetRequired(ClientQuotaType type) {
            return false;
        }

        @Override
        public boolean updateClusterMetadata(Cluster cluster) {
            run();
            return false;
        }

        @Override
        public void init(List<KafkaMetric> metrics) {}

        @Override
        public void metricChange(KafkaMetric metric) {
            run();
        }

        @Override
        public void metricRemoval(KafkaMetric metric) {}
    }

    private static void run() {
        if (failing) {
            throw new NoClassDefFoundError("com/example/\nLibrary");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "authorizer.class.name, false",
        "principal.builder.class, false",
        HANDLER + ", false",
        "create.topic.policy.class.name, false",
        "alter.config.policy.class.name, false",
        "client.quota.callback.class, true",
        "metric.reporters, true"
    })
    void theFailureIsLoggedWithThePluginsNameAtABoundedRate(String key, boolean isServed, @TempDir Path dir)
            throws Exception {
        failing = false;
        String name = Faulty.class.getName();
        try (SaslCluster cluster = new SaslCluster(dir)) {
            BrokerServer broker = cluster.start(
                    1, Map.of(key.equals(HANDLER) ? "listener.name.sasl_plaintext.plain." + key : key, name));
            // With a quota, each new client adds metrics.
            cluster.admin(broker)
                    .alterClientQuotas(List.of(new ClientQuotaAlteration(
                            new ClientQuotaEntity(Collections.singletonMap(ClientQuotaEntity.CLIENT_ID, null)),
                            List.of(new ClientQuotaAlteration.Op("request_percentage", 1000.0)))))
                    .all()
                    .get();

            try (CapturedLog errors = new CapturedLog("ROOT", Level.ERROR)) {
                Stopwatch watch = Stopwatch.createStarted();
                failing = true;
                for (int i = 0; i < 3; i++) {
                    assertThat(serves(cluster.admin(broker), isServed ? 60_000 : 300))
                            .isEqualTo(isServed);
                }
                SaslCluster.soon().until(() -> {
                    var _ = serves(cluster.admin(broker), 300);
                    return errors.lines().stream().anyMatch(line -> line.contains(key));
                });
                failing = false;

                assertThat(errors.lines())
                        .filteredOn(line -> line.contains(name))
                        .hasSizeBetween(1, 1 + (int) watch.elapsed().toSeconds() / 10)
                        .allSatisfy(line -> assertThat(line)
                                .contains(key + "=" + name, "NoClassDefFoundError")
                                .doesNotContain("\nLibrary"));
            }
            assertThat(serves(cluster.admin(broker), 60_000)).isTrue();
        }
    }

    private static boolean serves(Admin admin, int timeoutMs) throws InterruptedException {
        try {
            admin.createTopics(
                            List.of(new NewTopic("orders", 1, (short) 1)), new CreateTopicsOptions().validateOnly(true))
                    .all()
                    .get(timeoutMs, TimeUnit.MILLISECONDS);
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, "1"),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("min.insync.replicas", "1"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get(timeoutMs, TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } finally {
            admin.close(Duration.ZERO);
        }
    }
}
