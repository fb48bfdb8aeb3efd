package io.regent.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.testkit.RegentCluster;
import io.regent.testkit.RegentExtension;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.UnacceptableCredentialException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Quotas set, described and felt, over a real ZooKeeper. */
@Tag("thorough")
class ClientQuotaRequestsTest {
    @RegisterExtension
    static final RegentExtension REGENT =
            new RegentExtension(RegentCluster.builder().brokers(1));

    @AutoClose
    private static Admin admin;

    @BeforeAll
    static void createTopic(RegentCluster cluster) throws Exception {
        admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
        admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1))).all().get(20, TimeUnit.SECONDS);
    }

    @Test
    void quotasAreSetDescribedAndRemoved() throws Exception {
        ClientQuotaEntity app = new ClientQuotaEntity(Map.of("user", "al ice", "client-id", "app"));
        alter(app, "producer_byte_rate", 1024.0);
        alter(app, "request_percentage", 12.5);
        alter(new ClientQuotaEntity(Map.of("ip", "127.0.0.9")), "connection_creation_rate", 5.0);

        assertThat(all())
                .containsEntry(app, Map.of("producer_byte_rate", 1024.0, "request_percentage", 12.5))
                .containsKey(new ClientQuotaEntity(Map.of("ip", "127.0.0.9")));

        alter(app, "producer_byte_rate", null);
        alter(app, "request_percentage", null);
        assertThat(all()).doesNotContainKey(app);
    }

    @Test
    void eachFilterFindsItsEntities() throws Exception {
        ClientQuotaEntity user = new ClientQuotaEntity(Map.of("user", "a/b"));
        ClientQuotaEntity client = new ClientQuotaEntity(Map.of("client-id", "c d"));
        ClientQuotaEntity both = new ClientQuotaEntity(Map.of("user", "a/b", "client-id", "c d"));
        ClientQuotaEntity anyUser = new ClientQuotaEntity(Collections.singletonMap("user", null));
        ClientQuotaEntity address = new ClientQuotaEntity(Map.of("ip", "127.0.0.8"));
        for (ClientQuotaEntity entity : List.of(user, client, both, anyUser)) {
            alter(entity, "consumer_byte_rate", 1e9);
        }
        alter(address, "connection_creation_rate", 5.0);
        var ofUser = ClientQuotaFilterComponent.ofEntity("user", "a/b");
        var ofClient = ClientQuotaFilterComponent.ofEntity("client-id", "c d");

        assertThat(found(true, ofUser)).containsExactly(user);
        assertThat(found(true, ofClient)).containsExactly(client);
        assertThat(found(true, ofUser, ofClient)).containsExactly(both);
        assertThat(found(false, ofUser)).containsExactlyInAnyOrder(user, both);
        assertThat(found(false, ofClient)).containsExactlyInAnyOrder(client, both);
        assertThat(found(true, ClientQuotaFilterComponent.ofDefaultEntity("user")))
                .containsExactly(anyUser);
        assertThat(found(true, ClientQuotaFilterComponent.ofEntityType("user"), ofClient))
                .containsExactly(both);
        assertThat(found(true, ClientQuotaFilterComponent.ofEntity("ip", "127.0.0.8")))
                .containsExactly(address);
        for (String unknown : List.of("unknown", "", "..", "<default>")) {
            assertThat(found(true, ClientQuotaFilterComponent.ofEntity("user", unknown)))
                    .isEmpty();
        }
        alter(anyUser, "consumer_byte_rate", null);
    }

    private static Set<ClientQuotaEntity> found(boolean strict, ClientQuotaFilterComponent... components)
            throws Exception {
        ClientQuotaFilter filter = strict
                ? ClientQuotaFilter.containsOnly(List.of(components))
                : ClientQuotaFilter.contains(List.of(components));
        return admin.describeClientQuotas(filter).entities().get().keySet();
    }

    @Test
    void eachNamedUserGetsItsOwnCredentialsOrError() throws Exception {
        ScramCredentialInfo info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        scram(new UserScramCredentialUpsertion("CN=carol/ops", info, "secret"));

        var described = admin.describeUserScramCredentials(List.of("..", "CN=carol/ops", ""));

        assertThat(described.description("CN=carol/ops").get().credentialInfos())
                .containsExactly(info);
        for (String unknown : List.of("..", "")) {
            assertThatThrownBy(() -> described.description(unknown).get())
                    .hasCauseInstanceOf(ResourceNotFoundException.class);
        }
    }

    @Test
    void invalidQuotasAreNamedInTheError() {
        ClientQuotaEntity app = new ClientQuotaEntity(Map.of("client-id", "bad"));
        refused(app, "no_such_quota", 1.0, "no_such_quota");
        refused(app, "producer_byte_rate", 1.5, "producer_byte_rate must be a LONG value");
        refused(new ClientQuotaEntity(Map.of("ip", "no such host")), "connection_creation_rate", 1.0, "no such host");
    }

    @Test
    void credentialsAreKeptBesideQuotas() throws Exception {
        ScramCredentialInfo info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
        scram(new UserScramCredentialUpsertion("bob", info, "secret"));
        alter(new ClientQuotaEntity(Map.of("user", "bob")), "producer_byte_rate", 1_000_000.0);

        assertThat(admin.describeUserScramCredentials()
                        .all()
                        .get(10, TimeUnit.SECONDS)
                        .get("bob")
                        .credentialInfos())
                .containsExactly(info);
        scram(new UserScramCredentialDeletion("bob", ScramMechanism.SCRAM_SHA_512));
        assertThat(admin.describeUserScramCredentials().all().get(10, TimeUnit.SECONDS))
                .doesNotContainKey("bob");
        assertThat(all()).containsKey(new ClientQuotaEntity(Map.of("user", "bob")));
    }

    @Test
    void invalidCredentialsAreRejected() {
        assertThatThrownBy(() -> scram(new UserScramCredentialDeletion("nobody", ScramMechanism.SCRAM_SHA_256)))
                .hasCauseInstanceOf(ResourceNotFoundException.class);
        assertThatThrownBy(() -> scram(new UserScramCredentialUpsertion(
                        "bob", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 1), "secret")))
                .hasCauseInstanceOf(UnacceptableCredentialException.class);
        assertThatThrownBy(() -> admin.describeUserScramCredentials(List.of("nobody"))
                        .description("nobody")
                        .get(10, TimeUnit.SECONDS))
                .hasCauseInstanceOf(ResourceNotFoundException.class);
    }

    private static void scram(UserScramCredentialAlteration alteration) throws Exception {
        admin.alterUserScramCredentials(List.of(alteration)).all().get(10, TimeUnit.SECONDS);
    }

    @Test
    void aProducerIsThrottledByItsQuota(RegentCluster cluster) throws Exception {
        alter(new ClientQuotaEntity(Map.of("client-id", "slow")), "producer_byte_rate", 10_000.0);
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrapServers(), "client.id", "slow");
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            Awaitility.await("the producer is throttled")
                    .atMost(20, TimeUnit.SECONDS)
                    .until(() -> {
                        producer.send(new ProducerRecord<>("orders", new byte[20_000]))
                                .get(15, TimeUnit.SECONDS);
                        return producer.metrics().values().stream()
                                .filter(metric -> metric.metricName().name().equals("produce-throttle-time-max"))
                                .anyMatch(metric -> (double) metric.metricValue() > 0);
                    });
        }
    }

    private static void alter(ClientQuotaEntity entity, String key, Double value) throws Exception {
        admin.alterClientQuotas(
                        List.of(new ClientQuotaAlteration(entity, List.of(new ClientQuotaAlteration.Op(key, value)))))
                .all()
                .get(10, TimeUnit.SECONDS);
    }

    private static void refused(ClientQuotaEntity entity, String key, double value, String why) {
        assertThatThrownBy(() -> alter(entity, key, value))
                .hasCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining(why);
    }

    private static Map<ClientQuotaEntity, Map<String, Double>> all() throws Exception {
        return admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get(10, TimeUnit.SECONDS);
    }
}
