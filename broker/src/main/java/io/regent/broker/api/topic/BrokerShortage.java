package io.regent.broker.api.topic;

import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.common.HealthFinding;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.coordinator.transaction.TransactionLogConfigs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs once for each key that topics cannot be created automatically, because there are fewer brokers than the key
 * demands. Clients repeat such a request several times a second. It also tells health checks about the internal topics.
 * Any thread; no call blocks.
 */
public final class BrokerShortage {
    private static final HealthFinding.Kind TOO_FEW_BROKERS = new HealthFinding.Kind(
            "too-few-brokers", "{} cannot be created, because {} is {} and {}; start more brokers{}{}");

    private static final Logger LOG = LoggerFactory.getLogger(BrokerShortage.class);

    /**
     * The brokers of a new cluster start within about this time of each other, and clients may come before the last of
     * them.
     */
    public static final Duration START_GAP = Duration.ofSeconds(10);

    /** How long a refusal counts as a problem, so that one stray client does not leave a cluster unhealthy. */
    static final Duration PROBLEM_LASTS = Duration.ofMinutes(5);

    private record Refusal(int brokers, String message, long atNs) {}

    /** The last refusal of each internal topic. */
    private final Map<String, Refusal> refusals = new ConcurrentHashMap<>();

    private final AbstractConfig config;
    private final MetadataCache metadata;
    private final IntSupplier liveBrokers;
    private final Duration startGap;

    /** The keys that were reported, or are about to be. */
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    /** When this broker started, or saw another one join during a shortage. */
    private volatile long lastStartNs = System.nanoTime();

    /**
     * @param liveBrokers returns the number of live brokers, without a controller-only node
     * @param startGap how long after a broker's start a shortage is not reported
     */
    public BrokerShortage(AbstractConfig config, MetadataCache metadata, IntSupplier liveBrokers, Duration startGap) {
        this.liveBrokers = liveBrokers;
        this.config = config;
        this.metadata = metadata;
        this.startGap = startGap;
    }

    /** The controller has refused the topic's replication factor, with this message. */
    void refused(String topic, String message) {
        int brokers = liveBrokers.getAsInt();
        if (Topic.isInternal(topic)) {
            refusals.put(topic, new Refusal(brokers, message, System.nanoTime()));
        }
        String key = AutoCreatedTopics.replicationKey(topic);
        if (!reported.add(key)) {
            return;
        }
        Predicate<MetadataSnapshot> isOutdated = now -> now.contains(topic) || liveBrokers.getAsInt() > brokers;
        long waitMs = startGap.minusNanos(System.nanoTime() - lastStartNs).toMillis();
        metadata.await(isOutdated, waitMs)
                .thenAccept(now -> {
                    if (isOutdated.test(now)) {
                        lastStartNs = System.nanoTime();
                        reported.remove(key);
                    } else {
                        LOG.warn("{}", explain(topic, brokers, message).sentence());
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
        reported.remove(AutoCreatedTopics.replicationKey(topic));
    }

    /** Explains each internal topic that a client has needed lately, and that still cannot be created. */
    public List<HealthFinding> problems(long nowNs) {
        MetadataSnapshot now = metadata.current();
        int brokers = liveBrokers.getAsInt();
        return refusals.entrySet().stream()
                .filter(each -> !now.contains(each.getKey())
                        && brokers <= each.getValue().brokers()
                        && nowNs - each.getValue().atNs() < PROBLEM_LASTS.toNanos())
                .map(each -> explain(each.getKey(), brokers, each.getValue().message()))
                .toList();
    }

    /** Explains why the first group would not work. Transactions are left out, since many clusters never have any. */
    public List<HealthFinding> warnings() {
        MetadataSnapshot now = metadata.current();
        String topic = Topic.GROUP_METADATA_TOPIC_NAME;
        int brokers = liveBrokers.getAsInt();
        return !now.contains(topic)
                        && brokers > 0
                        && brokers < AutoCreatedTopics.replicationFactor(config, topic, brokers)
                ? List.of(explain(topic, brokers, ""))
                : List.of();
    }

    private HealthFinding explain(String topic, int brokers, String message) {
        int replicas = AutoCreatedTopics.replicationFactor(config, topic, brokers);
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
        return TOO_FEW_BROKERS.of(
                effect,
                AutoCreatedTopics.replicationKey(topic),
                replicas,
                reason,
                replicas > 1 ? ", or lower that key" : "",
                replicas > 1 && lowerMinIsr ? " and " + minIsr : "");
    }
}
