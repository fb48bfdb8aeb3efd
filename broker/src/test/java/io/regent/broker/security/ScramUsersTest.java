package io.regent.broker.security;

import static io.regent.broker.SaslCluster.asUser;
import static io.regent.broker.SaslCluster.canLogIn;
import static io.regent.broker.SaslCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.regent.broker.BrokerServer;
import io.regent.broker.CapturedLog;
import io.regent.broker.SaslCluster;
import io.regent.metadata.znode.ConfigZnode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Sanitizer;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.CreateMode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class ScramUsersTest {
    /** Its znode's name needs sanitizing. */
    private static final String USER = "CN=a b,O=x/y*+";

    private SaslCluster cluster;

    @BeforeEach
    void open(@TempDir Path dir) throws Exception {
        cluster = new SaslCluster(dir);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aUserLogsInDirectlyAfterAStartAndNotAfterBeingDeleted() throws Exception {
        BrokerServer first = cluster.start(1, Map.of());
        cluster.newUser(first, USER);
        first.shutdown();

        BrokerServer broker = cluster.start(1, Map.of());
        assertThat(canLogIn(asUser(broker, USER))).isTrue();

        cluster.admin(broker)
                .alterUserScramCredentials(List.of(new UserScramCredentialDeletion(
                        USER, org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_256)))
                .all()
                .get();
        soon().until(() -> !canLogIn(asUser(broker, USER)));
    }

    @Test
    void aQuotaThrottlesItsUserOnly() throws Exception {
        BrokerServer broker = cluster.start(1, Map.of("allow.everyone.if.no.acl.found", "true"));
        cluster.newUser(broker, USER);
        cluster.newUser(broker, "other");
        setQuota(cluster.admin(broker));

        soon().until(() -> throttleMs(asUser(broker, USER)) > 0);
        assertThat(throttleMs(asUser(broker, "other"))).isZero();
    }

    private static void setQuota(Admin admin) throws Exception {
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, USER)),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 10_000.0)))))
                .all()
                .get();
    }

    private static double throttleMs(Map<String, Object> login) throws Exception {
        try (var producer = new KafkaProducer<>(login, new ByteArraySerializer(), new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>("orders", new byte[200_000])).get();
            return producer.metrics().values().stream()
                    .filter(metric -> metric.metricName().name().equals("produce-throttle-time-max"))
                    .mapToDouble(metric -> (Double) metric.metricValue())
                    .sum();
        }
    }

    @Test
    void noResponseAndNoLogShowsACredentialEvenIfItIsDamaged() throws Exception {
        try (CapturedLog log = new CapturedLog("io.regent", Level.TRACE)) {
            BrokerServer broker =
                    cluster.start(1, Map.of("authorizer.zookeeper.ssl.truststore.password", "store-secret"));
            cluster.newUser(broker, USER);
            Admin admin = cluster.admin(broker);
            setQuota(admin);
            CuratorFramework zooKeeper = cluster.zooKeeper("");
            String path = "/config/users/" + Sanitizer.sanitize(USER);
            String credential =
                    ConfigZnode.decode(path, zooKeeper.getData().forPath(path)).get("SCRAM-SHA-256");
            var quotas = admin.describeClientQuotas(ClientQuotaFilter.all())
                    .entities()
                    .get();
            assertThat(quotas.values()).containsExactly(Map.of("producer_byte_rate", 10_000.0));
            List<String> shown = new ArrayList<>();
            admin.describeConfigs(List.of(new ConfigResource(ConfigResource.Type.BROKER, "1")))
                    .all()
                    .get()
                    .values()
                    .forEach(config -> config.entries().forEach(entry -> shown.add(entry.value())));

            replace(zooKeeper, path, Utils.utf8("{\"version\":1,\"config\":{\"SCRAM-SHA-256\":unquotedSecret}}"));
            soon().until(() -> log.lines().stream().anyMatch(line -> line.contains(path + " is unreadable")));
            replace(zooKeeper, path, ConfigZnode.encode(Map.of("SCRAM-SHA-256", credential + ",damaged")));
            soon().until(() -> !canLogIn(asUser(broker, USER)));

            shown.addAll(log.lines());
            assertThat(String.join("\n", shown))
                    .contains("Cannot parse the SCRAM-SHA-256 credential")
                    .doesNotContain(
                            credential.split(",", -1)[1],
                            "unquotedSecret",
                            "store-secret",
                            SaslCluster.password(USER),
                            SaslCluster.TOKEN_SECRET);
        }
    }

    private static void replace(CuratorFramework zooKeeper, String path, byte[] data) throws Exception {
        zooKeeper.setData().forPath(path, data);
        zooKeeper
                .create()
                .withMode(CreateMode.PERSISTENT_SEQUENTIAL)
                .forPath(
                        "/config/changes/config_change_",
                        Utils.utf8("{\"version\":2,\"entity_path\":\"" + path.substring("/config/".length()) + "\"}"));
    }
}
