package io.regent.broker.security;

import static io.regent.broker.SaslCluster.soon;
import static io.regent.broker.security.acl.Acls.allow;
import static io.regent.broker.security.acl.Acls.deny;
import static io.regent.broker.security.acl.Acls.resource;
import static io.regent.broker.security.acl.Acls.topic;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import com.google.common.collect.Sets;
import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.broker.CapturedLog;
import io.regent.broker.SaslCluster;
import io.regent.broker.api.report.ClientsTag;
import io.regent.broker.client.BlockingSender;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.broker.network.usage.ClientReport;
import io.regent.broker.network.usage.ClientUsage.TopicUse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.CreateMode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The built-in authorizer of one broker, which allows everyone where no ACL is found. Each test has its own resources.
 */
@Tag("thorough")
class AclRequestsTest {
    private static final ResourcePattern CLUSTER = resource(ResourceType.CLUSTER, "kafka-cluster");

    private static SaslCluster cluster;
    private static CuratorFramework zooKeeper;
    private static BrokerServer broker;
    private static Admin admin;
    private static Admin alice;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new SaslCluster(dir);
        broker = cluster.start(1, Map.of("allow.everyone.if.no.acl.found", "true"));
        zooKeeper = cluster.zooKeeper("");
        admin = cluster.admin(broker);
        alice = cluster.newUser(broker, "alice");
        create(allow("alice", DESCRIBE, CLUSTER));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void create(AclBinding... acls) throws Exception {
        admin.createAcls(List.of(acls)).all().get();
    }

    private static AclBindingFilter filter(String topic, PatternType pattern) {
        return new AclBindingFilter(
                new ResourcePatternFilter(ResourceType.TOPIC, topic, pattern), AccessControlEntryFilter.ANY);
    }

    private static boolean aliceMayDescribe(String topic) throws Exception {
        try {
            alice.describeTopics(List.of(topic)).allTopicNames().get();
            return true;
        } catch (ExecutionException e) {
            assertThat(e.getCause())
                    .isInstanceOfAny(TopicAuthorizationException.class, UnknownTopicOrPartitionException.class);
            return e.getCause() instanceof UnknownTopicOrPartitionException;
        }
    }

    /** As kafka-acls.sh with --authorizer-properties, or a broker of Kafka's. */
    private static void writeAsKafka(String topic, String json) throws Exception {
        zooKeeper.create().orSetData().forPath("/kafka-acl/Topic/" + topic, Utils.utf8(json));
        zooKeeper
                .create()
                .withMode(CreateMode.PERSISTENT_SEQUENTIAL)
                .forPath("/kafka-acl-changes/acl_changes_", Utils.utf8("TOPIC:" + topic));
    }

    @Test
    void aChangeIsInForceWithItsResponseAndADenialIsLoggedOnce() throws Exception {
        AclBinding denial = deny("alice", DESCRIBE, topic("pay..."));
        try (CapturedLog log = new CapturedLog("kafka.authorizer.logger", Level.INFO)) {
            create(denial);
            assertThat(aliceMayDescribe("payments")).isFalse();
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("User:alice is Denied", "Topic:LITERAL:payments");
        }

        assertThat(admin.deleteAcls(List.of(denial.toFilter())).all().get()).containsExactly(denial);
        assertThat(aliceMayDescribe("payments")).isTrue();
    }

    private static ClientReport clientsAs(String user) throws Exception {
        Map<String, Object> login = SaslCluster.asUser(broker, user);
        BrokerConfig config = BrokerConfig.fromMap(Map.of(
                "zookeeper.connect", cluster.zooKeeperConnect(),
                "listeners", "SASL_PLAINTEXT://127.0.0.1:0",
                "security.inter.broker.protocol", "SASL_PLAINTEXT",
                "sasl.enabled.mechanisms", "SCRAM-SHA-256",
                "sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-256",
                "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config", (String) login.get("sasl.jaas.config")));
        Node node = new Node(1, "127.0.0.1", Utils.getPort((String) login.get("bootstrap.servers")));
        ApiVersionsRequest request = ClientsTag.request();
        var builder = new ApiVersionsRequest.Builder(request.data(), request.version(), request.version());
        try (OutgoingSecurity security = OutgoingSecurity.of(config);
                var sender = new BlockingSender("test", security, 60_000, Time.SYSTEM)) {
            return ClientsTag.in(((ApiVersionsResponse) sender.send(node, builder, BlockingSender.Interruption.NONE)
                            .responseBody())
                    .data());
        }
    }

    @Test
    void clientsAreListedOnlyWithARightOnTheClusterAndOnlyWithDescribableTopics() throws Exception {
        cluster.newUser(broker, "clerk");
        List<String> topics = List.of("menu", "wages");
        admin.createTopics(topics.stream()
                        .map(name -> new NewTopic(name, 1, (short) 1))
                        .toList())
                .all()
                .get();
        Map<String, Object> login = new HashMap<>(SaslCluster.asUser(broker, "clerk"));
        login.putAll(Map.of("client.id", "office", "acks", "1", "auto.offset.reset", "earliest"));
        try (var producer = new KafkaProducer<>(login, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(login, new StringDeserializer(), new StringDeserializer())) {
            for (String topic : topics) {
                producer.send(new ProducerRecord<>(topic, "value")).get();
                consumer.assign(List.of(new TopicPartition(topic, 0)));
                soon().until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            }
        }
        create(deny("alice", DESCRIBE, topic("wages")));

        try (CapturedLog log = new CapturedLog("kafka.authorizer.logger", Level.INFO)) {
            assertThat(((ClientReport.Listing) clientsAs("alice")).clients())
                    .noneMatch(client -> client.identity().clientId().matches("1|broker-.*|regent-.*"))
                    .filteredOn(client -> client.identity().clientId().equals("office"))
                    .singleElement()
                    .satisfies(office -> {
                        assertThat(office.identity().user()).isEqualTo("User:clerk");
                        assertThat(office.identity().software()).isEqualTo("apache-kafka-java");
                        assertThat(office.acks()).containsExactly(1);
                        assertThat(office.written()).extracting(TopicUse::topic).containsExactly("menu");
                        assertThat(office.read()).extracting(TopicUse::topic).containsExactly("menu");
                        assertThat(office.outdated()).isEmpty();
                    });
            assertThat(log.lines()).noneMatch(line -> line.contains("User:alice"));
        }
        assertThat(clientsAs("clerk")).isEqualTo(ClientReport.Missing.DENIED);
    }

    @Test
    void writesKafkasZnodes() throws Exception {
        create(allow("bob", AclOperation.DESCRIBE_CONFIGS, resource(ResourceType.TRANSACTIONAL_ID, "tx")));

        assertThat(Utils.utf8(zooKeeper.getData().forPath("/kafka-acl/TransactionalId/tx")))
                .isEqualTo("""
                        {"acls":[{"principal":"User:bob","permissionType":"Allow","host":"*","operation":"DescribeConfigs"}],"version":1}""");
        String last = Collections.max(zooKeeper.getChildren().forPath("/kafka-acl-changes"));
        assertThat(Utils.utf8(zooKeeper.getData().forPath("/kafka-acl-changes/" + last)))
                .isEqualTo("TRANSACTIONAL_ID:tx");
    }

    @Test
    void followsWhatKafkaWrites() throws Exception {
        writeAsKafka("theirs", """
                {"version":1,"acls":[{"principal":"User:alice","permissionType":"Deny","operation":"All","host":"127.0.0.1"}]}""");

        soon().until(() -> !aliceMayDescribe("theirs"));
    }

    @Test
    void anUnreadableZnodeKeepsItsLastAclsOrElseClosesItsResource() throws Exception {
        create(allow("alice", READ, topic("known")));
        writeAsKafka("known", "garbage");
        writeAsKafka("unknown", "garbage");

        soon().until(() -> !aliceMayDescribe("unknown"));
        assertThat(aliceMayDescribe("known")).isTrue();
        assertThatThrownBy(() -> admin.deleteAcls(List.of(filter("known", PatternType.LITERAL)))
                        .all()
                        .get())
                .hasCauseInstanceOf(UnknownServerException.class);

        zooKeeper.delete().forPath("/kafka-acl/Topic/unknown");
        soon().until(() -> aliceMayDescribe("unknown"));
    }

    @Test
    void filtersMatchByPatternTypeAndTheFirstFilterReportsAnAcl() throws Exception {
        AclBinding literal = allow("bob", READ, topic("logs"));
        AclBinding sameAsPrefix = allow("bob", READ, topic("logs..."));
        AclBinding shorter = allow("bob", READ, topic("lo..."));
        create(literal, literal, sameAsPrefix, shorter);

        assertThat(admin.describeAcls(filter("logs", PatternType.LITERAL))
                        .values()
                        .get())
                .containsExactly(literal);
        assertThat(admin.describeAcls(filter("logs", PatternType.ANY)).values().get())
                .containsExactlyInAnyOrder(literal, sameAsPrefix);
        AclBindingFilter any = filter("logs", PatternType.ANY);
        AclBindingFilter match = filter("logs", PatternType.MATCH);
        AclBindingFilter impossible = filter("..", PatternType.LITERAL);
        var results = admin.deleteAcls(List.of(any, match, impossible)).values();

        assertThat(results.get(any).get().values())
                .extracting(each -> each.binding())
                .containsExactlyInAnyOrder(literal, sameAsPrefix);
        assertThat(results.get(match).get().values())
                .extracting(each -> each.binding())
                .containsExactly(shorter);
        assertThat(results.get(impossible).get().values()).isEmpty();
        assertThat(admin.describeAcls(match).values().get()).isEmpty();
    }

    @Test
    void eachInvalidAclFailsOnItsOwn() throws Exception {
        AclBinding valid = allow("bob", READ, topic("valid"));
        Map<AclBinding, Class<? extends Exception>> invalid = Map.of(
                allow("bob", DESCRIBE, resource(ResourceType.CLUSTER, "mine")),
                InvalidRequestException.class,
                allow("bob", READ, topic("")),
                InvalidRequestException.class,
                allow("bob", READ, topic("a/b")),
                InvalidRequestException.class,
                allow("bob", READ, topic("..")),
                UnknownServerException.class,
                new AclBinding(topic("untyped"), new AccessControlEntry("bob", "*", READ, AclPermissionType.ALLOW)),
                UnknownServerException.class);

        var results =
                admin.createAcls(Sets.union(invalid.keySet(), Set.of(valid))).values();

        invalid.forEach(
                (acl, error) -> assertThatThrownBy(results.get(acl)::get).hasCauseInstanceOf(error));
        results.get(valid).get();
        assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
                .contains(valid)
                .doesNotContainAnyElementsOf(invalid.keySet());
    }

    @Test
    void describeOnTheClusterAllowsToListAclsButNotToChangeThem() throws Exception {
        assertThatThrownBy(() -> alice.createAcls(List.of(allow("alice", AclOperation.ALL, CLUSTER)))
                        .all()
                        .get())
                .hasCauseInstanceOf(ClusterAuthorizationException.class);
        assertThatThrownBy(() ->
                        alice.deleteAcls(List.of(AclBindingFilter.ANY)).all().get())
                .hasCauseInstanceOf(ClusterAuthorizationException.class);

        assertThat(alice.describeAcls(new AclBindingFilter(CLUSTER.toFilter(), AccessControlEntryFilter.ANY))
                        .values()
                        .get())
                .containsExactly(allow("alice", DESCRIBE, CLUSTER));
    }
}
