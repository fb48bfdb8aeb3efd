package io.regent.it.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.HostsFile;
import io.regent.it.fixtures.ItCluster;
import io.regent.local.cluster.NodeName;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.testing.SilentAddress;
import io.regent.testing.TcpProxy;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Brokers that know each other and their ZooKeeper by names, which fail or change, under the load of a producer with
 * acks=all.
 */
@Tag("thorough")
class ChangingNamesIT {

    private static final Map<String, String> SETTINGS = Map.of(
            "zookeeper.session.timeout.ms", "40000",
            "regent.failure.silence.timeout.ms", "4000",
            "auto.leader.rebalance.enable", "false");

    /** Generous, but below the times of the JDK's cache, of a request and of a session. */
    private static final Duration SOON = Duration.ofSeconds(20);

    /** How long a name still leads to the old address of a server that has returned. */
    private static final Duration DNS_DELAY = Duration.ofSeconds(2);

    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final int BROKER_PORT = TestPorts.next();
    private static final int ZOOKEEPER_PORT = TestPorts.next();

    private static HostsFile dns;
    private static ItCluster cluster;
    private static TcpProxy zooKeeper;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        dns = new HostsFile(directory);
        cluster = ItCluster.startZooKeeperFor(BROKERS.size(), SETTINGS, dns.launcher("zk.test:" + ZOOKEEPER_PORT));
        serveZooKeeperAt("127.0.0.11");
        dns.set("zk.test", "127.0.0.11");
        for (int broker : BROKERS) {
            listenAt(broker, "127.0.0.2" + broker);
            dns.set(nameOf(broker), "127.0.0.2" + broker);
        }
        cluster.restore();
    }

    private static void serveZooKeeperAt(String address) throws IOException {
        zooKeeper = new TcpProxy(address, ZOOKEEPER_PORT, cluster.local().portOf(NodeName.ZOOKEEPER));
    }

    private static String nameOf(int broker) {
        return "broker-" + broker + ".test";
    }

    /** Clients keep their address, so that their own cache plays no part. */
    private static void listenAt(int broker, String address) throws IOException {
        String clients = "PLAINTEXT://127.0.0.1:" + cluster.portOf(broker);
        cluster.configure(
                broker,
                "inter.broker.listener.name=PEERS",
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,PEERS:PLAINTEXT",
                "listeners=" + clients + ",PEERS://" + address + ":" + BROKER_PORT,
                "advertised.listeners=" + clients + ",PEERS://" + nameOf(broker) + ":" + BROKER_PORT);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        zooKeeper.close();
    }

    /** The new topic has leaders from which nobody has fetched yet, so it needs new connections. */
    @Test
    void writesContinueAndATopicIsCreatedWhileDnsIsDown() throws Exception {
        try (AckedLoad old = load("old", List.of(List.of(1, 2, 3)))) {
            dns.fail();
            long sinceNanos = System.nanoTime();
            try (AckedLoad created = load("created", List.of(List.of(1, 3, 2), List.of(2, 3, 1), List.of(3, 1, 2)))) {
                old.awaitMore(100);
                System.out.printf(
                        "Without DNS, a topic was created and both took writes after %d ms%n", msSince(sinceNanos));

                assertThat(cluster.logOf(1)).contains("Cannot resolve host broker-2.test", "addresses [127.0.0.22]");
                created.stopAndVerify();
                old.stopAndVerify();
                assertThat(old.failures() + created.failures()).isZero();
            } finally {
                dns.restore();
            }
        }
    }

    @Test
    void aBrokerAtANewAddressRejoinsWhileItsOldAddressIsSilent() throws Exception {
        try (AckedLoad load = load("moved", List.of(List.of(1, 2, 3)));
                ZooKeeperView view = cluster.zooKeeper()) {
            long epoch = cluster.brokerEpochOf(3);
            cluster.kill(3);
            cluster.awaitIsr("moved", 2);
            try (SilentAddress _ = silence("127.0.0.23", BROKER_PORT)) {
                int logged = cluster.logOf(1).length();
                listenAt(3, "127.0.0.33");
                cluster.startBroker(3);
                await().atMost(ItCluster.TIMEOUT)
                        .pollInterval(Duration.ofMillis(20))
                        .until(
                                () -> view.client().exists(BrokerZnode.path(3), false),
                                stat -> stat != null && stat.getCzxid() != epoch);
                long registeredNanos = System.nanoTime();
                Thread.sleep(DNS_DELAY);
                dns.set(nameOf(3), "127.0.0.33");

                cluster.awaitIsr("moved", 3, SOON);
                System.out.printf(
                        "From its registration to the ISR, the broker needed %d ms%n", msSince(registeredNanos));

                assertThat(cluster.logOf(1).substring(logged)).doesNotContain("Broker 3 has not responded");
                assertThat(cluster.logOf(1) + cluster.logOf(2))
                        .containsPattern("WARN .*connection to broker 3 .*127\\.0\\.0\\.23");
            }
            load.awaitMore(100);
            load.stopAndVerify();
        }
    }

    @Test
    void sessionsFollowTheOnlyZooKeeperToANewAddressWhileTheOldOneIsSilent() throws Exception {
        try (AckedLoad load = load("kept", List.of(List.of(1, 2, 3)))) {
            List<Long> epochs = epochs();
            cluster.stopZooKeeper();
            zooKeeper.close();
            try (SilentAddress _ = silence("127.0.0.11", ZOOKEEPER_PORT)) {
                cluster.startZooKeeper();
                serveZooKeeperAt("127.0.0.12");
                Thread.sleep(DNS_DELAY);
                dns.set("zk.test", "127.0.0.12");
                long sinceNanos = System.nanoTime();

                awaitAllConnected();
                System.out.printf(
                        "All brokers wrote to ZooKeeper %d ms after its name had changed%n", msSince(sinceNanos));
            }
            assertThat(epochs()).isEqualTo(epochs);
            load.awaitMore(100);
            load.stopAndVerify();
        }
    }

    /** A listener that was closed keeps its address until its thread has left {@code accept}. */
    private static SilentAddress silence(String address, int port) {
        return await().atMost(ItCluster.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreException(BindException.class)
                .until(() -> new SilentAddress(address, port), Objects::nonNull);
    }

    private static List<Long> epochs() throws Exception {
        return List.of(cluster.brokerEpochOf(1), cluster.brokerEpochOf(2), cluster.brokerEpochOf(3));
    }

    /** Each broker changes its own configuration, for which it writes to ZooKeeper. */
    private static void awaitAllConnected() {
        List<AlterConfigOp> change =
                List.of(new AlterConfigOp(new ConfigEntry("log.retention.ms", "604800000"), AlterConfigOp.OpType.SET));
        try (Admin admin = cluster.admin()) {
            await().atMost(SOON).ignoreExceptions().until(() -> {
                for (int broker : BROKERS) {
                    ConfigResource own = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker));
                    admin.incrementalAlterConfigs(Map.of(own, change)).all().get(SOON.toSeconds(), TimeUnit.SECONDS);
                }
                return true;
            });
        }
    }

    /** Creates a topic, and returns once it has taken writes. */
    private static AckedLoad load(String topic, List<List<Integer>> replicas) throws Exception {
        cluster.create(ItCluster.placed(topic, replicas).configs(Map.of("min.insync.replicas", "2")));
        AckedLoad load = AckedLoad.inLargeBursts(cluster, topic);
        load.awaitMore(100);
        return load;
    }

    private static long msSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }
}
