package io.regent.zk.cluster;

import io.regent.metadata.znode.ConfigChangeZnode;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.metadata.znode.PersistentZnodes;
import io.regent.metadata.znode.TopicZnode;
import io.regent.metadata.znode.ZnodeSize;
import io.regent.zk.client.Calls;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import io.regent.zk.client.Znode;
import io.regent.zk.client.ZnodeAcls;
import io.regent.zk.store.Notifications;
import io.regent.zk.store.NotifiedWrite;
import io.regent.zk.store.ZnodeLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;

/**
 * Reads, changes and watches configuration overrides in ZooKeeper, over the node's session.
 *
 * <p>Each change is a {@link NotifiedWrite}. The class is thread-safe. Its futures complete on the session's thread,
 * and fail as those of {@link ClusterZnodes}.
 */
public final class EntityConfigs {

    private final ZkSession session;

    public EntityConfigs(ZkSession session) {
        this.session = session;
    }

    /** The topic does not exist. */
    public static final class NoSuchTopicException extends RuntimeException {
        NoSuchTopicException(String topic) {
            super("The topic '" + topic + "' does not exist.", null, false, false);
        }
    }

    /** The overrides of one entity; empty if there are none. */
    public CompletableFuture<Map<String, String>> read(EntityType type, String name) {
        return RetriedCall.call(
                session,
                ConfigZnode.path(type, name),
                handle -> handle.read(ConfigZnode.path(type, name)).thenApply(ClusterZnodes::config));
    }

    /** The overrides of these entities, by name. They are read in batches. */
    public CompletableFuture<SortedMap<String, Map<String, String>>> read(EntityType type, List<String> names) {
        return RetriedCall.call(session, handle -> readAll(handle, type, names));
    }

    /**
     * The overrides of all entities of a type, by name. For users this includes their clients, as
     * {@code USER/clients/CLIENT}.
     */
    public CompletableFuture<SortedMap<String, Map<String, String>>> all(EntityType type) {
        return RetriedCall.call(
                session,
                handle -> EntityNames.read(handle, type, session.settings().maxInFlight())
                        .thenCompose(names -> readAll(handle, type, names)));
    }

    private CompletableFuture<SortedMap<String, Map<String, String>>> readAll(
            ZkHandle handle, EntityType type, List<String> names) {
        List<String> paths =
                names.stream().map(name -> ConfigZnode.path(type, name)).toList();
        return Calls.readAll(handle, paths, session.settings().maxInFlight()).thenApply(read -> {
            SortedMap<String, Map<String, String>> configs = new TreeMap<>();
            for (int i = 0; i < names.size(); i++) {
                configs.put(names.get(i), ClusterZnodes.config(read.get(i)));
            }
            return configs;
        });
    }

    /**
     * Replaces the overrides of an entity by the result of {@code change}, and notifies all brokers.
     *
     * <p>{@code change} must be idempotent: it is called again after a conflict, and after a lost reply, when the write
     * may already have taken effect. An exception that it throws cancels the change and fails the future.
     *
     * @param name as in {@link ConfigZnode}; a topic must exist
     * @return the new overrides; fails as a {@link NotifiedWrite} does, or with {@link NoSuchTopicException}
     */
    public CompletableFuture<Map<String, String>> change(
            EntityType type, String name, UnaryOperator<Map<String, String>> change) {
        Change wanted = new Change(type, name, change);
        String entity = wanted.path().substring(ConfigZnode.ROOT.length() + 1);
        var notification =
                new ZnodeLayout.Notification(ConfigChangeZnode.SEQUENCE_PATH, ConfigChangeZnode.encode(entity));
        return RetriedCall.call(
                session,
                wanted.path(),
                handle -> new NotifiedWrite(session, handle, wanted.path(), notification, PersistentZnodes.PATHS)
                        .run(() -> attempt(handle, wanted)));
    }

    /**
     * Reports each changed entity, such as {@code topics/orders}, in the order of the changes and on the session's
     * thread. The existing notifications are reported too, now and in each new session.
     *
     * @param onUnknownChange runs if a notification cannot be read, so that any entity may have changed
     */
    public void watch(Consumer<String> onChange, Runnable onUnknownChange) {
        Notifications<String> changes =
                new Notifications<>(session, List.of(ConfigChangeZnode.PARENT), ConfigChangeZnode::decode);
        changes.watch(changes::readNew, news -> {
            news.keys().forEach(onChange);
            if (!news.isComplete()) {
                onUnknownChange.run();
            }
            session.handle().ifPresent(changes::removeOld);
        });
    }

    private record Change(EntityType type, String name, UnaryOperator<Map<String, String>> change) {
        String path() {
            return ConfigZnode.path(type, name);
        }
    }

    private static CompletableFuture<NotifiedWrite.Attempt<Map<String, String>>> attempt(
            ZkHandle handle, Change wanted) {
        List<String> paths = new ArrayList<>(List.of(wanted.path()));
        paths.addAll(optionalParents(wanted.type(), wanted.name()));
        // The topic's znode has a call of its own, since it may fill a response.
        CompletableFuture<Boolean> topicIsMissing = wanted.type() == EntityType.TOPICS
                ? handle.read(TopicZnode.path(wanted.name())).thenApply(Optional::isEmpty)
                : CompletableFuture.completedFuture(false);
        return handle.readAll(paths).thenCombine(topicIsMissing, (read, isMissing) -> {
            Map<String, String> next = new TreeMap<>(wanted.change().apply(ClusterZnodes.config(read.get(0))));
            if (isMissing) {
                throw new NoSuchTopicException(wanted.name());
            }
            byte[] data = ConfigZnode.encode(next);
            if (data.length > ZnodeSize.MAX_BYTES) {
                throw new IllegalArgumentException("The configuration of " + wanted.path() + " would be " + data.length
                        + " bytes; ZooKeeper accepts at most " + ZnodeSize.MAX_BYTES);
            }
            return new NotifiedWrite.Attempt<>(next, alternatives(wanted, read, next.isEmpty(), data));
        });
    }

    /**
     * Alternative multis for the change. Each removes fewer znodes than the one before, which fails if one of them has
     * children.
     */
    private static List<List<Op>> alternatives(Change wanted, List<Optional<Znode>> read, boolean empty, byte[] data) {
        List<List<Op>> alternatives = new ArrayList<>();
        Optional<Znode> found = read.get(0);
        boolean removable = empty && wanted.type() != EntityType.TOPICS && wanted.type() != EntityType.BROKERS;
        if (removable && found.isPresent()) {
            alternatives.addAll(removals(wanted.type(), found.get(), read));
        }
        List<Op> write = new ArrayList<>();
        if (wanted.type() == EntityType.TOPICS) {
            // If the topic is deleted meanwhile, no configuration may be left for a later topic of the same name.
            write.add(Op.check(TopicZnode.path(wanted.name()), -1));
        }
        if (found.isPresent()) {
            write.add(Op.setData(wanted.path(), data, found.get().version()));
        } else if (!removable) {
            List<String> parents = optionalParents(wanted.type(), wanted.name());
            for (int i = parents.size() - 1; i >= 0; i--) {
                if (read.get(i + 1).isEmpty()) {
                    write.add(create(parents.get(i), null, CreateMode.PERSISTENT));
                }
            }
            write.add(create(wanted.path(), data, CreateMode.PERSISTENT));
        }
        alternatives.add(write);
        return alternatives;
    }

    /**
     * Removes an entity without overrides, and its parents if they are empty then, so that unused znodes do not
     * accumulate.
     */
    private static List<List<Op>> removals(EntityType type, Znode znode, List<Optional<Znode>> read) {
        Op self = Op.delete(znode.path(), znode.version());
        if (type != EntityType.USERS || read.size() == 1) {
            return List.of(List.of(self));
        }
        List<List<Op>> removals = new ArrayList<>();
        Optional<Znode> clients = read.get(1);
        Optional<Znode> user = read.get(2);
        if (clients.isPresent()
                && user.isPresent()
                && ClusterZnodes.config(user).isEmpty()) {
            removals.add(List.of(
                    self,
                    Op.delete(clients.get().path(), -1),
                    Op.delete(user.get().path(), user.get().version())));
        }
        clients.ifPresent(parent -> removals.add(List.of(self, Op.delete(parent.path(), -1))));
        removals.add(List.of(self));
        return List.copyOf(removals);
    }

    private static Op create(String path, byte[] data, CreateMode mode) {
        return ZnodeAcls.create(path, data, mode);
    }

    /** The parents that are created with their first child, nearest first: those of groups, and of a user's clients. */
    private static List<String> optionalParents(EntityType type, String name) {
        if (type == EntityType.GROUPS) {
            return List.of(type.parent());
        }
        int clients = type == EntityType.USERS ? name.indexOf(EntityNames.CLIENTS + "/") : -1;
        if (clients < 0) {
            return List.of();
        }
        String user = ConfigZnode.path(type, name.substring(0, clients));
        return List.of(user + EntityNames.CLIENTS, user);
    }
}
