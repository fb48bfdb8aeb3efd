package io.regent.local.cluster;

import io.regent.admin.check.EnsembleTimes;
import io.regent.admin.common.CommandFailure;
import io.regent.broker.RegentConfigs;
import io.regent.common.PrivateFiles;
import io.regent.local.FreePorts;
import io.regent.local.LocalSecurity;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/**
 * The files of a local cluster: where each node keeps its data and log, and the properties files.
 *
 * <p>Immutable; any thread. Changes only its own files in the directory.
 *
 * @param directory the cluster's directory
 */
public record ClusterFiles(Path directory) {
    /** Kafka's default replication factor of internal topics; smaller clusters have a replica on each broker. */
    private static final int INTERNAL_REPLICATION = 3;

    private static final String STATE = "cluster.properties";
    static final String SECURITY = "security";

    private static final Pattern NODE_DIRECTORY = Pattern.compile("broker-\\d{1,9}|zookeeper(-[1-9]\\d?)?");

    /**
     * @throws CommandFailure when a new cluster's path has a comma, which brokers take for a separator of two
     *     directories. An existing cluster with such a path keeps working: its only broker uses both directories
     */
    public ClusterFiles {
        directory = directory.toAbsolutePath().normalize();
        if (directory.toString().contains(",") && !Files.exists(directory.resolve(STATE))) {
            throw new CommandFailure("a cluster's directory cannot have a comma in its path: " + directory);
        }
    }

    public Path state() {
        return directory.resolve(STATE);
    }

    /** Locked by the command that changes the cluster. */
    Path lock() {
        return directory.resolve("cluster.lock");
    }

    /** The certificate, the passwords and the clients' files of a secured cluster. */
    public Path securityDirectory() {
        return directory.resolve(SECURITY);
    }

    /** Empty unless the cluster is secured. */
    public Optional<LocalSecurity> security() {
        try {
            return LocalSecurity.open(securityDirectory());
        } catch (IOException | IllegalArgumentException e) {
            throw new CommandFailure("cannot read the secrets in " + securityDirectory() + ": " + e.getMessage(), e);
        }
    }

    public boolean isSecured() {
        return LocalSecurity.existsIn(securityDirectory());
    }

    /** The JAAS file of the cluster that has this properties file of a node; empty unless it is secured. */
    public static Optional<Path> jaasFileFor(Path properties) {
        return Optional.ofNullable(properties.toAbsolutePath().getParent().getParent())
                .filter(directory -> LocalSecurity.existsIn(directory.resolve(SECURITY)))
                .flatMap(directory -> new ClusterFiles(directory).security())
                .map(LocalSecurity::jaasFile);
    }

    /**
     * The defaults of a broker with this properties file; none unless it belongs to a local cluster. They are not
     * written to the file, so they also hold in clusters that older versions created.
     */
    public static Map<String, String> defaultsFor(Path properties) {
        Path node = properties.toAbsolutePath().normalize().getParent();
        boolean isLocal = node != null
                && NODE_DIRECTORY.matcher(String.valueOf(node.getFileName())).matches()
                && Files.exists(node.resolveSibling(STATE));
        return isLocal ? Map.of(RegentConfigs.FEATURES_AUTO_ENABLE_CONFIG, "true") : Map.of();
    }

    private Path of(NodeName node) {
        return directory.resolve(node.toString());
    }

    public Path log(NodeName node) {
        return of(node).resolve("logs").resolve("server.log");
    }

    public Path properties(NodeName node) {
        return of(node).resolve(node.isBroker() ? "server.properties" : "zookeeper.properties");
    }

    /** Where a broker serves its live page; empty when it does not. */
    public Optional<String> page(NodeName broker) {
        return setting(broker, RegentConfigs.ADMIN_LISTENER_CONFIG)
                .filter(address -> !address.isEmpty())
                .map(address -> "http://" + address + "/");
    }

    /** A key of a node's properties file; empty when the file or the key does not exist. */
    public Optional<String> setting(NodeName node, String key) {
        return Optional.ofNullable(settings(node).get(key));
    }

    /** The settings of each broker that has a properties file, by its id. */
    public SortedMap<Integer, Map<String, String>> brokerSettings(ClusterState state) {
        SortedMap<Integer, Map<String, String>> byBroker = new TreeMap<>();
        state.brokerPorts().keySet().forEach(id -> byBroker.put(id, settings(NodeName.broker(id))));
        byBroker.values().removeIf(Map::isEmpty);
        return byBroker;
    }

    private Map<String, String> settings(NodeName node) {
        Properties properties = new Properties();
        try (InputStream in = Files.newInputStream(properties(node))) {
            properties.load(in);
        } catch (NoSuchFileException e) {
            return Map.of();
        } catch (IOException | IllegalArgumentException e) {
            throw new CommandFailure("cannot read " + properties(node) + ": " + e.getMessage(), e);
        }
        return properties.stringPropertyNames().stream().collect(Collectors.toMap(key -> key, properties::getProperty));
    }

    /** A broker's log directory, counted from 1. */
    public Path logDir(NodeName node, int number) {
        return of(node).resolve(number == 1 ? "data" : "data-" + number);
    }

    /** The log directories that a broker's properties file names. */
    public List<Path> logDirs(NodeName broker) {
        return setting(broker, "log.dirs").stream()
                .flatMap(paths -> Stream.of(paths.split(",", -1)))
                .map(path -> Path.of(path.strip()))
                .toList();
    }

    /** Writes the properties file of every node. Each broker gets the {@code overrides}. */
    public void writeProperties(ClusterState state, Map<String, String> overrides) {
        writeProperties(state, 1, id -> overrides);
    }

    /**
     * @param logDirs log directories of each broker
     * @param overrides returns the settings of a broker, by its id
     */
    void writeProperties(ClusterState state, int logDirs, IntFunction<Map<String, String>> overrides) {
        writeZooKeeperProperties(state);
        for (int id : state.brokerPorts().keySet()) {
            Map<String, String> properties = brokerProperties(state, id);
            properties.put(
                    "log.dirs",
                    IntStream.rangeClosed(1, logDirs)
                            .mapToObj(number ->
                                    logDir(NodeName.broker(id), number).toString())
                            .collect(Collectors.joining(",")));
            properties.putAll(overrides.apply(id));
            write(NodeName.broker(id), properties);
        }
    }

    private void writeZooKeeperProperties(ClusterState state) {
        List<NodeName> servers = state.zooKeepers();
        if (servers.size() == 1) {
            write(NodeName.ZOOKEEPER, zooKeeperProperties(state, NodeName.ZOOKEEPER));
            return;
        }
        Map<String, String> ensemble = ensembleProperties(state);
        for (NodeName server : servers) {
            Map<String, String> properties = zooKeeperProperties(state, server);
            properties.putAll(ensemble);
            if (isSecured()) {
                properties.putAll(quorumTls(properties));
            }
            write(server, properties);
            writeNumber(server, Path.of(properties.get("dataDir")));
        }
    }

    /** The ports between the servers are chosen here, as nobody else needs them. */
    private static Map<String, String> ensembleProperties(ClusterState state) {
        List<NodeName> servers = state.zooKeepers();
        Map<String, String> properties = new LinkedHashMap<>();
        properties.putAll(EnsembleTimes.RECOMMENDED.properties());
        // The command "regent check" reads the times with conf.
        properties.put("4lw.commands.whitelist", "srvr,conf");
        try {
            Iterator<Integer> ports = FreePorts.free(2 * servers.size()).iterator();
            for (NodeName server : servers) {
                properties.put(
                        "server." + server.zooKeeperNumber(),
                        state.hostOf(server) + ":" + ports.next() + ":" + ports.next());
            }
        } catch (IOException e) {
            throw new CommandFailure(e.getMessage(), e);
        }
        return properties;
    }

    /**
     * The servers prove themselves to each other with the certificate of their client port, so no other process can
     * join them.
     */
    private static Map<String, String> quorumTls(Map<String, String> server) {
        Map<String, String> tls = new TreeMap<>(Map.of("sslQuorum", "true"));
        server.forEach((key, value) -> {
            if (key.startsWith("ssl.keyStore.") || key.startsWith("ssl.trustStore.")) {
                tls.put(key.replaceFirst("ssl", "ssl.quorum"), value);
            }
        });
        return tls;
    }

    /** Adds settings to the properties file of a node, or replaces them there. */
    public void amend(NodeName node, Map<String, String> changes) {
        Map<String, String> properties = new TreeMap<>(settings(node));
        properties.putAll(changes);
        write(node, properties);
    }

    private static void writeNumber(NodeName server, Path dataDir) {
        try {
            Files.createDirectories(dataDir);
            Files.writeString(dataDir.resolve("myid"), Integer.toString(server.zooKeeperNumber()));
        } catch (IOException e) {
            throw new CommandFailure("cannot write to " + dataDir + ": " + e.getMessage(), e);
        }
    }

    /**
     * Writes the properties file of every node of a cluster in KRaft mode. Each of them is a broker.
     *
     * @param controllerPorts the controller port of each node that is also a controller, by id
     * @param overrides returns the settings of a node, by its id
     */
    public void writeQuorumProperties(
            ClusterState state,
            SortedMap<Integer, Integer> controllerPorts,
            IntFunction<Map<String, String>> overrides) {
        for (int id : state.brokerPorts().keySet()) {
            Map<String, String> properties = quorumProperties(state, controllerPorts, id);
            properties.putAll(overrides.apply(id));
            write(NodeName.broker(id), properties);
        }
    }

    private Map<String, String> zooKeeperProperties(ClusterState state, NodeName server) {
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("tickTime", "2000");
        properties.put("dataDir", of(server).resolve("data").toString());
        String host = state.hostOf(server);
        int port = state.portOf(server);
        properties.putAll(security()
                .map(security -> security.zooKeeperServerSettings(host, port))
                .orElseGet(
                        () -> new TreeMap<>(Map.of("clientPort", Integer.toString(port), "clientPortAddress", host))));
        properties.put("maxClientCnxns", "0");
        properties.put("maxCnxns", "0");
        properties.put("admin.enableServer", "false");
        return properties;
    }

    Map<String, String> brokerProperties(ClusterState state, int id) {
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("broker.id", Integer.toString(id));
        properties.put("listeners", listener(state, id));
        properties.put("zookeeper.connect", state.zooKeeperConnect());
        properties.putAll(commonProperties(state, id));
        security().ifPresent(security -> {
            properties.putAll(security.brokerSettings());
            properties.putAll(security.zooKeeperClientSettings());
        });
        return properties;
    }

    Map<String, String> quorumProperties(ClusterState state, SortedMap<Integer, Integer> controllerPorts, int id) {
        Map<String, String> properties = new LinkedHashMap<>();
        boolean isVoter = controllerPorts.containsKey(id);
        properties.put("process.roles", isVoter ? "broker,controller" : "broker");
        properties.put("node.id", Integer.toString(id));
        properties.put(
                "listeners",
                listener(state, id)
                        + (isVoter
                                ? ",CONTROLLER://" + state.hostOf(NodeName.broker(id)) + ":" + controllerPorts.get(id)
                                : ""));
        properties.put("controller.listener.names", "CONTROLLER");
        properties.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
        properties.put(
                "controller.quorum.voters",
                controllerPorts.entrySet().stream()
                        .map(voter -> voter.getKey() + "@" + state.hostOf(NodeName.broker(voter.getKey())) + ":"
                                + voter.getValue())
                        .collect(Collectors.joining(",")));
        properties.putAll(commonProperties(state, id));
        return properties;
    }

    private String listener(ClusterState state, int id) {
        return (isSecured() ? LocalSecurity.PROTOCOL : "PLAINTEXT") + "://" + state.addressOf(NodeName.broker(id));
    }

    private Map<String, String> commonProperties(ClusterState state, int id) {
        int brokers = state.brokerPorts().size();
        String copies = Integer.toString(Math.min(INTERNAL_REPLICATION, brokers));
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("log.dirs", logDir(NodeName.broker(id), 1).toString());
        // This is Regent's default. It is written out so that Kafka's brokers in a comparison also recover on all
        // cores.
        properties.put(
                "num.recovery.threads.per.data.dir",
                Integer.toString(Runtime.getRuntime().availableProcessors()));
        properties.put("default.replication.factor", copies);
        properties.put("offsets.topic.replication.factor", copies);
        properties.put("transaction.state.log.replication.factor", copies);
        properties.put("transaction.state.log.min.isr", Integer.toString(Math.min(2, brokers)));
        // On a developer's machine a new group need not wait for more members.
        properties.put("group.initial.rebalance.delay.ms", "0");
        return properties;
    }

    private void write(NodeName node, Map<String, String> properties) {
        try {
            Files.createDirectories(of(node));
            if (properties.keySet().stream().anyMatch(SettingChanges::isSecret)) {
                PrivateFiles.write(properties(node), propertiesText(properties));
            } else {
                Files.writeString(properties(node), propertiesText(properties));
            }
        } catch (IOException e) {
            throw new CommandFailure("cannot write " + properties(node) + ": " + e.getMessage(), e);
        }
    }

    public static String propertiesText(Map<String, String> properties) {
        return properties.entrySet().stream()
                .map(entry -> escaped(entry.getKey()).replaceAll("[ :=#!]", "\\\\$0") + "=" + escaped(entry.getValue())
                        + "\n")
                .collect(Collectors.joining());
    }

    /** In a properties file, backslashes, control characters and characters beyond ASCII need an escape. */
    private static String escaped(String value) {
        return value.chars()
                .mapToObj(c -> c == '\\'
                        ? "\\\\"
                        : c >= ' ' && c < 128 ? String.valueOf((char) c) : String.format("\\u%04x", c))
                .collect(Collectors.joining());
    }

    /**
     * The log directories of the brokers that are outside the cluster's directory. {@link #purge} does not delete them.
     */
    public List<Path> externalLogDirs(ClusterState state) {
        return state.brokerPorts().keySet().stream()
                .flatMap(id -> logDirs(NodeName.broker(id)).stream())
                .filter(path -> !path.toAbsolutePath().normalize().startsWith(directory) && Files.exists(path))
                .toList();
    }

    /**
     * Deletes the files of all nodes, former ones too, the secrets and the state, and then the directory if it is
     * empty.
     */
    public void purge(ClusterState state) {
        try {
            for (NodeName node : nodesWithFiles(state)) {
                Utils.delete(of(node).toFile());
            }
            if (isSecured()) {
                Utils.delete(securityDirectory().toFile());
            }
            Files.deleteIfExists(directory.resolve(STATE + ClusterState.UNFINISHED));
            Files.deleteIfExists(state());
            Files.deleteIfExists(lock());
            String[] rest = directory.toFile().list();
            if (rest != null && rest.length == 0) {
                Files.delete(directory);
            }
        } catch (IOException e) {
            throw new CommandFailure("cannot purge " + directory + ": " + e.getMessage(), e);
        }
    }

    private Set<NodeName> nodesWithFiles(ClusterState state) {
        Set<NodeName> nodes = new HashSet<>(state.zooKeepers());
        state.brokerPorts().keySet().forEach(id -> nodes.add(NodeName.broker(id)));
        for (String name : Objects.requireNonNullElse(directory.toFile().list(), new String[0])) {
            if (NODE_DIRECTORY.matcher(name).matches() && Files.exists(properties(NodeName.parse(name)))) {
                nodes.add(NodeName.parse(name));
            }
        }
        return nodes;
    }
}
