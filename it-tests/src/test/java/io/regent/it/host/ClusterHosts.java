package io.regent.it.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.local.cluster.LocalCluster;
import io.regent.local.cluster.NodeName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs the nodes of one cluster in hosts where that is possible. One thread at a time. */
public final class ClusterHosts {

    /** A node that takes longer has hung, as Kafka's do without ZooKeeper, and its host is killed. */
    private static final Duration DROP_TIMEOUT = Duration.ofSeconds(20);

    private final LocalCluster cluster;
    private final Map<NodeName, HostProcess> hosts = new HashMap<>();

    public ClusterHosts(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** Starts a node, and does not wait until it serves. */
    public void start(NodeName node) {
        Optional<HostProcess> host = HostPool.take(cluster.commandOf(node));
        if (host.isEmpty()) {
            cluster.start(node);
            return;
        }
        hosts.put(node, host.get());
        cluster.attach(node, host.get().process());
        host.get().start(cluster.files().properties(node), cluster.files().log(node));
    }

    /** Shuts a node down inside its host. Returns false, and does nothing, if the node needs a signal. */
    public boolean shutDown(NodeName node, Duration timeout) {
        return end(node, Ending.SHUTDOWN, timeout);
    }

    /** Imitates a crash inside the node's host. Returns false, and does nothing, if the node needs a signal. */
    public boolean crash(NodeName node, Duration timeout) {
        return hosts.containsKey(node) && hosts.get(node).imitatesCrashes() && end(node, Ending.DROP, timeout);
    }

    private boolean end(NodeName node, Ending ending, Duration timeout) {
        if (!requestEnd(node, ending)) {
            return false;
        }
        assertThat(awaitEnd(node, timeout))
                .as(node.displayName() + " has ended")
                .isTrue();
        return true;
    }

    /** Ends those of these nodes whose hosts can be kept, all at the same time. */
    public void drop(List<NodeName> nodes) {
        List<NodeName> ending = new ArrayList<>();
        for (NodeName node : nodes) {
            if (requestEnd(node, Ending.DROP)) {
                ending.add(node);
            }
        }
        ending.forEach(node -> awaitEnd(node, DROP_TIMEOUT));
    }

    private boolean requestEnd(NodeName node, Ending ending) {
        return hosts.containsKey(node) && hosts.get(node).requestEnd(ending);
    }

    private boolean awaitEnd(NodeName node, Duration timeout) {
        boolean hasEnded = hosts.remove(node).awaitEnd(timeout);
        cluster.detach(node);
        return hasEnded;
    }
}
