package io.regent.migration;

import io.regent.admin.disk.BrokerProperties;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Eligible leader replicas are safe only if controllers and brokers agree on {@code min.insync.replicas}. So Kafka
 * wants one dynamic default for the cluster, and no value for a single broker. No IO.
 */
public final class MinIsr {
    private static final String KEY = "min.insync.replicas";
    private static final byte BROKER = ConfigResource.Type.BROKER.id();

    private MinIsr() {}

    /**
     * Removes the values of single brokers. Unless there is a dynamic default, the value of the properties becomes it.
     */
    static void unify(List<ApiMessage> records, BrokerProperties old, StepReport report) {
        for (ConfigRecord setting : settings(new Snapshot(records))) {
            if (!setting.resourceName().isEmpty()) {
                records.remove(setting);
                report.add(Problem.NOT_MIGRATED, KEY + " of broker " + setting.resourceName());
            }
        }
        if (settings(new Snapshot(records)).isEmpty()) {
            String value = old.value(KEY).toString();
            records.add(new ConfigRecord().setResourceType(BROKER).setName(KEY).setValue(value));
            report.change(KEY, StepReport.Kind.SET, "to " + value + ", as a dynamic default of all brokers");
        }
    }

    /** Warns if a node's properties or {@code --set} have another value, which will have no effect. */
    public static void check(BrokerProperties old, Map<String, String> chosen, Snapshot snapshot, StepReport report) {
        String own =
                chosen.getOrDefault(KEY, old.resolved().getOrDefault(KEY, "")).strip();
        for (ConfigRecord common : settings(snapshot)) {
            if (!own.isEmpty() && !own.equals(common.value().strip())) {
                report.add(
                        Problem.NOT_MIGRATED,
                        KEY + "=" + own + " of this node (all brokers get " + common.value() + ")");
            }
        }
    }

    private static List<ConfigRecord> settings(Snapshot snapshot) {
        return snapshot.all(ConfigRecord.class)
                .filter(setting ->
                        setting.resourceType() == BROKER && setting.name().equals(KEY))
                .toList();
    }
}
