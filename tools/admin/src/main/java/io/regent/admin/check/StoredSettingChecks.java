package io.regent.admin.check;

import io.regent.broker.config.DynamicConfig;
import io.regent.broker.config.UnappliedSetting;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Lists the stored settings that the node would not apply, as its own code decides. It shows no stored value. Pure. */
final class StoredSettingChecks {
    private StoredSettingChecks() {}

    static List<Finding> ofNode(DynamicConfig config, boolean hasLogs) {
        List<UnappliedSetting> critical = config.critical(hasLogs);
        return config.unapplied().stream()
                .map(setting -> finding(setting, critical.contains(setting), ""))
                .toList();
    }

    /** All topics count, since a broker may get a replica of any. */
    static List<Finding> ofTopics(ClusterImage image, boolean hasLogs) {
        Map<UnappliedSetting, Set<String>> topics = new TreeMap<>(Comparator.comparing(UnappliedSetting::text));
        image.topics()
                .forEach(topic -> UnappliedSetting.ofTopic(topic.config())
                        .forEach(setting -> topics.computeIfAbsent(setting, first -> new TreeSet<>())
                                .add(topic.name())));
        return topics.keySet().stream()
                .map(setting -> finding(setting, setting.isCritical(hasLogs), ": " + Finding.some(topics.get(setting))))
                .toList();
    }

    private static Finding finding(UnappliedSetting setting, boolean isCritical, String topics) {
        String command = switch (setting.scope()) {
            case BROKER -> "\"regent config\" and --broker";
            case CLUSTER -> "\"regent config\" and --all-brokers";
            case TOPIC -> "\"regent topic alter\"";
        };
        return Findings.ofKey(
                "stored-setting-unapplied",
                isCritical ? Level.ERROR : Level.WARNING,
                setting.key(),
                "This node would not apply " + setting.text() + topics + "."
                        + (isCritical ? " Until that is corrected, " + setting.consequence() + "." : ""),
                "Store a valid literal value, or delete the key if the value that it overrides is right. Use " + command
                        + ".");
    }
}
