package io.regent.it.failover.handover;

import io.regent.it.fixtures.Commands;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.PeerProxies;
import io.regent.it.fixtures.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Moves the leaders of three brokers in every planned way, while clients write to a topic each. One thread. */
final class PlannedChanges implements AutoCloseable {
    static final List<Integer> BROKERS = List.of(1, 2, 3);
    static final int PARTITIONS = 12;

    /** With these settings, leaders move only when a test causes it. */
    static final Map<String, String> SETTINGS =
            Map.of("auto.leader.rebalance.enable", "false", "min.insync.replicas", "2");

    private static final int ONE_WAY_DELAY_MS = 100;

    enum Way {
        STOP,
        MAINTENANCE,
        PREFERRED_ELECTION,
        REASSIGNMENT
    }

    /** What one change cost one client. */
    record Cost(String client, Way way, Tally tally) {}

    private final ItCluster cluster;
    private final Path commandConfig;
    private final List<TalliedLoad> loads = new ArrayList<>();

    PlannedChanges(ItCluster cluster, Path directory) throws IOException {
        this.cluster = cluster;
        this.commandConfig = Settings.write(directory.resolve("command.properties"), cluster.clientSettings());
    }

    /**
     * Starts the brokers, of which the two that are not the controller need 200 ms for each fetch from each other.
     * Returns the one whose successor is the other.
     */
    static int startWithLaggingSuccessor(ItCluster cluster, PeerProxies proxies) throws IOException {
        proxies.addTo(cluster);
        cluster.restore();
        int leader = cluster.controller().brokerId() % BROKERS.size() + 1;
        int successor = leader % BROKERS.size() + 1;
        proxies.between(leader, successor).slowDown(Integer.MAX_VALUE, ONE_WAY_DELAY_MS);
        proxies.between(successor, leader).slowDown(Integer.MAX_VALUE, ONE_WAY_DELAY_MS);
        return leader;
    }

    /** Starts the clients, and waits until they write. */
    void start(int recordsPerSecond, WriterProgram... programs) throws Exception {
        for (WriterProgram program : programs) {
            cluster.create(ItCluster.placed(program.name(), replicas(0, 1, 2)));
            loads.add(new TalliedLoad(cluster, program, program.name(), PARTITIONS, recordsPerSecond));
        }
        for (TalliedLoad load : loads) {
            load.take();
        }
    }

    /** Returns the replicas of all partitions, given as distances from each one's first leader. */
    static List<List<Integer>> replicas(Integer... distances) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> Stream.of(distances)
                        .map(distance -> BROKERS.get((partition + distance) % BROKERS.size()))
                        .toList())
                .toList();
    }

    /** Restarts a broker, and gives it its leaders back. */
    List<Cost> restart(int broker) throws Exception {
        cluster.shutDown(broker);
        List<Cost> costs = new ArrayList<>(costsOf(Way.STOP));
        cluster.restore();
        loads.forEach(load -> cluster.awaitIsr(load.topic(), BROKERS.size()));
        loads.forEach(load -> cluster.electPreferredLeaders(load.topic()));
        costs.addAll(costsOf(Way.PREFERRED_ELECTION));
        return costs;
    }

    /** Has a broker enter maintenance and leave it. */
    List<Cost> maintain(int broker) throws Exception {
        List<Cost> costs = new ArrayList<>();
        for (String action : List.of("enter", "leave")) {
            maintenance(action, broker);
            costs.addAll(costsOf(Way.MAINTENANCE));
        }
        return costs;
    }

    private void maintenance(String action, int broker) {
        Commands.run(
                        "maintenance",
                        action,
                        Integer.toString(broker),
                        "--zookeeper=" + cluster.local().state().zooKeeperConnect(),
                        "--command-config=" + commandConfig)
                .succeeded();
    }

    /** Removes each leader's replica, replaces the next leader's with a new one, and restores the first assignment. */
    List<Cost> reassign() throws Exception {
        List<Cost> costs = new ArrayList<>();
        for (List<List<Integer>> target : List.of(replicas(1, 2), replicas(0, 2), replicas(0, 1, 2))) {
            for (TalliedLoad load : loads) {
                cluster.reassign(load.topic(), target);
            }
            loads.forEach(load -> cluster.awaitReassigned(load.topic(), target));
            costs.addAll(costsOf(Way.REASSIGNMENT));
        }
        return costs;
    }

    private List<Cost> costsOf(Way way) throws Exception {
        List<Cost> costs = new ArrayList<>();
        for (TalliedLoad load : loads) {
            costs.add(new Cost(load.topic(), way, load.take()));
        }
        return costs;
    }

    @Override
    public void close() {
        loads.forEach(TalliedLoad::close);
    }
}
