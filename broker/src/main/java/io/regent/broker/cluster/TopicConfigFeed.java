package io.regent.broker.cluster;

import io.regent.broker.log.manager.LogManager;
import io.regent.controller.zk.registry.VersionedConfig;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.TopicConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies topics' configuration overrides from ZooKeeper to the logs: when a log is opened, and after each change.
 *
 * <p>Thread-safe, but {@link #forNewLog} may block on ZooKeeper for a limited time, so the ZooKeeper session's thread must not call
 * it. While a topic's configuration is unknown, because ZooKeeper cannot be reached or has lost it, its logs delete nothing.
 */
public final class TopicConfigFeed implements EntityConfigCache.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(TopicConfigFeed.class);
    /** How long opening a log may block on ZooKeeper. */
    private static final long READ_TIMEOUT_MS = 5_000;
    /** How long the result of a read is reused: a request of the controller lists all partitions of a topic in a row. */
    private static final long MEMO_MS = 1_000;

    private static final Map<String, String> DELETE_NOTHING = Map.of(
            TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE,
            TopicConfig.RETENTION_MS_CONFIG, "-1",
            TopicConfig.RETENTION_BYTES_CONFIG, "-1");

    private record Memo(String topic, long atNs) {
        boolean holds() {
            return System.nanoTime() - atNs < TimeUnit.MILLISECONDS.toNanos(MEMO_MS);
        }
    }

    private final ConfigReader direct;
    private final LogManager logs;
    private final EntityConfigCache cache;
    private volatile Optional<Memo> lastRead = Optional.empty();
    private volatile Optional<Memo> lastFailure = Optional.empty();

    /**
     * @param direct completes its futures without the executor of {@code reader}. The thread that opens a log holds a lock for
     *     which that executor may be waiting
     */
    TopicConfigFeed(ConfigReader direct, ConfigReader reader, LogManager logs) {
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
        return properties(known.get());
    }

    /** The overrides for a log that is being created. */
    public Properties forNewLog(String topic) {
        if (lastRead.filter(read -> read.topic.equals(topic) && read.holds()).isPresent() || isReadNow(topic)) {
            return cache.lastKnown(topic).map(TopicConfigFeed::properties).orElseGet(() -> untilKnown(topic));
        }
        return untilKnown(topic);
    }

    private boolean isReadNow(String topic) {
        if (lastFailure.filter(Memo::holds).isPresent()) {
            return false;
        }
        try {
            VersionedConfig read = direct.read(EntityType.TOPICS, Set.of(topic))
                    .get(READ_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .get(topic);
            if (read != null && read.exists()) {
                cache.add(Map.of(topic, read));
                lastRead = Optional.of(new Memo(topic, System.nanoTime()));
                return true;
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "Cannot read the configuration of topic {}; retention and compaction of its new logs are suspended until a retry succeeds",
                    topic,
                    e);
            lastFailure = Optional.of(new Memo(topic, System.nanoTime()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    /** The last known overrides, without those that delete records: they may be from a deleted topic of the same name. */
    private Properties untilKnown(String topic) {
        cache.readLater(topic);
        Properties properties = properties(cache.lastKnown(topic).orElse(Map.of()));
        properties.putAll(DELETE_NOTHING);
        return properties;
    }

    /** The topics with open logs. */
    @Override
    public Optional<Set<String>> names() {
        return Optional.of(
                logs.allLogs().stream().map(log -> log.topicPartition().topic()).collect(Collectors.toSet()));
    }

    @Override
    public void configured(String topic, Map<String, String> overrides) {
        logs.updateConfig(topic, properties(overrides));
        LOG.info("Applied the configuration of topic {}: {}", topic, overrides);
    }

    private static Properties properties(Map<String, String> overrides) {
        Properties properties = new Properties();
        properties.putAll(overrides);
        return properties;
    }
}
