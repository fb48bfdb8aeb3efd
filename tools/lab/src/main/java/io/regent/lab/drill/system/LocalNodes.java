package io.regent.lab.drill.system;

import io.regent.admin.check.EnsembleTimes;
import io.regent.admin.common.CommandFailure;
import io.regent.lab.node.SlowDisks;
import io.regent.lab.node.StoredLogs;
import io.regent.local.cluster.LocalCluster;
import io.regent.local.cluster.NodeName;
import io.regent.local.cluster.NodeReadiness;
import io.regent.local.node.RegentJvm;
import io.regent.local.process.CleanUp;
import io.regent.local.process.Processes;
import io.regent.local.process.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * The processes and connections of a drill's own cluster.
 *
 * <p>As {@link OwnNodes} says.
 */
final class LocalNodes implements OwnNodes {

    private static final long START_TIMEOUT_MS = 60_000;

    /** A controlled shutdown takes its time, since it moves thousands of leaders in small steps. */
    private static final long END_TIMEOUT_MS = 300_000;

    /** These are the options that {@code bin/regent} gives to {@code regent maintenance}. */
    private static final List<String> MAINTENANCE_JVM =
            List.of("-Xms128m", "-Xmx2g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private final LocalCluster cluster;
    private final Optional<Network> network;
    private final Optional<SlowDisks> slowDisks;
    private final CleanUp cleanUp;
    private final LocalEnsemble ensemble;
    private final List<NodeName> killedServers = new ArrayList<>();
    private final Map<Path, Long> assumedFlushed = new HashMap<>();

    /**
     * @param network the cluster's connections, if they can be cut
     * @param slowDisks the cluster's disks, if they can be slowed down
     */
    LocalNodes(
            LocalCluster cluster,
            Optional<Network> network,
            Optional<SlowDisks> slowDisks,
            CleanUp cleanUp,
            EnsembleTimes times) {
        this.ensemble = new LocalEnsemble(cluster, times);
        this.cluster = cluster;
        this.network = network;
        this.slowDisks = slowDisks;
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
    public boolean passesProbe(BrokerAddress broker) {
        NodeName node = NodeName.broker(broker.id());
        return runs(broker) && ProbedLauncher.passes(cluster.files().properties(node), cluster.pidOf(node));
    }

    @Override
    public Optional<String> runMaintenance(String action, BrokerAddress broker, Predicate<BooleanSupplier> await) {
        String name = "regent maintenance " + action + " " + broker.id();
        List<String> command = RegentJvm.command(
                MAINTENANCE_JVM, "maintenance", action, Integer.toString(broker.id()), "--dir=" + directory());
        Path log = directory().resolve("maintenance.log");
        try {
            Process process = Processes.startBound(command, log);
            try {
                if (!await.test(() -> !process.isAlive())) {
                    return Optional.of(name + " did not end in time");
                }
                return process.exitValue() == 0
                        ? Optional.empty()
                        : Optional.of(name + " failed: " + Files.readString(log).strip());
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException e) {
            return Optional.of("cannot run " + name + ": " + e.getMessage());
        }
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
        if (fromZooKeeperOnly) {
            connections().cutFromZooKeeper(broker.id());
        } else {
            cutOff(Site.broker(broker.id()));
        }
        return "broker " + broker.id() + " is cut off from " + (fromZooKeeperOnly ? "ZooKeeper" : "all other nodes");
    }

    @Override
    public void cutOff(Site site) {
        connections().cut(site);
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
    public String stallDisk(BrokerAddress broker) {
        cluster.files().logDirs(NodeName.broker(broker.id())).forEach(disks()::stall);
        return "broker " + broker.id() + " waits for each write to its disk";
    }

    @Override
    public String restoreDisk(BrokerAddress broker) {
        cluster.files().logDirs(NodeName.broker(broker.id())).forEach(disks()::restore);
        return "the disk of broker " + broker.id() + " continues";
    }

    @Override
    public String slowDownZooKeeper(long syncMs) {
        zooKeeperDirectories().forEach(data -> disks().delay(data, Set.of(SlowDisks.Operation.SYNC), syncMs));
        return "each disk sync of ZooKeeper takes " + syncMs + " ms";
    }

    @Override
    public String restoreZooKeeperDisks() {
        zooKeeperDirectories().forEach(disks()::restore);
        return "the disks of ZooKeeper are fast again";
    }

    private List<Path> zooKeeperDirectories() {
        return cluster.state().zooKeepers().stream()
                .map(server ->
                        Path.of(cluster.files().setting(server, "dataDir").orElseThrow()))
                .toList();
    }

    private SlowDisks disks() {
        return slowDisks.orElseThrow(() -> new IllegalStateException("the cluster was started without slow disks"));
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
    public void assumeFlushed() {
        cluster.brokers().stream()
                .flatMap(broker -> cluster.files().logDirs(broker).stream())
                .forEach(logDir -> assumedFlushed.putAll(new StoredLogs(logDir).activeSegmentBytes()));
    }

    @Override
    public String cutUnflushedTails(BrokerAddress broker) {
        List<StoredLogs> stopped = logsOf(broker);
        Map<Path, Long> flushed = slowDisks.map(SlowDisks::flushedBytes).orElse(assumedFlushed);
        long bytes = stopped.stream()
                .mapToLong(logs -> logs.cutUnflushedTails(flushed))
                .sum();
        return "broker " + broker.id() + ", " + bytes + " unflushed bytes of its logs";
    }

    @Override
    public void imitateReboot(BrokerAddress broker) {
        logsOf(broker).forEach(StoredLogs::imitateReboot);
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
        return ensemble.expiryOf(session);
    }

    @Override
    public Ensemble ensemble() {
        return ensemble;
    }

    @Override
    public List<Integer> zooKeepers(Servers which) {
        int leader = cluster.zooKeeperLeader()
                .orElseThrow(() -> new CommandFailure("ZooKeeper has no leader before the fault"))
                .zooKeeperNumber();
        return switch (which) {
            case ALL -> ensemble.servers();
            case LEADER -> List.of(leader);
            case FOLLOWER -> List.of(leader == 1 ? 2 : 1);
        };
    }

    @Override
    public String killZooKeeper(List<Integer> servers) {
        List<NodeName> victims = servers.stream().map(NodeName::zooKeeper).toList();
        victims.forEach(server -> cluster.signal(server, Signal.KILL));
        killedServers.addAll(victims);
        return names(victims) + " (kill -9)";
    }

    private String names(List<NodeName> servers) {
        return servers.stream().map(cluster.state()::displayNameOf).collect(Collectors.joining(", "));
    }

    @Override
    public String startZooKeeper() {
        killedServers.forEach(server -> cluster.awaitEnd(server, END_TIMEOUT_MS));
        killedServers.clear();
        List<NodeName> killed = cluster.state().zooKeepers().stream()
                .filter(server -> !cluster.stateOf(server).alive())
                .toList();
        killed.forEach(server -> cleanUp.before(() -> cluster.start(server)));
        new NodeReadiness(cluster, START_TIMEOUT_MS).awaitZooKeeper();
        return names(killed);
    }
}
