package io.regent.broker.group;

import com.google.common.collect.Maps;
import io.regent.kafka4.coordinator.group.GroupConfigManager;
import io.regent.kafka4.coordinator.group.GroupCoordinatorConfig;
import io.regent.kafka4.coordinator.group.modern.share.ShareGroupConfig;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;

/** The settings of the state machine: those of the broker, and those of each group. */
record GroupSettings(GroupCoordinatorConfig coordinator, GroupConfigManager groups) {
    private static final List<String> CLASSIC_KEYS = List.of(
            "group.initial.rebalance.delay.ms",
            "group.max.size",
            "group.min.session.timeout.ms",
            "group.max.session.timeout.ms",
            "offset.metadata.max.bytes",
            "offsets.retention.minutes",
            "offsets.retention.check.interval.ms");

    static GroupSettings of(AbstractConfig broker) {
        GroupCoordinatorConfig coordinator = GroupCoordinatorConfig.fromProps(Maps.filterKeys(
                broker.originals(),
                key -> CLASSIC_KEYS.contains(key)
                        || key.startsWith("group.consumer.")
                        || key.startsWith("group.streams.")));
        return new GroupSettings(
                coordinator, new GroupConfigManager(coordinator, ShareGroupConfig.fromProps(Map.of())));
    }
}
