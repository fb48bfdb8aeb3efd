package io.regent.broker.group.settings;

import static org.apache.kafka.common.config.ConfigDef.Range.atLeast;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigException;

/**
 * The keys of consumer and streams groups that Kafka 4.4 has beyond those of 3.9. They are defined here again, so that
 * a broker without groups loads none of Kafka 4's classes; a test compares the definitions. Stateless.
 */
public final class GroupKeys {
    public static final String CONSUMER = "group.consumer.";
    public static final String STREAMS = "group.streams.";
    public static final String ASSIGNMENT_INTERVAL = "assignment.interval.ms";
    public static final String SESSION_TIMEOUT = "session.timeout.ms";
    public static final String HEARTBEAT_INTERVAL = "heartbeat.interval.ms";

    public static final String CONSUMER_ASSIGNORS = CONSUMER + "assignors";
    public static final String STREAMS_ASSIGNORS = STREAMS + "assignors";
    public static final String CONSUMER_ASSIGNMENT_INTERVAL = CONSUMER + ASSIGNMENT_INTERVAL;
    public static final String STREAMS_ASSIGNMENT_INTERVAL = STREAMS + ASSIGNMENT_INTERVAL;
    public static final String BACKGROUND_THREADS = "group.coordinator.background.threads";

    /** Regent's own limit for the memory of these groups. The broker defines it with its other keys. */
    public static final String MAX_BYTES = "regent.groups.max.bytes";

    /** The defaults of Kafka 4.4 that replace those in the definitions of 3.9. */
    public static final Map<String, Object> NEWER_DEFAULTS = Map.of(CONSUMER + "migration.policy", "bidirectional");

    private static final Set<String> BUILT_IN_ASSIGNORS = Set.of(
            "uniform",
            "range",
            "sticky",
            "org.apache.kafka.coordinator.group.assignor.UniformAssignor",
            "org.apache.kafka.coordinator.group.assignor.RangeAssignor");

    private GroupKeys() {}

    /** Adds the keys to a definition, and returns it. */
    public static ConfigDef define(ConfigDef keys) {
        for (String type : List.of(CONSUMER, STREAMS)) {
            bounded(
                    keys,
                    type,
                    ASSIGNMENT_INTERVAL,
                    1_000,
                    0,
                    15_000,
                    "The least time between two target assignments of a group.");
            keys.defineInternal(
                    type + "assignor.offload.enable",
                    ConfigDef.Type.BOOLEAN,
                    true,
                    null,
                    Importance.MEDIUM,
                    "Whether assignors run on background threads.");
        }
        bounded(
                keys,
                STREAMS,
                SESSION_TIMEOUT,
                45_000,
                45_000,
                60_000,
                "The time without a heartbeat after which a member is removed.");
        bounded(
                keys,
                STREAMS,
                HEARTBEAT_INTERVAL,
                5_000,
                5_000,
                15_000,
                "The time between two heartbeats of a member.");
        number(keys, BACKGROUND_THREADS, 2, 1, "The number of threads that match regular expressions.");
        number(
                keys,
                "group.coordinator.cached.buffer.max.bytes",
                1_048_588,
                524_288,
                "The largest write buffer that is reused.");
        number(keys, STREAMS + "max.size", Integer.MAX_VALUE, 1, "The most members of a streams group.");
        number(keys, STREAMS + "num.standby.replicas", 0, 0, "The standby replicas of each task.");
        number(keys, STREAMS + "max.standby.replicas", 2, 0, "The most standby replicas that a group may set.");
        number(keys, STREAMS + "initial.rebalance.delay.ms", 3_000, 0, "How long a new group waits for more members.");
        internal(keys, CONSUMER + "regex.refresh.interval.ms", 600_000, 10_000);
        internal(keys, STREAMS + "task.offset.interval.ms", 60_000, 1);
        internal(keys, STREAMS + "min.task.offset.interval.ms", 15_000, 1);
        internal(keys, STREAMS + "num.warmup.replicas", 2, 0);
        internal(keys, STREAMS + "max.warmup.replicas", 20, 0);
        return keys.define(
                        STREAMS_ASSIGNORS,
                        ConfigDef.Type.LIST,
                        "sticky",
                        GroupKeys::requireDistinctNames,
                        Importance.MEDIUM,
                        "The names or classes of task assignors. The first is the default.")
                .define(
                        STREAMS + "rack.aware.assignment.tags",
                        ConfigDef.Type.LIST,
                        "",
                        GroupKeys::requireDistinctNames,
                        Importance.MEDIUM,
                        "The client tags over which standby replicas are spread.")
                .define(
                        STREAMS + "topology.description.plugin.class",
                        ConfigDef.Type.STRING,
                        null,
                        null,
                        Importance.MEDIUM,
                        "The class that stores descriptions of topologies.")
                .defineInternal(
                        STREAMS + "acceptable.recovery.lag",
                        ConfigDef.Type.LONG,
                        10_000L,
                        atLeast(0),
                        Importance.MEDIUM,
                        "");
    }

    /** Defines a key that groups may override, and the keys of its two bounds. */
    private static void bounded(ConfigDef keys, String type, String name, int value, int min, int max, String meaning) {
        int least = Math.min(min, 1);
        number(keys, type + name, value, least, meaning);
        number(keys, type + "min." + name, min, least, "The lowest " + name + " that a group may set.");
        number(keys, type + "max." + name, max, least, "The highest " + name + " that a group may set.");
    }

    private static void number(ConfigDef keys, String key, int value, int least, String meaning) {
        keys.define(key, ConfigDef.Type.INT, value, atLeast(least), Importance.MEDIUM, meaning);
    }

    private static void internal(ConfigDef keys, String key, int value, int least) {
        keys.defineInternal(key, ConfigDef.Type.INT, value, atLeast(least), Importance.MEDIUM, "");
    }

    private static void requireDistinctNames(String key, Object value) {
        List<?> names = (List<?>) value;
        if (names.contains("") || Set.copyOf(names).size() < names.size()) {
            throw new ConfigException(key, value, "an entry is empty or repeated");
        }
    }

    /** The value that any key of a broker has while it is not set. */
    public static Object defaultOf(ConfigKey key) {
        return NEWER_DEFAULTS.getOrDefault(key.name, key.defaultValue);
    }

    /** Whether the configuration names an assignor that is not Kafka's own. */
    public static boolean hasPlugins(AbstractConfig config) {
        return Stream.of(CONSUMER_ASSIGNORS, STREAMS_ASSIGNORS)
                .flatMap(key -> config.getList(key).stream())
                .anyMatch(name -> !name.isBlank() && !BUILT_IN_ASSIGNORS.contains(name));
    }
}
