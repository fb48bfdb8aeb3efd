package io.regent.local.cluster;

import io.regent.broker.RegentConfigs;
import io.regent.local.FreePorts;
import io.regent.local.LocalSecurity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings in which the brokers of a local cluster differ from what {@code cluster up} generates.
 *
 * <p>The brokers' properties files are the only record of them, so a setting that was edited there counts too.
 * Immutable.
 */
public final class ClusterOverrides {
    public static final ClusterOverrides NONE = new ClusterOverrides(Map.of(), Map.of());

    private static final String ZOOKEEPER_CONNECT = "zookeeper.connect";
    private static final Pattern LOOPBACK_PAGE = Pattern.compile("127\\.0\\.0\\.1:(\\d{1,5})");

    /** Two brokers cannot share a value of these keys, so an added broker does not inherit one. */
    private static final Set<String> UNIQUE = Set.of(
            "broker.id",
            "node.id",
            "listeners",
            "advertised.listeners",
            "log.dirs",
            RegentConfigs.ADMIN_LISTENER_CONFIG);

    private final Map<Integer, Map<String, String>> byBroker;
    private final Map<String, String> shared;

    private ClusterOverrides(Map<Integer, Map<String, String>> byBroker, Map<String, String> shared) {
        this.byBroker = Map.copyOf(byBroker);
        this.shared = Map.copyOf(shared);
    }

    /**
     * Reads the overrides of a stopped cluster.
     *
     * @param stored the nodes and ports for which the files were written
     * @param next the nodes and ports with which the cluster starts
     */
    public static ClusterOverrides read(ClusterFiles files, ClusterState stored, ClusterState next) {
        Map<Integer, Map<String, String>> byBroker = new HashMap<>();
        files.brokerSettings(stored).forEach((id, settings) -> {
            Map<String, String> own = new HashMap<>(settings);
            files.brokerProperties(stored, id).forEach(own::remove);
            own.entrySet().removeIf(setting -> isGenerated(setting.getKey(), setting.getValue(), files, stored, id));
            own.computeIfPresent(ZOOKEEPER_CONNECT, (key, connect) -> withServers(connect, stored, next));
            byBroker.put(id, own);
        });
        return new ClusterOverrides(byBroker, shared(byBroker.values()));
    }

    private static boolean isGenerated(String key, String value, ClusterFiles files, ClusterState stored, int id) {
        NodeName broker = NodeName.broker(id);
        return switch (key) {
            // The cluster's directory was moved or copied, and the data with it.
            case "log.dirs" -> value.endsWith("/" + broker + "/data") && Files.isDirectory(files.logDir(broker, 1));
            case RegentConfigs.ADMIN_LISTENER_CONFIG -> isReplaceablePage(value, stored.portOf(broker));
            case "ssl.keystore.location", "ssl.truststore.location", "zookeeper.ssl.truststore.location" ->
                files.isSecured()
                        && isInSecurityDirectory(
                                value, files.brokerProperties(stored, id).get(key));
            default -> false;
        };
    }

    /**
     * Whether the value names the generated file, in the place where the cluster's directory was before a move or a
     * copy.
     */
    private static boolean isInSecurityDirectory(String value, String generated) {
        if (!value.endsWith(
                "/" + ClusterFiles.SECURITY + "/" + Path.of(generated).getFileName())) {
            return false;
        }
        Path file = Path.of(value);
        return Files.notExists(file) || LocalSecurity.existsIn(file.getParent());
    }

    /** A page at an unusual port keeps it while it is free. */
    private static boolean isReplaceablePage(String address, int brokerPort) {
        Matcher loopback = LOOPBACK_PAGE.matcher(address);
        if (!loopback.matches()) {
            return false;
        }
        int port = Integer.parseInt(loopback.group(1));
        return port == brokerPort + LocalCluster.PAGE_PORT || !FreePorts.isFree(port);
    }

    /** A chroot in the cluster's own ZooKeeper follows it to another port. */
    private static String withServers(String connect, ClusterState stored, ClusterState next) {
        int chroot = connect.indexOf('/');
        boolean isOwn = chroot > 0
                && connect.substring(0, chroot)
                        .replace("localhost", "127.0.0.1")
                        .equals(stored.zooKeeperConnect());
        return isOwn && !next.zooKeeperPorts().equals(stored.zooKeeperPorts())
                ? next.zooKeeperConnect() + connect.substring(chroot)
                : connect;
    }

    private static Map<String, String> shared(Collection<Map<String, String>> brokers) {
        Map<String, String> shared = new HashMap<>(brokers.stream().findFirst().orElse(Map.of()));
        brokers.forEach(own -> shared.entrySet().retainAll(own.entrySet()));
        shared.entrySet()
                .removeIf(setting ->
                        UNIQUE.contains(setting.getKey()) && !setting.getValue().isEmpty());
        return shared;
    }

    /** A copy in which no broker overrides the {@code removed} keys, and each has the {@code added} settings. */
    public ClusterOverrides with(Map<String, String> added, Collection<String> removed) {
        Map<Integer, Map<String, String>> changed = new HashMap<>();
        byBroker.forEach((id, own) -> changed.put(id, edited(own, added, removed)));
        return new ClusterOverrides(changed, edited(shared, added, removed));
    }

    private static Map<String, String> edited(
            Map<String, String> settings, Map<String, String> added, Collection<String> removed) {
        Map<String, String> edited = new HashMap<>(settings);
        removed.forEach(edited::remove);
        edited.putAll(added);
        return edited;
    }

    /** A broker that is added to the cluster gets the {@link #shared} overrides. */
    public SortedMap<String, String> of(int brokerId) {
        return new TreeMap<>(byBroker.getOrDefault(brokerId, shared));
    }

    /** The overrides that all brokers have. */
    public SortedMap<String, String> shared() {
        return new TreeMap<>(shared);
    }
}
