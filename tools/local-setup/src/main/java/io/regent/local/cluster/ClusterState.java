package io.regent.local.cluster;

import io.regent.admin.common.CommandFailure;
import io.regent.common.AtomicFiles;
import io.regent.local.process.NodeProcess;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The nodes of a local cluster with their ports and processes. Kept in a properties file between commands.
 *
 * <p>Immutable; any thread. {@code ProcessTable} shows whether a process still runs.
 *
 * @param zooKeeperPorts the client ports of the ZooKeeper servers; none in KRaft mode (KIP-500)
 * @param brokerPorts broker id to listening port
 * @param processes the last process of each node that was started
 * @param hosts the addresses of the nodes that are not at the loopback address. They last as long as one drill, and are
 *     not stored
 */
public record ClusterState(
        List<Integer> zooKeeperPorts,
        SortedMap<Integer, Integer> brokerPorts,
        Map<NodeName, NodeProcess> processes,
        Map<NodeName, String> hosts) {
    /** In place of the port: the cluster runs in KRaft mode (KIP-500). */
    public static final int NO_ZOOKEEPER = 0;

    /** Suffix of the state file while it is being written. */
    static final String UNFINISHED = ".next";

    private static final String ZOOKEEPER_PORT = "zookeeper.port";
    private static final String PORT = ".port";
    private static final String PID = ".pid";
    private static final String STARTED = ".started.ms";

    /** A cluster with one ZooKeeper server on this port, or in KRaft mode with {@link #NO_ZOOKEEPER}. */
    public ClusterState(
            int zooKeeperPort, SortedMap<Integer, Integer> brokerPorts, Map<NodeName, NodeProcess> processes) {
        this(zooKeeperPort == NO_ZOOKEEPER ? List.of() : List.of(zooKeeperPort), brokerPorts, processes);
    }

    /** A cluster at the loopback address. */
    public ClusterState(
            List<Integer> zooKeeperPorts,
            SortedMap<Integer, Integer> brokerPorts,
            Map<NodeName, NodeProcess> processes) {
        this(zooKeeperPorts, brokerPorts, processes, Map.of());
    }

    public ClusterState {
        hosts = Map.copyOf(hosts);
        zooKeeperPorts = List.copyOf(zooKeeperPorts);
        brokerPorts = Collections.unmodifiableSortedMap(new TreeMap<>(brokerPorts));
        processes = Collections.unmodifiableMap(new LinkedHashMap<>(processes));
    }

    /** A new cluster of brokers 1 to {@code brokers} on consecutive ports. No node runs yet. */
    public static ClusterState planned(int zooKeeperPort, int firstPort, int brokers) {
        SortedMap<Integer, Integer> ports = new TreeMap<>();
        for (int id = 1; id <= brokers; id++) {
            ports.put(id, firstPort + id - 1);
        }
        return new ClusterState(zooKeeperPort, ports, Map.of());
    }

    public boolean hasZooKeeper() {
        return !zooKeeperPorts.isEmpty();
    }

    /** The client port of the first ZooKeeper server, or {@link #NO_ZOOKEEPER}. */
    public int zooKeeperPort() {
        return hasZooKeeper() ? zooKeeperPorts.get(0) : NO_ZOOKEEPER;
    }

    /** The names of the ZooKeeper servers, in the order of their numbers. */
    public List<NodeName> zooKeepers() {
        return IntStream.rangeClosed(1, zooKeeperPorts.size())
                .mapToObj(NodeName::zooKeeper)
                .toList();
    }

    public boolean hasEnsemble() {
        return zooKeeperPorts.size() > 1;
    }

    /** Whether so many ZooKeeper servers are a majority. */
    public boolean isQuorum(long servers) {
        return 2 * servers > zooKeeperPorts.size();
    }

    /**
     * The name of a node in listings. In an ensemble the first server has its number too, since "zookeeper" means all
     * of them.
     */
    public String nameOf(NodeName node) {
        return isFirstOfEnsemble(node) ? node + "-1" : node.toString();
    }

    /** The name of a node as a {@link Target}. */
    public String targetOf(NodeName node) {
        return node.isBroker() ? Integer.toString(node.brokerId()) : nameOf(node);
    }

    /** The name of a node in messages. */
    public String displayNameOf(NodeName node) {
        return node.displayName() + (isFirstOfEnsemble(node) ? " 1" : "");
    }

    private boolean isFirstOfEnsemble(NodeName node) {
        return hasEnsemble() && node.equals(NodeName.ZOOKEEPER);
    }

    /** The connect string of all ZooKeeper servers. */
    public String zooKeeperConnect() {
        return zooKeepers().stream().map(this::addressOf).collect(Collectors.joining(","));
    }

    /** A copy in which the node runs as this process. */
    public ClusterState with(NodeName node, NodeProcess process) {
        Map<NodeName, NodeProcess> changed = new LinkedHashMap<>(processes);
        changed.put(node, process);
        return new ClusterState(zooKeeperPorts, brokerPorts, changed, hosts);
    }

    /** A copy in which the node has no process. */
    ClusterState without(NodeName node) {
        Map<NodeName, NodeProcess> changed = new LinkedHashMap<>(processes);
        changed.remove(node);
        return new ClusterState(zooKeeperPorts, brokerPorts, changed, hosts);
    }

    /** A copy whose nodes are at these addresses. */
    public ClusterState at(Map<NodeName, String> addresses) {
        return new ClusterState(zooKeeperPorts, brokerPorts, processes, addresses);
    }

    public String hostOf(NodeName node) {
        return hosts.getOrDefault(node, "127.0.0.1");
    }

    /** Host and port. */
    public String addressOf(NodeName node) {
        return hostOf(node) + ":" + portOf(node);
    }

    int portOf(NodeName node) {
        return node.isBroker() ? brokerPorts.get(node.brokerId()) : zooKeeperPorts.get(node.zooKeeperNumber() - 1);
    }

    public Optional<NodeProcess> processOf(NodeName node) {
        return Optional.ofNullable(processes.get(node));
    }

    /**
     * Reads a state file; empty when there is none.
     *
     * @throws CommandFailure when it cannot be read or is not valid
     */
    public static Optional<ClusterState> load(Path file) {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            properties.load(reader);
            return Optional.of(parse(properties));
        } catch (IOException | IllegalArgumentException e) {
            throw new CommandFailure("cannot read the cluster's state in " + file + ": " + e.getMessage(), e);
        }
    }

    private static ClusterState parse(Properties properties) {
        SortedMap<Integer, Integer> ports = new TreeMap<>();
        SortedMap<Integer, Integer> furtherZooKeepers = new TreeMap<>();
        Map<NodeName, NodeProcess> processes = new LinkedHashMap<>();
        for (String key : properties.stringPropertyNames()) {
            if (key.endsWith(PORT) && !key.equals(ZOOKEEPER_PORT)) {
                NodeName node = NodeName.parse(key.substring(0, key.length() - PORT.length()));
                (node.isBroker() ? ports : furtherZooKeepers)
                        .put(Math.abs(node.brokerId()), Math.toIntExact(number(properties, key)));
            } else if (key.endsWith(PID)) {
                String node = key.substring(0, key.length() - PID.length());
                processes.put(
                        NodeName.parse(node),
                        new NodeProcess(number(properties, key), number(properties, node + STARTED)));
            }
        }
        int first = Math.toIntExact(number(properties, ZOOKEEPER_PORT));
        List<Integer> zooKeepers = new ArrayList<>(first == NO_ZOOKEEPER ? List.of() : List.of(first));
        zooKeepers.addAll(furtherZooKeepers.values());
        return new ClusterState(zooKeepers, ports, processes);
    }

    private static long number(Properties properties, String key) {
        String value = properties.getProperty(key);
        if (value == null) {
            throw new IllegalArgumentException("key " + key + " is missing");
        }
        try {
            return Long.parseLong(value.strip());
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("key " + key + " is not a number: " + value, e);
        }
    }

    /** Writes the state file atomically. */
    public void store(Path file) {
        Properties properties = new Properties();
        properties.setProperty(ZOOKEEPER_PORT, Integer.toString(zooKeeperPort()));
        zooKeepers().stream()
                .skip(1)
                .forEach(node -> properties.setProperty(node + PORT, Integer.toString(portOf(node))));
        brokerPorts.forEach((id, port) -> properties.setProperty(NodeName.broker(id) + PORT, Integer.toString(port)));
        processes.forEach((node, process) -> {
            properties.setProperty(node + PID, Long.toString(process.pid()));
            properties.setProperty(node + STARTED, Long.toString(process.startedMs()));
        });
        try {
            Files.createDirectories(file.getParent());
            AtomicFiles.replace(file, file.getFileName() + UNFINISHED, next -> {
                try (Writer writer = Files.newBufferedWriter(next)) {
                    properties.store(writer, "A local cluster of Regent; written by the cluster command");
                }
            });
        } catch (IOException e) {
            throw new CommandFailure("cannot write the cluster's state to " + file + ": " + e.getMessage(), e);
        }
    }
}
