package io.regent.lab.drill.system;

import io.regent.local.LocalSecurity;
import io.regent.local.cluster.ClusterFiles;
import io.regent.local.cluster.ClusterState;
import io.regent.local.cluster.LocalCluster;
import io.regent.local.cluster.NodeName;
import io.regent.local.node.NodeLauncher;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/** The connections of a drill's own cluster, from which nodes can be cut off. One thread. */
interface Network extends AutoCloseable {
    /**
     * Network namespaces where the user may make them, and proxies elsewhere or with
     * {@code -Dregent.no.namespaces=true}.
     *
     * @param controllerPorts in KRaft mode the port of each controller, by the node's id; empty with ZooKeeper
     */
    static Network open(ClusterState state, SortedMap<Integer, Integer> controllerPorts, ClusterShape shape) {
        List<NodeName> hosted = shape.layout() == ClusterShape.Layout.APART ? List.of() : state.zooKeepers();
        Optional<Network> namespaces = Boolean.getBoolean("regent.no.namespaces")
                ? Optional.empty()
                : NamespaceNetwork.open(state.brokerPorts().keySet(), hosted);
        return namespaces.orElseGet(() -> new ProxyNetwork(
                state, controllerPorts, hosted, shape.secure() ? LocalSecurity.PROTOCOL : "PLAINTEXT"));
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

    /** The settings that a server of an ensemble needs in this network. */
    default Map<String, String> settingsOfServer(NodeName server) {
        return Map.of();
    }

    /** Drops all traffic between the nodes of a site and everything else. */
    void cut(Site site);

    /** Drops the traffic between a broker and all ZooKeeper servers. */
    void cutFromZooKeeper(int broker);

    /** Ends all cuts. */
    void restore();

    @Override
    void close();
}
