package io.regent.lab.drill.system;

import io.regent.cli.cluster.LocalCluster;
import io.regent.cli.cluster.NodeName;
import io.regent.cli.cluster.Readiness;
import io.regent.cli.common.CleanUp;
import io.regent.cli.common.CommandFailure;
import io.regent.cli.node.Signal;
import io.regent.cli.node.ZooKeeperProbe;
import io.regent.lab.node.NodeBeans;
import io.regent.lab.node.StoredLogs;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.management.ObjectName;
import org.apache.kafka.common.TopicPartition;

/**
 * The processes and connections of a drill's own cluster.
 *
 * <p>As {@link OwnNodes} says.
 */
final class LocalNodes implements OwnNodes {
    private static final ObjectName ZOOKEEPER_BEANS = NodeBeans.name("org.apache.ZooKeeperService:*");
    private static final int PROBE_TIMEOUT_MS = 2_000;
    private static final long START_TIMEOUT_MS = 60_000;
    private static final long END_TIMEOUT_MS = 60_000;

    private final LocalCluster cluster;
    private final Optional<Network> network;
    private final CleanUp cleanUp;

    /** @param network the cluster's connections, if they can be cut */
    LocalNodes(LocalCluster cluster, Optional<Network> network, CleanUp cleanUp) {
        this.cluster = cluster;
        this.network = network;
        this.cleanUp = cleanUp;
    }

    @Override
    public Path directory() {
        return cluster.files().directory();
    }

    @Override
    public String stop(BrokerAddress broker) {
        return signal(broker, Signal.TERM, " is shutting down");
    }

    @Override
    public String pause(BrokerAddress broker) {
        return signal(broker, Signal.STOP, " is paused");
    }

    @Override
    public String resume(BrokerAddress broker) {
        return signal(broker, Signal.CONT, " is resumed");
    }

    private String signal(BrokerAddress broker, Signal signal, String what) {
        long pid = cluster.pidOf(NodeName.broker(broker.id()));
        signal.send(pid);
        return "broker " + broker.id() + what + " (SIG" + signal + " " + pid + ")";
    }

    @Override
    public String cutOff(BrokerAddress broker, boolean fromZooKeeperOnly) {
        connections().cut(broker.id(), fromZooKeeperOnly);
        return "broker " + broker.id() + " is cut off from " + (fromZooKeeperOnly ? "ZooKeeper" : "all other nodes");
    }

    @Override
    public String reconnect(BrokerAddress broker) {
        connections().restore();
        return "broker " + broker.id() + " is reconnected";
    }

    private Network connections() {
        return network.orElseThrow(() -> new IllegalStateException("the cluster was started without a network"));
    }

    @Override
    public String fillDisk(BrokerAddress broker) {
        NodeName node = NodeName.broker(broker.id());
        return "broker " + broker.id() + " has no space left in "
                + SmallDisk.fill(cluster.pidOf(node), cluster.files().logDir(node, 2));
    }

    @Override
    public boolean runs(BrokerAddress broker) {
        return cluster.stateOf(NodeName.broker(broker.id())).alive();
    }

    /** @throws CommandFailure when a broker that was stopped or killed does not end in time */
    void awaitEnd(BrokerAddress broker) {
        if (!cluster.awaitEnd(NodeName.broker(broker.id()), END_TIMEOUT_MS)) {
            throw new CommandFailure("broker " + broker.id() + " is still running " + END_TIMEOUT_MS / 1_000
                    + " s after it was stopped");
        }
    }

    @Override
    public String cutUnflushedTails(BrokerAddress broker) {
        long bytes =
                logsOf(broker).stream().mapToLong(StoredLogs::cutUnflushedTails).sum();
        return "broker " + broker.id() + ", " + bytes + " unflushed bytes of its logs";
    }

    @Override
    public void readValues(BrokerAddress broker, TopicPartition partition, Consumer<byte[]> values) {
        logsOf(broker).forEach(logs -> logs.readValues(partition, values));
    }

    private List<StoredLogs> logsOf(BrokerAddress broker) {
        awaitEnd(broker);
        return cluster.files().logDirs(NodeName.broker(broker.id())).stream()
                .map(StoredLogs::new)
                .toList();
    }

    @Override
    public Runnable expiryOf(long session) {
        String connection = "=0x" + Long.toHexString(session);
        for (NodeName server : cluster.state().zooKeepers()) {
            NodeBeans beans = NodeBeans.of(cluster.pidOf(server));
            Optional<ObjectName> found = beans.matching(ZOOKEEPER_BEANS).stream()
                    .filter(bean -> bean.getCanonicalName().contains(connection))
                    .findFirst();
            if (found.isPresent()) {
                return () -> {
                    beans.call(found.get(), "terminateSession");
                    beans.close();
                };
            }
            beans.close();
        }
        throw new CommandFailure("no ZooKeeper server has the session 0x" + Long.toHexString(session));
    }

    @Override
    public String killZooKeeper(Servers which) {
        List<NodeName> victims = cluster.state().zooKeepers().stream()
                .filter(server -> which == Servers.ALL || leads(server) == (which == Servers.LEADER))
                .limit(which == Servers.ALL ? Long.MAX_VALUE : 1)
                .toList();
        victims.forEach(server -> cluster.signal(server, Signal.KILL));
        return victims.stream().map(NodeName::displayName).collect(Collectors.joining(", "))
                + (which == Servers.LEADER ? ", the leader" : "") + " (kill -9)";
    }

    private boolean leads(NodeName server) {
        return ZooKeeperProbe.leads(
                cluster.hostOf(server),
                cluster.portOf(server),
                PROBE_TIMEOUT_MS,
                cluster.clientSettings().zooKeeper());
    }

    @Override
    public String startZooKeeper() {
        List<NodeName> killed = cluster.state().zooKeepers().stream()
                .filter(server -> !cluster.stateOf(server).alive())
                .toList();
        killed.forEach(server -> cleanUp.before(() -> cluster.start(server)));
        new Readiness(cluster, START_TIMEOUT_MS).awaitZooKeeper();
        return killed.stream().map(NodeName::displayName).collect(Collectors.joining(", "));
    }
}
