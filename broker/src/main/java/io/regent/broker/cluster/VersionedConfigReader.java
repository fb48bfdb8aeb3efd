package io.regent.broker.cluster;

import io.regent.metadata.znode.BadZnodeException;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.metadata.znode.TopicZnode;
import io.regent.zk.client.Calls;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import io.regent.zk.cluster.EntityNames;
import io.regent.zk.store.ClusterIdCheck;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.common.PathUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads current configuration overrides with the zxid of their last change, so that a cache can tell newer ones from
 * older ones.
 *
 * <p>Reads include all earlier writes. They fail if ZooKeeper holds another cluster or none, as after a start without
 * its data: then a missing configuration does not mean that it was removed. Thread-safe. Futures complete on the
 * session's thread, and fail as those of {@code ClusterZnodes}.
 */
public final class VersionedConfigReader {

    private static final Logger LOG = LoggerFactory.getLogger(VersionedConfigReader.class);

    private final ZkSession session;
    private final String clusterId;

    /** The zxid at which each damaged znode was logged, so that repeated reads do not log it again. */
    private final Map<String, Long> logged = new ConcurrentHashMap<>();

    public VersionedConfigReader(ZkSession session, String clusterId) {
        this.session = session;
        this.clusterId = clusterId;
    }

    /** The names of all entities of a type. For users this includes their clients, as {@code USER/clients/CLIENT}. */
    public CompletableFuture<List<String>> names(EntityType type) {
        return RetriedCall.call(
                session,
                handle -> ClusterIdCheck.require(handle, clusterId)
                        .thenCompose(ours -> EntityNames.read(
                                handle, type, session.settings().maxInFlight())));
    }

    /** The stored configurations of these entities, by name. One that cannot be parsed is logged and left out. */
    public CompletableFuture<Map<String, VersionedConfig>> read(EntityType type, Collection<String> names) {
        List<String> wanted = names.stream()
                .distinct()
                .filter(name -> isValidName(type, name))
                .toList();
        return RetriedCall.call(
                session,
                handle -> ClusterIdCheck.require(handle, clusterId)
                        .thenCompose(ours -> readAll(handle, paths(type, wanted)))
                        .thenCompose(read -> withAbsent(handle, type, wanted, read)));
    }

    private static boolean isValidName(EntityType type, String name) {
        try {
            PathUtils.validatePath(ConfigZnode.path(type, name));
            return true;
        } catch (IllegalArgumentException e) {
            LOG.warn("Ignoring {} in {}, which is not a valid znode name: {}", name, type.parent(), e.getMessage());
            return false;
        }
    }

    private static List<String> paths(EntityType type, List<String> names) {
        return names.stream().map(name -> ConfigZnode.path(type, name)).toList();
    }

    private CompletableFuture<List<Optional<Znode>>> readAll(ZkHandle handle, List<String> paths) {
        return Calls.readAll(handle, paths, session.settings().maxInFlight());
    }

    private CompletableFuture<Map<String, VersionedConfig>> withAbsent(
            ZkHandle handle, EntityType type, List<String> names, List<Optional<Znode>> read) {
        Map<String, VersionedConfig> stored = new TreeMap<>();
        List<String> absent = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            read.get(i)
                    .ifPresentOrElse(
                            znode -> decode(znode).ifPresent(config -> stored.put(name, config)),
                            () -> absent.add(name));
        }
        Set<String> paths = new LinkedHashSet<>();
        absent.forEach(name -> paths.addAll(evidence(type, name)));
        return readAll(handle, List.copyOf(paths)).thenApply(found -> {
            Map<String, Znode> evidence = new HashMap<>();
            found.forEach(znode -> znode.ifPresent(there -> evidence.put(there.path(), there)));
            absent.forEach(name -> stored.put(name, absent(type, name, evidence)));
            return stored;
        });
    }

    /**
     * The znodes that show when a missing configuration was removed: the topic's znode, if it is a topic's, and the
     * parents, nearest first.
     */
    private static List<String> evidence(EntityType type, String name) {
        if (type == EntityType.TOPICS) {
            return List.of(TopicZnode.path(name), type.parent());
        }
        List<String> above = new ArrayList<>();
        String path = ConfigZnode.path(type, name);
        while (!path.equals(ConfigZnode.ROOT)) {
            path = path.substring(0, path.lastIndexOf('/'));
            above.add(path);
        }
        return List.copyOf(above);
    }

    private static VersionedConfig absent(EntityType type, String name, Map<String, Znode> evidence) {
        Optional<Znode> nearest = evidence(type, name).stream()
                .filter(evidence::containsKey)
                .findFirst()
                .map(evidence::get);
        if (type == EntityType.TOPICS) {
            Optional<Znode> topic = Optional.ofNullable(evidence.get(TopicZnode.path(name)));
            Optional<Znode> parent = Optional.ofNullable(evidence.get(type.parent()));
            // Some tools create topics without a configuration.
            boolean needsNone =
                    topic.filter(found -> !hasLostConfig(name, found, parent)).isPresent();
            return new VersionedConfig(
                    Map.of(), needsNone, topic.map(Znode::czxid).orElse(0L));
        }
        return new VersionedConfig(
                Map.of(), false, nearest.map(Znode::changedAt).orElse(0L));
    }

    /**
     * Whether a topic's configuration has been removed, with all others or alone. A tool that creates a topic together
     * with its id, as Kafka and Regent do, writes its configuration first. A rewritten topic may have got its id later.
     */
    private static boolean hasLostConfig(String name, Znode topic, Optional<Znode> parent) {
        if (parent.filter(found -> found.czxid() <= topic.czxid()).isEmpty()) {
            return true;
        }
        try {
            return topic.version() == 0
                    && TopicZnode.decode(name, topic.data()).id().isPresent();
        } catch (BadZnodeException reportedByController) {
            return false;
        }
    }

    private Optional<VersionedConfig> decode(Znode znode) {
        try {
            return Optional.of(
                    new VersionedConfig(ConfigZnode.decode(znode.path(), znode.data()), true, znode.changedAt()));
        } catch (BadZnodeException e) {
            if (!Objects.equals(logged.put(znode.path(), znode.changedAt()), znode.changedAt())) {
                LOG.error("{}; it is not applied until it is repaired", e.getMessage());
            }
            return Optional.empty();
        }
    }
}
