package io.regent.migration;

import com.google.common.collect.Maps;
import com.google.common.primitives.Ints;
import io.regent.admin.disk.BrokerProperties;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Eligible leader replicas are safe only if controllers and brokers agree on {@code min.insync.replicas}. So Kafka
 * wants one dynamic default for the cluster, and no value for a single broker. No IO.
 */
public final class MinIsrConversion {
    private static final String KEY = "min.insync.replicas";
    private static final byte BROKER = ConfigResource.Type.BROKER.id();

    private MinIsrConversion() {}

    /** The highest value in force becomes the default, so that no write needs fewer replicas than before. */
    static void unify(List<ApiMessage> records, BrokerProperties old, StepReport report) {
        Snapshot snapshot = new Snapshot(records);
        Map<Integer, Integer> inForce = Maps.toMap(
                snapshot.brokers(),
                broker -> valueOf(DynamicSettings.of(snapshot, broker).inForce(), old));
        int common = inForce.isEmpty()
                ? valueOf(DynamicSettings.of(snapshot, 0).defaults(), old)
                : Collections.max(inForce.values());
        inForce.forEach((broker, own) -> compare(broker, own, common, report));
        records.removeAll(settings(snapshot));
        records.add(new ConfigRecord().setResourceType(BROKER).setName(KEY).setValue(Integer.toString(common)));
        report.change(KEY, StepReport.Kind.SET, "to " + common + ", as the only dynamic value for brokers");
    }

    /**
     * Warns if a node has run with another value, or {@code --set} gives one. The export has read only one file.
     *
     * @param cluster empty if ZooKeeper was not read
     */
    public static void check(
            BrokerProperties old,
            Map<String, String> chosen,
            KRaftNode node,
            Optional<StoredCluster> cluster,
            Snapshot snapshot,
            StepReport report) {
        Map<String, String> overriding = new HashMap<>();
        for (String owner : List.of(ConfigZnode.DEFAULT_ENTITY, Integer.toString(node.id()))) {
            cluster.map(stored -> stored.configs().get(EntityType.BROKERS).get(owner))
                    .ifPresent(overriding::putAll);
        }
        overriding.putAll(chosen);
        Map<String, String> exported = DynamicSettings.of(snapshot, node.id()).inForce();
        boolean isKnown =
                cluster.isPresent() || chosen.containsKey(KEY) || old.resolved().containsKey(KEY);
        if (node.isBroker() && isKnown && exported.containsKey(KEY)) {
            compare(node.id(), valueOf(overriding, old), valueOf(exported, old), report);
        }
    }

    /** Whether this is the default that Kafka itself adds when eligible leader replicas are enabled. */
    static boolean isDefault(ConfigRecord setting) {
        return setting.name().equals(KEY) && setting.resourceName().isEmpty();
    }

    private static void compare(int broker, int own, int common, StepReport report) {
        if (own != common) {
            report.add(
                    Problem.NOT_MIGRATED,
                    KEY + "=" + own + " of broker " + broker + " (all brokers get " + common + ")");
        }
    }

    /** A value that is no number is reported elsewhere. */
    private static int valueOf(Map<String, String> overriding, BrokerProperties old) {
        return Objects.requireNonNullElseGet(
                Ints.tryParse(overriding.getOrDefault(KEY, "").strip()), () -> (Integer) old.value(KEY));
    }

    private static List<ConfigRecord> settings(Snapshot snapshot) {
        return snapshot.all(ConfigRecord.class)
                .filter(setting ->
                        setting.resourceType() == BROKER && setting.name().equals(KEY))
                .toList();
    }
}
