package io.regent.it.failover;

import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.ItCluster;
import io.regent.local.node.BrokerJvm;
import io.regent.local.node.NodeLauncher;
import io.regent.local.node.RegentLauncher;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Sets up a large cluster in three racks, and a topic of which each broker leads one partition. */
final class ManyBrokers {
    static final int COUNT = Integer.getInteger("brokers", 30);
    static final String TOPIC = "spread";
    static final int RACKS = 3;

    private ManyBrokers() {}

    /** Brokers warm up as in a local cluster, which those of short tests do not. */
    static NodeLauncher regent() {
        List<String> jvm = new ArrayList<>(BrokerJvm.regentsOwn());
        jvm.addAll(BrokerJvm.QUICK_COMPILER_ONLY);
        jvm.add("-Dregent.no.warm.up=false");
        return new RegentLauncher(jvm);
    }

    static ItCluster start(int brokers, NodeLauncher launcher, Map<String, String> settings) throws IOException {
        ItCluster cluster = ItCluster.startZooKeeperFor(brokers, settings, launcher);
        try {
            for (int id = 1; id <= brokers; id++) {
                cluster.configure(id, "broker.rack=rack-" + rackOf(id));
            }
            cluster.restore();
            return cluster;
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    static int rackOf(int broker) {
        return broker % RACKS;
    }

    /** Creates the topic on {@link #COUNT} brokers, and starts to write to it. */
    static AckedLoad startLoad(ItCluster cluster) throws Exception {
        List<List<Integer>> replicas = IntStream.rangeClosed(1, COUNT)
                .mapToObj(id -> List.of(id, id % COUNT + 1, (id + 1) % COUNT + 1))
                .toList();
        cluster.create(ItCluster.placed(TOPIC, replicas).configs(Map.of("min.insync.replicas", "2")));
        // In small bursts nearly each record is a request of its own. These alone fill two cores, and leave the network
        // thread of a returning broker under 2 % of one, with which no broker is healthy.
        return AckedLoad.inLargeBursts(cluster, TOPIC);
    }

    /** Waits until all partitions accept writes, and returns the longest wait for a write since the last call. */
    static Duration awaitWrites(AckedLoad load) {
        // The records are spread by their keys, and this many reach every partition.
        load.awaitMore(20 * COUNT);
        return load.takeLongestWait();
    }

    /** Starts dead brokers, and waits until all replicas are in sync, the leaders are back and writes succeed. */
    static Duration heal(ItCluster cluster, AckedLoad load) {
        cluster.restore();
        cluster.awaitIsr(TOPIC, RACKS);
        cluster.electPreferredLeaders(TOPIC);
        return awaitWrites(load);
    }
}
