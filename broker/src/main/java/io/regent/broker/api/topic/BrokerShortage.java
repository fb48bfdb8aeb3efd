package io.regent.broker.api.topic;

import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.transaction.TransactionLogConfigs;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs once for each key that topics cannot be created automatically, because there are fewer brokers than the key
 * demands. Clients repeat such a request several times a second. Any thread; no call blocks.
 */
public final class BrokerShortage {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerShortage.class);

    /**
     * The brokers of a new cluster start within about this time of each other, and clients may come before the last of
     * them.
     */
    public static final Duration START_GAP = Duration.ofSeconds(10);

    private final AbstractConfig config;
    private final MetadataCache metadata;
    private final Duration startGap;

    /** The keys that were reported, or are about to be. */
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    /** When this broker started, or saw another one join during a shortage. */
    private volatile long lastStartNs = System.nanoTime();

    /** @param startGap how long after a broker's start a shortage is not reported */
    public BrokerShortage(AbstractConfig config, MetadataCache metadata, Duration startGap) {
        this.config = config;
        this.metadata = metadata;
        this.startGap = startGap;
    }

    /** The controller has refused the topic's replication factor, with this message. */
    void refused(String topic, String message) {
        String key = keyOf(topic);
        if (!reported.add(key)) {
            return;
        }
        int brokers = metadata.current().aliveBrokers().size();
        Predicate<MetadataSnapshot> isOutdated =
                now -> now.contains(topic) || now.aliveBrokers().size() > brokers;
        long waitMs = startGap.minusNanos(System.nanoTime() - lastStartNs).toMillis();
        metadata.await(isOutdated, waitMs)
                .thenAccept(now -> {
                    if (isOutdated.test(now)) {
                        lastStartNs = System.nanoTime();
                        reported.remove(key);
                    } else {
                        warn(topic, key, brokers, message);
                    }
                })
                .exceptionally(failure -> {
                    LOG.error(
                            "Cannot explain why topic {} was not created. The controller responded: {}",
                            topic,
                            message,
                            failure);
                    return null;
                });
    }

    /** A later shortage is reported again. */
    void created(String topic) {
        reported.remove(keyOf(topic));
    }

    private static String keyOf(String topic) {
        return switch (topic) {
            case Topic.GROUP_METADATA_TOPIC_NAME -> GroupCoordinatorConfig.OFFSETS_TOPIC_REPLICATION_FACTOR_CONFIG;
            case Topic.TRANSACTION_STATE_TOPIC_NAME ->
                TransactionLogConfigs.TRANSACTIONS_TOPIC_REPLICATION_FACTOR_CONFIG;
            default -> ReplicationConfigs.DEFAULT_REPLICATION_FACTOR_CONFIG;
        };
    }

    private void warn(String topic, String key, int brokers, String message) {
        int replicas = ((Number) config.values().get(key)).intValue();
        String effect = switch (topic) {
            case Topic.GROUP_METADATA_TOPIC_NAME -> "Consumer groups do not work: " + topic;
            case Topic.TRANSACTION_STATE_TOPIC_NAME -> "Transactions do not work: " + topic;
            default -> "Topic " + topic;
        };
        // Otherwise only the controller knows the reason: brokers are drained, or this one has no metadata.
        boolean isEvident = brokers > 0 && brokers < replicas;
        String reason = isEvident
                ? "only " + brokers + (brokers == 1 ? " broker is" : " brokers are") + " live"
                : "too few brokers are available (" + message + ")";
        String minIsr = TransactionLogConfigs.TRANSACTIONS_TOPIC_MIN_ISR_CONFIG;
        boolean lowerMinIsr = topic.equals(Topic.TRANSACTION_STATE_TOPIC_NAME) && config.getInt(minIsr) > brokers;
        LOG.warn(
                "{} cannot be created, because {} is {} and {}; start more brokers{}{}",
                effect,
                key,
                replicas,
                reason,
                replicas > 1 ? ", or lower that key" : "",
                replicas > 1 && lowerMinIsr ? " and " + minIsr : "");
    }
}
