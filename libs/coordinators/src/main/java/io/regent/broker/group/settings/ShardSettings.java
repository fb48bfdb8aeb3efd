package io.regent.broker.group.settings;

import com.google.common.collect.Maps;
import io.regent.kafka4.common.KafkaException;
import io.regent.kafka4.common.config.AbstractConfig;
import io.regent.kafka4.common.utils.Utils;
import io.regent.kafka4.coordinator.group.GroupConfig;
import io.regent.kafka4.coordinator.group.GroupConfigManager;
import io.regent.kafka4.coordinator.group.GroupCoordinatorConfig;
import io.regent.kafka4.coordinator.group.api.assignor.ConsumerGroupPartitionAssignor;
import io.regent.kafka4.coordinator.group.api.streams.assignor.TaskAssignor;
import io.regent.kafka4.coordinator.group.modern.share.ShareGroupConfig;
import io.regent.metadata.znode.GroupConfigZnode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.IntSupplier;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** The part of {@link GroupSettings} that needs Kafka 4's classes. Thread-safe. */
public final class ShardSettings {
    private final ShareGroupConfig share;
    private final GroupCoordinatorConfig coordinator;
    private final GroupConfigManager groups;

    /**
     * The assignment intervals may change at run time. They are clamped, since another broker with wider bounds may
     * have stored them.
     */
    ShardSettings(
            Map<String, String> values,
            Assignors assignors,
            IntSupplier consumerIntervalMs,
            IntSupplier streamsIntervalMs) {
        AbstractConfig parsed = new AbstractConfig(
                Utils.mergeConfigs(List.of(GroupCoordinatorConfig.CONFIG_DEF, ShareGroupConfig.CONFIG_DEF)),
                values,
                false);
        share = new ShareGroupConfig(parsed);
        coordinator = new GroupCoordinatorConfig(parsed) {
            @Override
            protected List<ConsumerGroupPartitionAssignor> consumerGroupAssignors(AbstractConfig config) {
                return assignors.ofConsumers();
            }

            @Override
            protected List<TaskAssignor> streamsGroupAssignors(AbstractConfig config) {
                return assignors.ofStreams();
            }

            @Override
            public int consumerGroupAssignmentIntervalMs() {
                return Math.clamp(
                        consumerIntervalMs.getAsInt(),
                        consumerGroupMinAssignmentIntervalMs(),
                        consumerGroupMaxAssignmentIntervalMs());
            }

            @Override
            public int streamsGroupAssignmentIntervalMs() {
                return Math.clamp(
                        streamsIntervalMs.getAsInt(),
                        streamsGroupMinAssignmentIntervalMs(),
                        streamsGroupMaxAssignmentIntervalMs());
            }
        };
        groups = new GroupConfigManager(coordinator, share) {
            @Override
            public Optional<GroupConfig> groupConfig(String group) {
                return super.groupConfig(GroupConfigZnode.name(group));
            }
        };
    }

    public GroupCoordinatorConfig coordinator() {
        return coordinator;
    }

    public GroupConfigManager groups() {
        return groups;
    }

    void configure(String znodeName, Map<String, String> overrides) {
        Properties trimmed = new Properties();
        // Kafka's validation accepts blanks around a number, but its manager does not.
        overrides.forEach((key, value) -> trimmed.put(key, value.trim()));
        groups.updateGroupConfig(znodeName, trimmed);
    }

    void validate(Map<String, String> overrides) {
        for (String key : overrides.keySet()) {
            if (GroupConfig.configNames().contains(key) && !isSupported(key)) {
                throw new InvalidConfigurationException(key + " cannot be set: share groups are not supported");
            }
        }
        try {
            GroupConfig.validate(overrides, coordinator, share);
        } catch (KafkaException invalid) {
            throw new InvalidConfigurationException(invalid.getMessage(), invalid);
        }
    }

    Map<String, ConfigKey> keys(Map<String, ?> ofBroker) {
        ConfigDef keys = new ConfigDef();
        Maps.filterKeys(GroupConfig.CONFIG_DEF.configKeys(), ShardSettings::isSupported)
                .forEach((name, key) -> {
                    ConfigDef.Type type = ConfigDef.Type.valueOf(key.type.name());
                    Object inherited = name.equals(GroupConfig.STREAMS_ASSIGNOR_NAME_CONFIG)
                            ? coordinator.streamsGroupAssignorNames().getFirst()
                            : ofBroker.get(brokerKey(name));
                    if (key.internalConfig) {
                        keys.defineInternal(
                                name, type, inherited, null, ConfigDef.Importance.MEDIUM, key.documentation);
                    } else {
                        keys.define(name, type, inherited, ConfigDef.Importance.MEDIUM, key.documentation);
                    }
                });
        return keys.configKeys();
    }

    static String brokerKey(String groupKey) {
        return GroupConfig.brokerSynonym(groupKey).orElseThrow();
    }

    private static boolean isSupported(String key) {
        return key.startsWith("consumer.") || key.startsWith("streams.");
    }
}
