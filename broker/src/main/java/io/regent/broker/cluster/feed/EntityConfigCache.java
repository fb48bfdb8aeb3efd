package io.regent.broker.cluster.feed;

import io.regent.broker.cluster.VersionedConfig;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Caches the latest configuration of each entity of one type, and passes changes to a listener.
 *
 * <p>A configuration stays in force until a newer one has been read. A znode that is missing, or older than the cached
 * one, means that ZooKeeper has lost data, not that a setting was removed. Falling back to defaults could delete
 * records that the setting keeps.
 *
 * <p>Thread-safe; no call blocks. A failed read is repeated with the next {@link #retry}.
 *
 * <p>That rule is why configurations have this cache, and do not use {@code SharedStore}.
 */
final class EntityConfigCache {
    private static final Logger LOG = LoggerFactory.getLogger(EntityConfigCache.class);

    /** Applies the configuration of entities. Called by one thread at a time. */
    interface Listener {
        /** The names of the entities that it needs now; empty for all. */
        Optional<Set<String>> names();

        /** Whether {@link #names} includes this entity. A listener with many names knows that without listing them. */
        default boolean needs(String name) {
            return names().map(names -> names.contains(name)).orElse(true);
        }

        /** Applies an entity's new configuration. May be called again with the same one. */
        void configured(String name, Map<String, String> overrides);

        /** The znode of a topic or broker cannot be parsed. {@link #configured} follows once it is repaired. */
        default void unreadable(String name, Optional<Map<String, String>> lastKnown) {}
    }

    private final EntityType type;
    private final ConfigReader reader;
    private final Listener listener;
    private final Map<String, VersionedConfig> known = new ConcurrentHashMap<>();
    /** Entities to be read again, with the next retry. */
    private final Set<String> due = ConcurrentHashMap.newKeySet();

    /** The topics or brokers whose znodes cannot be parsed. They stay due, since a repair may send no notification. */
    private final Set<String> unreadable = ConcurrentHashMap.newKeySet();

    /** The topics that had no configuration at their last read. They stay due. */
    private final Set<String> absent = ConcurrentHashMap.newKeySet();

    private volatile boolean allDue;
    /** The last warning about a failed read or missing znodes, so that it is not logged again with each retry. */
    private volatile String lastWarning = "";

    EntityConfigCache(EntityType type, ConfigReader reader, Listener listener) {
        this.type = type;
        this.reader = reader;
        this.listener = listener;
    }

    /** Adds configurations that were read elsewhere and are in force already. */
    void add(Map<String, VersionedConfig> read) {
        read.forEach(this::update);
    }

    /** Adds configurations that were read elsewhere, and passes them to the listener on this thread. */
    void apply(Map<String, VersionedConfig> read) {
        add(read);
        read.forEach(this::notifyListener);
    }

    /** The latest overrides; empty if there has never been a znode. */
    Optional<Map<String, String>> lastKnown(String name) {
        return Optional.ofNullable(known.get(name)).map(VersionedConfig::overrides);
    }

    /**
     * Handles a change notification. {@code entity} is its path as in {@code /config/changes}, and may be of another
     * type.
     */
    void changed(String entity) {
        String prefix = type.parent().substring(ConfigZnode.ROOT.length() + 1) + "/";
        if (entity.startsWith(prefix)) {
            String name = entity.substring(prefix.length());
            if (listener.needs(name)) {
                read(Set.of(name));
            }
        }
    }

    /** Reads an entity's configuration with the next retry. */
    void readLater(String name) {
        due.add(name);
    }

    /** Reads all configurations with the next retry, since changes may have been missed. */
    void readAllLater() {
        allDue = true;
    }

    /** Reads what is due. Called periodically. */
    void retry() {
        Optional<Set<String>> needed = listener.names();
        needed.ifPresent(names -> {
            known.keySet().retainAll(names);
            unreadable.retainAll(names);
        });
        due.addAll(unreadable);
        if (!allDue) {
            read(List.copyOf(due));
            return;
        }
        allDue = false;
        CompletableFuture<Set<String>> all = needed.map(CompletableFuture::completedFuture)
                .orElseGet(() -> reader.names(type).thenApply(names -> {
                    Set<String> either = new HashSet<>(known.keySet());
                    either.addAll(names);
                    return either;
                }));
        var _ = all.whenComplete((names, failure) -> {
            if (failure == null) {
                read(names);
            } else {
                allDue = true;
                warnOfFailure(failure);
            }
        });
    }

    /** Reads these configurations now. */
    void read(Collection<String> names) {
        if (names.isEmpty()) {
            return;
        }
        var _ = reader.read(type, names).whenComplete((read, failure) -> {
            if (failure != null) {
                due.addAll(names);
                warnOfFailure(failure);
                return;
            }
            due.removeAll(names);
            Set<String> missing = new TreeSet<>();
            if (!isRemovedWhenEmpty()) {
                names.stream().filter(name -> !read.containsKey(name)).forEach(this::markUnreadable);
            }
            read.forEach((name, config) -> {
                boolean wasUnreadable = unreadable.remove(name);
                if (update(name, config)) {
                    notifyListener(name, config);
                    if (!config.exists()) {
                        known.remove(name, config);
                    }
                } else if (type == EntityType.TOPICS && !config.exists()) {
                    missing.add(name);
                } else if (wasUnreadable) {
                    // The damaged znode was deleted.
                    notifyListener(name, known.getOrDefault(name, config));
                }
            });
            // Entities that are not needed any more are not read again.
            if (!missing.isEmpty()) {
                listener.names().ifPresent(missing::retainAll);
            }
            due.addAll(missing);
            names.forEach(absent::remove);
            absent.addAll(missing);
            warnOfMissing(missing);
        });
    }

    void markUnreadable(String name) {
        if (unreadable.add(name)) {
            listener.unreadable(name, lastKnown(name));
        }
    }

    Set<String> absent() {
        return Set.copyOf(absent);
    }

    boolean isUnreadable(String name) {
        return unreadable.contains(name);
    }

    private void notifyListener(String name, VersionedConfig config) {
        try {
            listener.configured(name, config.overrides());
        } catch (RuntimeException e) {
            LOG.error("Failed to apply the configuration in {}", ConfigZnode.path(type, name), e);
        }
    }

    /**
     * Caches this configuration unless a newer one is known. True if it is in force now, even if it has not changed.
     */
    private boolean update(String name, VersionedConfig read) {
        if (!read.exists() && !isRemovedWhenEmpty()) {
            return false;
        }
        return known.merge(name, read, (before, now) -> now.changedAt() >= before.changedAt() ? now : before)
                .equals(read);
    }

    /** Topics and brokers keep their znodes when their last override is removed. */
    private boolean isRemovedWhenEmpty() {
        return type != EntityType.TOPICS && type != EntityType.BROKERS;
    }

    private void warnOfFailure(Throwable failure) {
        warn("Cannot read the configuration in " + type.parent() + ": "
                + Errors.maybeUnwrapException(failure).getMessage()
                + ". The last known configuration stays in force, and the read is retried");
    }

    private void warnOfMissing(Set<String> missing) {
        warn(
                missing.isEmpty()
                        ? ""
                        : "ZooKeeper has no configuration of the topics " + missing
                                + "; their last known configuration stays in force");
    }

    private void warn(String warning) {
        if (!warning.isEmpty() && !warning.equals(lastWarning)) {
            LOG.warn("{}", warning);
        }
        lastWarning = warning;
    }
}
