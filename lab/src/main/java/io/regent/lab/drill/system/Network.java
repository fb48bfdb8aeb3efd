package io.regent.lab.drill.system;

import io.regent.broker.security.local.LocalSecurity;
import io.regent.cli.cluster.ClusterFiles;
import io.regent.cli.cluster.ClusterState;
import io.regent.cli.cluster.LocalCluster;
import io.regent.cli.node.NodeLauncher;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/** The connections of a drill's own cluster, from which a broker can be cut off. One thread. */
interface Network extends AutoCloseable {
    /**
     * Network namespaces where the user may make them, and proxies elsewhere or with {@code -Dregent.no.namespaces=true}.
     *
     * @param controllerPorts in KRaft mode the port of each controller, by the node's id; empty with ZooKeeper
     */
    static Network open(ClusterState state, SortedMap<Integer, Integer> controllerPorts, boolean secure) {
        Optional<Network> namespaces = Boolean.getBoolean("regent.no.namespaces")
                ? Optional.empty()
                : NamespaceNetwork.open(state.brokerPorts().keySet());
        return namespaces.orElseGet(
                () -> new ProxyNetwork(state, controllerPorts, secure ? LocalSecurity.PROTOCOL : "PLAINTEXT"));
    }

    /** A description for display. */
    String name();

    /** A cluster whose nodes start in this network. */
    default LocalCluster cluster(ClusterFiles files, NodeLauncher launcher, ClusterState state) {
        return new LocalCluster(files, launcher, state);
    }

    /** The settings that a broker needs in this network. */
    default Map<String, String> settingsOf(int broker) {
        return Map.of();
    }

    /** The names of the listeners that {@link #settingsOf} adds to each broker. */
    default List<String> addedListeners() {
        return List.of();
    }

    /** Drops all traffic to and from a broker, or only its traffic with ZooKeeper. */
    void cut(int broker, boolean fromZooKeeperOnly);

    /** Ends all cuts. */
    void restore();

    @Override
    void close();
}
