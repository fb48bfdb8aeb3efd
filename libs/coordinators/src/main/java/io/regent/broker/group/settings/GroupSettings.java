package io.regent.broker.group.settings;

import com.google.common.base.Suppliers;
import io.regent.metadata.znode.GroupConfigZnode;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;

/**
 * The settings of groups: the broker's, and each group's overrides (KIP-848). Kafka 4's classes are loaded at the first
 * use, or at once if a plug-in has to be checked. Thread-safe.
 */
public final class GroupSettings {
    private final GroupCoordinatorConfig runtime;
    private final Supplier<ShardSettings> shard;
    private volatile AbstractConfig broker;
    private volatile int consumerIntervalMs;
    private volatile int streamsIntervalMs;

    /**
     * @param config the broker's configuration, which must define the {@link GroupKeys}
     * @param hasEffect whether a key is passed on. Kafka's classes could refuse the value of a key that Regent ignores
     * @throws org.apache.kafka.common.config.ConfigException if an assignor cannot be used
     */
    public GroupSettings(AbstractConfig config, Predicate<String> hasEffect) {
        follow(config);
        Map<String, String> values = valuesOf(config, hasEffect);
        ClassLoader classPath = Utils.getContextOrKafkaClassLoader();
        runtime = new GroupCoordinatorConfig(new AbstractConfig(AbstractKafkaConfig.CONFIG_DEF, values, false));
        shard = Suppliers.memoize(() -> new ShardSettings(
                values, Assignors.of(config, classPath), () -> consumerIntervalMs, () -> streamsIntervalMs));
        if (GroupKeys.hasPlugins(config)) {
            var _ = shard.get();
        }
    }

    /** The assignors are left out, since Kafka's classes would try to create them. */
    private static Map<String, String> valuesOf(AbstractConfig config, Predicate<String> hasEffect) {
        Map<String, ?> all = config.values();
        return all.keySet().stream()
                .filter(key -> key.startsWith("group.") || key.startsWith("offset"))
                .filter(key -> !key.endsWith(".assignors") && hasEffect.test(key))
                .collect(Collectors.toMap(
                        key -> key, key -> ConfigDef.convertToString(all.get(key), config.typeOf(key))));
    }

    /** Applies the broker's configuration after a dynamic change. */
    public void follow(AbstractConfig config) {
        broker = config;
        consumerIntervalMs = config.getInt(GroupKeys.CONSUMER_ASSIGNMENT_INTERVAL);
        streamsIntervalMs = config.getInt(GroupKeys.STREAMS_ASSIGNMENT_INTERVAL);
    }

    public AbstractConfig broker() {
        return broker;
    }

    /** The settings that Regent's own classes read. */
    public GroupCoordinatorConfig runtime() {
        return runtime;
    }

    /** The settings that the state machine reads. */
    public ShardSettings shard() {
        return shard.get();
    }

    /**
     * Applies the content of a {@link GroupConfigZnode}. A value beyond this broker's bounds is replaced by the bound.
     */
    public void configure(String znodeName, Map<String, String> stored) {
        shard().configure(znodeName, GroupConfigZnode.overrides(stored));
    }

    /** @throws org.apache.kafka.common.errors.InvalidConfigurationException if a group cannot have these overrides */
    public void validate(Map<String, String> overrides) {
        shard().validate(overrides);
    }

    /** The keys that a group can override. Their defaults are the current values of this broker. */
    public Map<String, ConfigKey> keys() {
        return shard().keys(broker.values());
    }

    /** The key of the broker from which a key of a group gets its default. */
    public String brokerKey(String groupKey) {
        return ShardSettings.brokerKey(groupKey);
    }
}
