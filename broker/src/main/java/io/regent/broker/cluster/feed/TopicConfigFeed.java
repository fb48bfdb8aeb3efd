package io.regent.broker.cluster.feed;

import com.google.common.collect.Maps;
import io.regent.broker.cluster.VersionedConfig;
import io.regent.broker.config.UnappliedSetting;
import io.regent.broker.log.SafeValues;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.log.manager.NewLogOverrides;
import io.regent.metadata.TieredTopics;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.zk.client.ZkUnreachableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies topics' configuration overrides from ZooKeeper to the logs: when a log is opened, and after each change.
 *
 * <p>Thread-safe, but {@link #forNewLog} may block on ZooKeeper for a limited time, so the ZooKeeper session's thread
 * must not call it. While a topic's configuration is unknown, because ZooKeeper cannot be reached or has lost it, its
 * logs delete nothing.
 */
public final class TopicConfigFeed implements EntityConfigCache.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(TopicConfigFeed.class);
    /**
     * How long creating a log may block on a slow ZooKeeper. After this time the log is created, but rejects writes
     * until its configuration arrives, so a producer without retries loses records. The wait ends early if the session
     * disconnects, because it delays the controller's next request, which may be a failover.
     */
    private static final long READ_WAIT_MS = 2_000;

    private static final long CONNECTION_CHECK_MS = 10;

    /**
     * How long the result of a read is reused: a request of the controller lists all partitions of a topic in a row.
     */
    private static final long MEMO_MS = 1_000;

    private static final Map<String, String> DELETE_NOTHING = Map.of(
            TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE,
            TopicConfig.RETENTION_MS_CONFIG, "-1",
            TopicConfig.RETENTION_BYTES_CONFIG, "-1");

    /** A read for a new log. It never fails: its result is empty if ZooKeeper has no readable configuration. */
    private record Read(
            String topic, Optional<Uuid> id, long atNs, CompletableFuture<Optional<VersionedConfig>> config) {
        boolean isReusableFor(String wanted, Optional<Uuid> wantedId) {
            boolean foundNothing = config.isDone() && config.join().isEmpty();
            return topic.equals(wanted)
                    && id.equals(wantedId)
                    && !foundNothing
                    && System.nanoTime() - atNs < TimeUnit.MILLISECONDS.toNanos(MEMO_MS);
        }
    }

    private final ConfigReader direct;
    private final LogManager logs;
    private final EntityConfigCache cache;
    private final Executor executor;
    private final BooleanSupplier connected;
    private final BooleanSupplier hasTieredStorage;

    /** By topic, its unapplied settings that decide deletion or durability. */
    private final Map<String, List<UnappliedSetting>> critical = new ConcurrentHashMap<>();

    private volatile Optional<Read> lastRead = Optional.empty();

    /** The last read that timed out. While it is pending, new logs do not wait for ZooKeeper. */
    private volatile CompletableFuture<?> overdue = CompletableFuture.completedFuture(null);

    /**
     * @param direct must complete its futures without {@code executor}, which may be waiting for a lock held by the
     *     thread that opens a log
     * @param executor applies changes one after the other, and completes the futures of {@code reader}
     * @param connected whether the session has a connection to ZooKeeper
     * @param hasTieredStorage whether the cluster has it. If not, the logs do not get a topic's key for it
     */
    TopicConfigFeed(
            ConfigReader direct,
            ConfigReader reader,
            Executor executor,
            BooleanSupplier connected,
            BooleanSupplier hasTieredStorage,
            LogManager logs) {
        this.hasTieredStorage = hasTieredStorage;
        this.executor = executor;
        this.connected = connected;
        this.direct = direct;
        this.logs = logs;
        this.cache = new EntityConfigCache(EntityType.TOPICS, reader, this);
    }

    EntityConfigCache cache() {
        return cache;
    }

    /** The overrides for an existing log, from the cache. */
    public Properties forFoundLog(String topic) {
        Optional<Map<String, String>> known = cache.lastKnown(topic);
        if (known.isEmpty()) {
            LOG.warn(
                    "ZooKeeper has no configuration of topic {}; retention and compaction are suspended until it has one",
                    topic);
            return untilKnown(topic);
        }
        return noted(topic, known.get());
    }

    /** The overrides for a log that is being created. They are provisional unless ZooKeeper responds promptly. */
    public NewLogOverrides forNewLog(String topic, Optional<Uuid> id) {
        // The last read may be that of a deleted topic. Without an id, only a remaining log shows that it is not.
        boolean isIdentified = id.isPresent() || logs.hasLogOf(topic);
        Read read = lastRead.filter(last -> isIdentified && last.isReusableFor(topic, id))
                .orElseGet(() -> new Read(topic, id, System.nanoTime(), read(topic)));
        lastRead = Optional.of(read);
        if (overdue.isDone() && !read.config.isDone()) {
            awaitWhileConnected(read);
            // The time for reuse starts now, so that a slow read is not repeated for each partition.
            lastRead = Optional.of(new Read(topic, id, System.nanoTime(), read.config));
        }
        if (!read.config.isDone()) {
            return new NewLogOverrides(untilKnown(topic), read.config.thenRunAsync(() -> applyLate(read), executor));
        }
        return NewLogOverrides.of(
                overridesAfter(read).map(overrides -> noted(topic, overrides)).orElseGet(() -> untilKnown(topic)));
    }

    /** Repeats the read for as long as ZooKeeper is unreachable. Each attempt lasts for the connection timeout. */
    private CompletableFuture<Optional<VersionedConfig>> read(String topic) {
        CompletableFuture<Optional<VersionedConfig>> result = new CompletableFuture<>();
        attempt(topic, result);
        return result;
    }

    private void attempt(String topic, CompletableFuture<Optional<VersionedConfig>> result) {
        var _ = direct.read(EntityType.TOPICS, Set.of(topic)).whenComplete((read, failure) -> {
            if (failure == null) {
                result.complete(Optional.ofNullable(read.get(topic)).filter(VersionedConfig::exists));
            } else if (Errors.maybeUnwrapException(failure) instanceof ZkUnreachableException) {
                LOG.warn(
                        "Cannot read the configuration of topic {}; its new partitions reject writes until ZooKeeper responds",
                        topic);
                attempt(topic, result);
            } else {
                LOG.warn(
                        "Cannot read the configuration of topic {}; retention and compaction of its new logs are suspended until a retry succeeds",
                        topic,
                        failure);
                result.complete(Optional.empty());
            }
        });
    }

    private void awaitWhileConnected(Read read) {
        for (long waitedMs = 0; waitedMs < READ_WAIT_MS && connected.getAsBoolean(); waitedMs += CONNECTION_CHECK_MS) {
            try {
                read.config.get(CONNECTION_CHECK_MS, TimeUnit.MILLISECONDS);
                return;
            } catch (ExecutionException | TimeoutException e) {
                overdue = read.config;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private void applyLate(Read read) {
        overridesAfter(read).ifPresent(overrides -> logs.updateConfig(read.topic, noted(read.topic, overrides)));
    }

    /** Returns the overrides from a completed read, unless the cache has newer ones. */
    private Optional<Map<String, String>> overridesAfter(Read read) {
        return read.config.join().map(config -> {
            cache.add(Map.of(read.topic, config));
            return cache.lastKnown(read.topic).orElse(config.overrides());
        });
    }

    /**
     * Returns the last known overrides with retention and compaction turned off, because the overrides may belong to a
     * deleted topic of the same name.
     */
    private Properties untilKnown(String topic) {
        cache.readLater(topic);
        if (cache.isUnreadable(topic)) {
            return noted(topic, SafeValues.ofUnreadable(cache.lastKnown(topic), key -> key));
        }
        Properties properties = effective(cache.lastKnown(topic).orElse(Map.of()));
        properties.putAll(DELETE_NOTHING);
        return properties;
    }

    /** The topics with open logs, and those that have none here for as long as they are tiered. */
    @Override
    public Optional<Set<String>> names() {
        return Optional.of(
                Stream.concat(logs.topics().stream(), logs.tiered().stream().map(TopicPartition::topic))
                        .collect(Collectors.toSet()));
    }

    @Override
    public boolean needs(String topic) {
        return logs.hasLogOf(topic)
                || logs.tiered().stream()
                        .anyMatch(partition -> partition.topic().equals(topic));
    }

    /** Returns the overrides for the logs, and remembers for {@link #critical} which of them they will refuse. */
    private Properties noted(String topic, Map<String, String> overrides) {
        List<UnappliedSetting> found = UnappliedSetting.ofTopic(Maps.filterKeys(overrides, SafeValues::isCritical));
        if (found.isEmpty()) {
            critical.remove(topic);
        } else {
            critical.put(topic, found);
        }
        return effective(overrides);
    }

    private Properties effective(Map<String, String> overrides) {
        Properties properties = Utils.mkProperties(overrides);
        if (TieredTopics.isTiered(overrides) && !hasTieredStorage.getAsBoolean()) {
            properties.remove(TieredTopics.KEY);
        }
        return properties;
    }

    /** The unapplied settings that decide deletion or durability, each with its topics that have a log here. */
    Map<UnappliedSetting, List<String>> critical() {
        Set<String> present = critical.isEmpty() ? Set.of() : names().orElseThrow();
        Map<UnappliedSetting, List<String>> topics = new HashMap<>();
        Maps.filterKeys(critical, present::contains)
                .forEach((topic, settings) ->
                        settings.forEach(setting -> topics.computeIfAbsent(setting, first -> new ArrayList<>())
                                .add(topic)));
        return topics;
    }

    @Override
    public void unreadable(String topic, Optional<Map<String, String>> lastKnown) {
        logs.updateConfig(topic, noted(topic, SafeValues.ofUnreadable(lastKnown, key -> key)));
    }

    @Override
    public void configured(String topic, Map<String, String> overrides) {
        logs.updateConfig(topic, noted(topic, overrides));
        LOG.info("Applied the configuration of topic {}: {}", topic, overrides);
    }
}
