package io.regent.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.testing.TestPorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.curator.test.TestingServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real broker with logins and ACLs, whose own principal gets the rights to show lag one after the other. */
@Tag("thorough")
class SecuredGroupsTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir
    private Path directory;

    private final String address = "127.0.0.1:" + TestPorts.next();
    private final String page = "127.0.0.1:" + TestPorts.next();

    private final Map<String, Object> asAdmin = Map.of(
            "bootstrap.servers",
            address,
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "PLAIN",
            "sasl.jaas.config",
            LOGIN + "username=admin password=a;");

    @AutoClose
    private final HttpClient client = HttpClient.newHttpClient();

    private BrokerServer start(String zooKeeper) {
        return BrokerServer.start(BrokerConfig.fromMap(Map.ofEntries(
                Map.entry("broker.id", "1"),
                Map.entry("listeners", "SASL_PLAINTEXT://" + address),
                Map.entry("inter.broker.listener.name", "SASL_PLAINTEXT"),
                Map.entry("sasl.enabled.mechanisms", "PLAIN"),
                Map.entry("sasl.mechanism.inter.broker.protocol", "PLAIN"),
                Map.entry(
                        "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                        LOGIN + "username=broker password=b user_broker=b user_admin=a;"),
                Map.entry("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer"),
                Map.entry("allow.everyone.if.no.acl.found", "true"),
                Map.entry("super.users", "User:admin"),
                Map.entry("log.dirs", directory.toString()),
                Map.entry("log.cleaner.dedupe.buffer.size", "2097152"),
                Map.entry("offsets.topic.num.partitions", "1"),
                Map.entry("offsets.topic.replication.factor", "1"),
                Map.entry("zookeeper.connect", zooKeeper),
                Map.entry("regent.admin.listener", page))));
    }

    private JsonNode json(String path) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://" + page + path)).build();
        return new ObjectMapper()
                .readTree(client.send(request, HttpResponse.BodyHandlers.ofString())
                        .body());
    }

    private static AclBinding allow(String user, AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    @Test
    void missingRightsAreNamedAndTheLagAppearsWhenTheyAreGranted() throws Exception {
        try (TestingServer zooKeeper = new TestingServer(TestPorts.next(), true)) {
            BrokerServer broker = start(zooKeeper.getConnectString());
            try (Admin admin = Admin.create(asAdmin)) {
                createLag(admin);
                admin.createAcls(List.of(
                                allow(
                                        "broker",
                                        AclOperation.CLUSTER_ACTION,
                                        ResourceType.CLUSTER,
                                        Resource.CLUSTER_NAME),
                                allow("broker", AclOperation.DESCRIBE, ResourceType.GROUP, "billing"),
                                allow("other", AclOperation.READ, ResourceType.TOPIC, ORDERS.topic())))
                        .all()
                        .get();

                Awaitility.await().atMost(SOON).untilAsserted(() -> {
                    JsonNode groups = json("/cluster/groups");
                    assertThat(groups.get("problems").toString())
                            .contains("DESCRIBE on the cluster", "DESCRIBE on the topic orders");
                    assertThat(ServedCluster.columns(groups.get("rows"), "id", "lag"))
                            .containsExactly("billing null");
                    assertThat(json("/cluster/disks").get("problems").toString())
                            .contains("DESCRIBE on the cluster");
                });

                admin.createAcls(List.of(
                                allow("broker", AclOperation.DESCRIBE, ResourceType.CLUSTER, Resource.CLUSTER_NAME),
                                allow("broker", AclOperation.DESCRIBE, ResourceType.TOPIC, ORDERS.topic())))
                        .all()
                        .get();

                Awaitility.await().atMost(SOON).untilAsserted(() -> {
                    assertThat(ServedCluster.fields(json("/cluster/groups"), "problems", "lag"))
                            .isEqualTo("[] 2");
                    assertThat(json("/cluster/topics").at("/rows/0/bytes").asLong())
                            .isEqualTo(Files.size(directory.resolve(ORDERS + "/00000000000000000000.log")));
                });
            } finally {
                broker.shutdown();
            }
        }
    }

    private void createLag(Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic(ORDERS.topic(), 1, (short) 1)))
                .all()
                .get();
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(asAdmin, new StringSerializer(), new StringSerializer())) {
            for (String value : List.of("a", "b", "c")) {
                producer.send(new ProducerRecord<>(ORDERS.topic(), value)).get();
            }
        }
        admin.alterConsumerGroupOffsets("billing", Map.of(ORDERS, new OffsetAndMetadata(1)))
                .all()
                .get();
    }
}
