package io.regent.it.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.PeerProxies;
import io.regent.local.node.RegentLauncher;
import io.regent.local.process.Signal;
import io.regent.testing.TcpProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Brokers that work in part, under the load of a producer with acks=all. */
@Tag("thorough")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class UnreliableBrokerIT {

    /** Neither a session nor the lag time ends within a test. */
    private static final Map<String, String> SETTINGS = Map.of(
            "zookeeper.session.timeout.ms", "40000",
            "replica.lag.time.max.ms", "300000",
            "auto.leader.rebalance.enable", "false");

    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final Duration SOON = Duration.ofSeconds(60);

    private static final PeerProxies PROXIES = new PeerProxies();
    private static ItCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = ItCluster.startZooKeeperFor(BROKERS.size(), SETTINGS, new RegentLauncher());
        PROXIES.addTo(cluster);
        cluster.restore();
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        PROXIES.close();
    }

    /** The leader and the follower are positions in a list of the brokers that begins with the controller. */
    @ParameterizedTest
    @Order(1)
    @CsvSource({"1, 2, false", "0, 1, false", "1, 0, true"})
    void writesContinueWithoutAFollowerThatCannotReachItsLeader(int leaderAt, int followerAt, boolean bothWays)
            throws Exception {
        List<Integer> brokers = cluster.controllerFirst();
        int leader = brokers.get(leaderAt);
        int follower = brokers.get(followerAt);
        int third = brokers.get(3 - leaderAt - followerAt);
        String topic = create("cut-" + leaderAt + "-" + followerAt, leader, follower, third);
        List<TcpProxy> cut = new ArrayList<>(List.of(PROXIES.between(follower, leader)));
        if (bothWays) {
            cut.add(PROXIES.between(leader, follower));
        }
        try (AckedLoad load = AckedLoad.inLargeBursts(cluster, topic)) {
            load.awaitMore(500);
            long sinceNanos = System.nanoTime();
            cut.forEach(TcpProxy::stall);
            try {
                var state = cluster.awaitState(
                        "a smaller ISR", topic, now -> now.isr().size() < 3);
                load.awaitMore(10);
                System.out.printf(
                        "%s: writes resumed after %d ms%n",
                        topic, Duration.ofNanos(System.nanoTime() - sinceNanos).toMillis());

                assertThat(state.leader()).isEqualTo(leader);
                assertThat(state.isr().toList()).containsExactlyInAnyOrder(leader, third);
            } finally {
                cut.forEach(TcpProxy::resume);
            }
            cluster.awaitIsr(topic, 3);
            load.stopAndVerify();
        }
    }

    /** This test comes last, since the cluster remembers the hangs. */
    @Test
    @Order(2)
    void aBrokerThatHangsRepeatedlyWaitsBeforeItRejoinsUnlessTheMinimumNeedsIt() throws Exception {
        List<Integer> brokers = cluster.controllerFirst();
        int leader = brokers.get(0);
        int flapping = brokers.get(1);
        String topic = create("flapping", leader, flapping, brokers.get(2));
        try (AckedLoad load = AckedLoad.inLargeBursts(cluster, topic)) {
            load.awaitMore(500);
            hang(flapping, leader, topic);
            hang(flapping, leader, topic);
            long resumedNanos = hang(flapping, leader, topic);
            cluster.awaitIsr(topic, 3, SOON.multipliedBy(2));
            assertThat(Duration.ofNanos(System.nanoTime() - resumedNanos)).isGreaterThan(Duration.ofSeconds(10));

            hang(flapping, leader, topic);
            hang(flapping, leader, topic);
            resumedNanos = hang(flapping, leader, topic);
            cluster.shutDown(brokers.get(2));
            cluster.awaitState(
                    "the flapping broker in the ISR",
                    topic,
                    state -> state.isr().contains(flapping));
            assertThat(Duration.ofNanos(System.nanoTime() - resumedNanos)).isLessThan(SOON);
            await().atMost(SOON)
                    .until(() -> cluster.logOf(leader).contains("stays out of ISRs and leadership for 60 s"));
            load.awaitMore(100);
            load.stopAndVerify();
        }
    }

    /**
     * Returns a time just before the broker resumed. A node counts only the verdicts that it has seen, so it is not
     * enough that ZooKeeper shows one.
     */
    private static long hang(int broker, int controller, String topic) {
        cluster.signal(broker, Signal.STOP);
        long resumedNanos;
        try {
            cluster.awaitVerdict(broker, true);
            await().atMost(SOON).until(() -> suspects(controller, broker));
            cluster.awaitState(
                    "an ISR without the broker", topic, state -> !state.isr().contains(broker));
        } finally {
            resumedNanos = System.nanoTime();
            cluster.signal(broker, Signal.CONT);
        }
        cluster.awaitVerdict(broker, false);
        await().atMost(SOON).until(() -> !suspects(controller, broker));
        return resumedNanos;
    }

    private static boolean suspects(int controller, int broker) throws IOException {
        String log = cluster.logOf(controller);
        return log.lastIndexOf("broker " + broker + " is suspected;")
                > log.lastIndexOf("broker " + broker + " is no longer suspected");
    }

    private static String create(String topic, Integer... replicas) throws Exception {
        cluster.create(ItCluster.placed(topic, List.of(List.of(replicas))).configs(Map.of("min.insync.replicas", "2")));
        return topic;
    }
}
