package io.regent.it.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.common.io.Closer;
import com.google.common.net.HostAndPort;
import io.regent.admin.check.EnsembleTimes;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.HostsFile;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.ZooKeeperEnsemble;
import io.regent.local.node.RegentLauncher;
import io.regent.local.process.Signal;
import io.regent.testing.TcpProxy;
import io.regent.testing.TestPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * One name stands for all servers of an ensemble. For comparison, {@code -Densemble.names=3} gives each server a name.
 */
@Tag("thorough")
class EnsembleNameIT {

    private static final int NAMES = Integer.getInteger("ensemble.names", 1);
    private static final String TOPIC = "steady";

    /** ZooKeeper's client by itself would leave a silent server after two thirds of this time. */
    private static final int SESSION_TIMEOUT_MS = 120_000;

    private static final Duration SOON = Duration.ofSeconds(60);

    private final int port = TestPorts.next();

    @Test
    void writesResumeSoonAfterTheLossOfAHostWithZooKeepersLeaderAndTheController(@TempDir Path directory)
            throws Exception {
        HostsFile dns = new HostsFile(directory);
        String connect = IntStream.range(0, NAMES)
                .mapToObj(name -> nameOf(name) + ":" + port)
                .collect(Collectors.joining(","));
        try (ZooKeeperEnsemble ensemble = new ZooKeeperEnsemble(
                        EnsembleTimes.RECOMMENDED, new RegentLauncher(), "maxSessionTimeout=" + SESSION_TIMEOUT_MS);
                Closer proxies = Closer.create();
                ItCluster cluster = ItCluster.prepare(
                        3,
                        Map.of(
                                "zookeeper.connect", ensemble.connectString(),
                                "zookeeper.session.timeout.ms", Integer.toString(SESSION_TIMEOUT_MS)),
                        dns.launcher(connect))) {
            // The addresses of one name share a port.
            List<String> servers = Splitter.on(',').splitToList(ensemble.connectString());
            for (int server = 0; server < servers.size(); server++) {
                int target = HostAndPort.fromString(servers.get(server)).getPort();
                proxies.register(new TcpProxy(addressOf(server), port, target)::close);
            }
            // Only the leader is listed at first, so that all sessions are there.
            int lost = ensemble.leader();
            dns.set(nameOf(lost), addressOf(lost));
            cluster.restore();
            for (int name = 0; name < NAMES; name++) {
                dns.set(nameOf(name), addressesOf(name));
            }
            loseHost(cluster, ensemble, lost);
        }
    }

    /** The lost broker only follows, since a client would wait for a frozen leader until its own timeout. */
    private static void loseHost(ItCluster cluster, ZooKeeperEnsemble ensemble, int server) throws Exception {
        List<Integer> brokers = cluster.controllerFirst();
        List<Integer> survivors = brokers.subList(1, 3);
        cluster.create(
                ItCluster.placed(TOPIC, List.of(brokers.reversed())).configs(Map.of("min.insync.replicas", "2")));
        List<Long> epochs = epochsOf(cluster, survivors);
        try (AckedLoad load = AckedLoad.inLargeBursts(cluster, TOPIC)) {
            load.awaitMore(1_000);
            long sinceNanos = System.nanoTime();
            ensemble.signal(server, Signal.STOP);
            cluster.signal(brokers.getFirst(), Signal.STOP);

            load.awaitMore(25);
            Duration waited = Duration.ofNanos(System.nanoTime() - sinceNanos);
            System.out.printf("With %d names for the ensemble, writes resumed after %d ms%n", NAMES, waited.toMillis());

            assertThat(waited).isLessThan(SOON);
            assertThat(epochsOf(cluster, survivors)).isEqualTo(epochs);
            assertThat(cluster.logOf(survivors.getFirst())).contains("(" + addressOf(server) + ") does not respond");
            cluster.kill(brokers.getFirst());
            load.stopAndVerify();
        }
    }

    private static List<Long> epochsOf(ItCluster cluster, List<Integer> two) throws Exception {
        return List.of(cluster.brokerEpochOf(two.getFirst()), cluster.brokerEpochOf(two.getLast()));
    }

    private static String nameOf(int server) {
        return "zk-" + (server % NAMES) + ".test";
    }

    private static String addressOf(int server) {
        return "127.0.0.1" + (server + 1);
    }

    private static String[] addressesOf(int name) {
        return IntStream.range(0, ZooKeeperEnsemble.SERVERS)
                .filter(server -> server % NAMES == name)
                .mapToObj(EnsembleNameIT::addressOf)
                .toArray(String[]::new);
    }
}
