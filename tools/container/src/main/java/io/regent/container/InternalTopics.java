package io.regent.container;

import com.google.common.primitives.Ints;
import io.regent.broker.RegentConfigs;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;

/**
 * Chooses the default number of replicas of the topics for offsets and transactions.
 *
 * <p>In doubt Kafka's default of three stays. Too many replicas fail visibly at the first use, whereas too few go
 * unnoticed until a broker is lost.
 *
 * <p>In each of these cases the broker may be alone, so the topics get a replica on each live broker, up to three:
 *
 * <ul>
 *   <li>The container runs its own ZooKeeper.
 *   <li>No {@code server.properties} is mounted, {@code broker.id} is not set, and the broker advertises only
 *       {@code localhost}.
 *   <li>No {@code server.properties} is mounted, and the container uses a feature of Bitnami's or wurstmeister's image,
 *       such as {@code KAFKA_CFG_ZOOKEEPER_CONNECT} or {@code KAFKA_CREATE_TOPICS}.
 * </ul>
 *
 * <p>Even then Kafka's default stays if other brokers can join and {@link #isReplicationWanted}. Other brokers can join
 * if ZooKeeper runs separately or {@code REGENT_ZOOKEEPER_PORT} is set. A replication factor of 2 in
 * {@code KAFKA_CREATE_TOPICS} does not count as asking for replication.
 */
final class InternalTopics {

    static final List<String> KEYS = List.of(
            "offsets.topic.replication.factor",
            "transaction.state.log.replication.factor",
            "transaction.state.log.min.isr");

    private static final int KAFKAS_REPLICAS = 3;

    private static final Pattern ON_LOOPBACK = Pattern.compile(".+://(localhost|127\\.0\\.0\\.1|\\[::1]):\\d+");

    private InternalTopics() {}

    /**
     * Whether the broker advertises no address at which another container could reach it. An id suggests a cluster on
     * the host's network.
     */
    static boolean isOnlyLocal(Draft draft) {
        List<String> advertised =
                Draft.words(draft.get(Draft.ADVERTISED_LISTENERS).orElse(""));
        return !draft.has("broker.id")
                && !advertised.isEmpty()
                && advertised.stream().allMatch(ON_LOOPBACK.asMatchPredicate());
    }

    /** Whether the user replicates topics by default, or asks anywhere for as many brokers as Kafka's default needs. */
    static boolean isReplicationWanted(Draft draft, List<CreatableTopic> firstTopics) {
        return number(draft, "default.replication.factor") > 1
                || number(draft, "min.insync.replicas") > 1
                || number(draft, "transaction.state.log.min.isr") > 1
                || KEYS.stream().anyMatch(key -> number(draft, key) >= KAFKAS_REPLICAS)
                || firstTopics.stream().anyMatch(topic -> topic.replicationFactor() >= KAFKAS_REPLICAS);
    }

    static void fitToLiveBrokers(Draft draft) {
        if (!unset(draft).isEmpty()) {
            draft.setDefault(RegentConfigs.INTERNAL_TOPICS_FIT_ENABLE_CONFIG, "true");
            draft.note(
                    "By default the internal topics get a replica on each broker that is live at their first use, up to "
                            + KAFKAS_REPLICAS);
        }
    }

    static void explainKafkasDefault(Draft draft) {
        List<String> unset = unset(draft);
        if (!unset.isEmpty()) {
            draft.note("By default the internal topics need " + KAFKAS_REPLICAS + " brokers; with fewer brokers set "
                    + variables(unset));
        }
    }

    /**
     * A value that is not a number may be a reference that a config provider resolves later, so it counts as
     * replication.
     */
    private static int number(Draft draft, String key) {
        return draft.has(key) ? draft.get(key).map(Ints::tryParse).orElse(KAFKAS_REPLICAS) : 1;
    }

    private static List<String> unset(Draft draft) {
        return KEYS.stream().filter(key -> !draft.has(key)).toList();
    }

    private static String variables(List<String> keys) {
        return keys.stream().map(Variables::nameOf).collect(Collectors.joining(", "));
    }
}
