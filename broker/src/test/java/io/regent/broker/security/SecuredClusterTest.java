package io.regent.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.broker.RegentConfigs;
import io.regent.broker.TestCluster;
import io.regent.broker.client.BlockingSender;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.controller.detect.SocketPeerWatch;
import io.regent.controller.link.transport.Obstacles;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.zk.client.Curators;
import io.regent.zk.client.ZkSecurity;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramCredentialUtils;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Three nodes whose inter-broker listener is secured. Clients use another listener. Node 1 is the first controller. */
@Tag("thorough")
class SecuredClusterTest {
    private static final Duration SOON = Duration.ofSeconds(40);
    private static final ScramMechanism SCRAM = ScramMechanism.SCRAM_SHA_512;
    private static final String JAAS = "listener.name.internal.scram-sha-512.sasl.jaas.config";
    private static final String PASSWORD = "brokers-password";
    private static final String REAUTHENTICATIONS = "successful-reauthentication-total";
    private static final String TOPIC = "orders";
    private static final List<Class<?>> LOGGERS = List.of(Obstacles.class, SocketPeerWatch.class);

    private final List<String> logged = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            logged.add(event.getFormattedMessage());
        }
    };
    private final List<BrokerServer> nodes = new ArrayList<>();
    private TestCluster cluster;

    @BeforeEach
    void storeTheBrokersUser(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(dir);
        String[] serverAndChroot = cluster.zooKeeperConnect().split("/", 2);
        String credential = ScramCredentialUtils.credentialToString(
                new ScramFormatter(SCRAM).generateCredential(PASSWORD, SCRAM.minIterations()));
        try (CuratorFramework curator = Curators.connect(serverAndChroot[0], 30_000, 30_000, ZkSecurity.NONE)) {
            curator.create()
                    .creatingParentsIfNeeded()
                    .forPath(
                            "/" + serverAndChroot[1] + ConfigZnode.path(ConfigZnode.EntityType.USERS, "broker"),
                            ConfigZnode.encode(Map.of(SCRAM.mechanismName(), credential)));
        }
        appender.start();
        for (Class<?> type : LOGGERS) {
            logger(type).setLevel(Level.INFO);
            logger(type).addAppender(appender);
        }
    }

    @AfterEach
    void stop() {
        for (Class<?> type : LOGGERS) {
            logger(type).detachAppender(appender);
            logger(type).setLevel(null);
        }
        cluster.close();
    }

    private static Logger logger(Class<?> type) {
        return (Logger) LoggerFactory.getLogger(type);
    }

    private static String jaas(String password) {
        return ScramLoginModule.class.getName() + " required username=\"broker\" password=\"" + password + "\";";
    }

    private static Map<String, String> keys(SecurityProtocol protocol, Map<String, String> overrides) {
        Map<String, String> keys = TestCertificates.prefixed("listener.name.internal.", TestCertificates.broker());
        keys.put("listeners", "PLAINTEXT://127.0.0.1:0,INTERNAL://127.0.0.1:0");
        keys.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,INTERNAL:" + protocol.name);
        keys.put("inter.broker.listener.name", "INTERNAL");
        keys.put("listener.name.internal.ssl.client.auth", "required");
        keys.put("sasl.enabled.mechanisms", SCRAM.mechanismName());
        keys.put("sasl.mechanism.inter.broker.protocol", SCRAM.mechanismName());
        keys.put(JAAS, jaas(PASSWORD));
        keys.put("transaction.state.log.num.partitions", "1");
        keys.put("controlled.shutdown.enable", "false");
        keys.putAll(overrides);
        return keys;
    }

    private void start(SecurityProtocol protocol, Map<String, String> overrides) {
        BrokerServer node = cluster.start(nodes.size() + 1, keys(protocol, overrides));
        nodes.add(node);
        await().atMost(SOON).until(() -> node.controllerId().isPresent());
    }

    private void startThree(SecurityProtocol protocol, Map<String, String> overrides) throws Exception {
        for (int i = 0; i < 3; i++) {
            start(protocol, overrides);
        }
        await().atMost(SOON)
                .until(() ->
                        nodes.stream().allMatch(node -> node.liveBrokerIds().size() == 3));
        createTopic(Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1), 2, List.of(3, 1, 2)));
    }

    private void createTopic(Map<Integer, List<Integer>> replicas) throws Exception {
        try (Admin admin = TestCluster.admin(nodes.get(1))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, replicas).configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
        }
    }

    private KafkaProducer<String, String> producer(Map<String, Object> overrides) {
        Map<String, Object> keys = new HashMap<>(overrides);
        keys.put("bootstrap.servers", TestCluster.address(nodes.get(1)));
        return new KafkaProducer<>(keys, new StringSerializer(), new StringSerializer());
    }

    /** With acks=all, so that it returns only if followers fetch. */
    private static void writeToEachPartition(KafkaProducer<String, String> producer) throws Exception {
        for (int partition = 0; partition < producer.partitionsFor(TOPIC).size(); partition++) {
            producer.send(new ProducerRecord<>(TOPIC, partition, "key", "value"))
                    .get();
        }
    }

    private void write() throws Exception {
        try (KafkaProducer<String, String> producer = producer(Map.of())) {
            writeToEachPartition(producer);
        }
    }

    /** Needs producer ids from the controller, and verification and markers between brokers. */
    private void commitATransaction() throws Exception {
        try (KafkaProducer<String, String> producer = producer(Map.of("transactional.id", "transfer"));
                Admin admin = TestCluster.admin(nodes.get(1))) {
            producer.initTransactions();
            producer.beginTransaction();
            writeToEachPartition(producer);
            producer.commitTransaction();
            await().atMost(SOON)
                    .until(() -> admin.describeTransactions(List.of("transfer"))
                                    .description("transfer")
                                    .get()
                                    .state()
                            == TransactionState.COMPLETE_COMMIT);
        }
    }

    private List<String> logged(String part) {
        return logged.stream().filter(line -> line.contains(part)).toList();
    }

    @ParameterizedTest
    @EnumSource(names = {"SSL", "SASL_SSL"})
    void replicatesCommitsAndFailsOverWhenTheControllerIsKilled(SecurityProtocol protocol) throws Exception {
        startThree(protocol, Map.of());
        commitATransaction();

        nodes.getFirst().kill();

        await().atMost(SOON).until(() -> nodes.get(1).liveBrokerIds().equals(Set.of(2, 3)));
        assertThat(logged("Broker 1 is suspected: its connections closed")).isNotEmpty();
        write();
        commitATransaction();
    }

    @Test
    void aBrokerThatHangsIsFoundSilent() throws Exception {
        startThree(SecurityProtocol.SASL_SSL, Map.of("zookeeper.session.timeout.ms", "40000"));
        write();

        nodes.getLast().hang();
        try {
            await().atMost(SOON).until(() -> nodes.getFirst().liveBrokerIds().equals(Set.of(1, 2)));
            assertThat(logged("Broker 3 has not responded to heartbeats")).isNotEmpty();
        } finally {
            nodes.getLast().resume();
        }
        await().atMost(SOON).until(() -> nodes.getFirst().liveBrokerIds().size() == 3);
    }

    /** The broker would close the connection for a request after the session's end. */
    @Test
    void aSenderRenewsItsLogin() throws Exception {
        start(SecurityProtocol.SASL_SSL, Map.of("connections.max.reauth.ms", "3000"));
        Node broker = new Node(
                1,
                "127.0.0.1",
                nodes.getFirst().listeners().stream()
                        .filter(listener -> listener.startsWith("INTERNAL"))
                        .mapToInt(listener -> URI.create(listener).getPort())
                        .findFirst()
                        .orElseThrow());
        BrokerConfig config = BrokerConfig.fromMap(
                keys(SecurityProtocol.SASL_SSL, Map.of("zookeeper.connect", cluster.zooKeeperConnect())));
        try (OutgoingSecurity security = OutgoingSecurity.of(config);
                BlockingSender sender = new BlockingSender("test", security, 30_000, Time.SYSTEM)) {
            await().pollInSameThread()
                    .during(Duration.ofSeconds(4))
                    .atMost(SOON)
                    .until(() -> sender.send(
                                    broker, MetadataRequest.Builder.allTopics(), BlockingSender.Interruption.NONE)
                            .hasResponse());
        }
    }

    /** One node, so that only the controller's connections can have re-authenticated. */
    @Test
    void theControllerRenewsItsLoginsBeforeItsSessionsEnd() throws Exception {
        start(SecurityProtocol.SASL_SSL, Map.of("connections.max.reauth.ms", "5000"));
        MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
        ObjectName ofListener = new ObjectName("kafka.server:type=socket-server-metrics,listener=INTERNAL,*");
        await().atMost(SOON).until(() -> {
            double total = 0;
            for (ObjectName name : beans.queryNames(ofListener, null)) {
                if (Arrays.stream(beans.getMBeanInfo(name).getAttributes())
                        .anyMatch(each -> each.getName().equals(REAUTHENTICATIONS))) {
                    total += ((Number) beans.getAttribute(name, REAUTHENTICATIONS)).doubleValue();
                }
            }
            return total > 0;
        });

        try (Admin admin = TestCluster.admin(nodes.getFirst())) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
            await().atMost(SOON).until(() -> admin.listTopics().names().get().contains(TOPIC));
        }
    }

    @Test
    void aNodeWithAWrongPasswordSaysSoOnceAndReportsNobody() {
        start(SecurityProtocol.SASL_SSL, Map.of());
        start(SecurityProtocol.SASL_SSL, Map.of());
        start(SecurityProtocol.SASL_SSL, Map.of(JAAS, jaas("not-the-password")));
        await().atMost(SOON).until(() -> logged("Cannot send requests").size() == 3);

        // Longer than a peer that has never responded has until it is silent.
        await().during(Duration.ofSeconds(11)).atMost(SOON).until(() -> logged.size() == 3);
        assertThat(logged).allMatch(line -> line.contains("invalid credentials") && !line.contains("not-the-password"));
        assertThat(nodes.getFirst().liveBrokerIds()).containsExactlyInAnyOrder(1, 2, 3);
        assertThat(nodes.getFirst().controllerId()).isEqualTo(OptionalInt.of(1));
    }

    @Test
    void aControllerOnlyNodeControlsSecuredBrokersAndIsReplaced() throws Exception {
        start(SecurityProtocol.SASL_SSL, Map.of());
        start(SecurityProtocol.SASL_SSL, Map.of());
        start(
                SecurityProtocol.SASL_SSL,
                Map.of(
                        RegentConfigs.NODE_ROLES_CONFIG,
                        RegentConfigs.ROLE_CONTROLLER,
                        RegentConfigs.CONTROLLER_PREFERRED_CONFIG,
                        "true"));
        await().atMost(SOON).until(() -> nodes.get(1).controllerId().equals(OptionalInt.of(3)));
        createTopic(Map.of(0, List.of(1, 2)));
        write();

        nodes.getLast().kill();

        await().atMost(SOON).until(() -> nodes.get(1).controllerId().orElse(3) != 3);
        assertThat(logged("Broker 3 is suspected: its connections closed")).isNotEmpty();
        write();
    }
}
