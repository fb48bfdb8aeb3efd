package io.regent.migration;

import com.google.common.primitives.Longs;
import io.regent.admin.disk.BrokerProperties;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.metadata.ClientQuotaRecord;
import org.apache.kafka.common.metadata.ClientQuotaRecord.EntityData;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * Converts the quotas in the properties of Kafka 2.8. They limit each client id that has no other quota, as the default
 * quota of client ids does. Pure.
 */
public final class DefaultQuotas {
    private static final Map<String, String> QUOTAS =
            Map.of("quota.producer.default", "producer_byte_rate", "quota.consumer.default", "consumer_byte_rate");

    private DefaultQuotas() {}

    /** The cluster as if the file's quotas were in ZooKeeper. A default that is already there takes precedence. */
    public static StoredCluster addTo(StoredCluster cluster, BrokerProperties old, StepReport report) {
        SortedMap<String, Map<String, String>> clients =
                new TreeMap<>(cluster.configs().get(EntityType.CLIENTS));
        Map<String, String> defaults = new TreeMap<>(clients.getOrDefault(ConfigZnode.DEFAULT_ENTITY, Map.of()));
        limits(old).forEach((key, limit) -> {
            if (defaults.putIfAbsent(QUOTAS.get(key), limit.toString()) == null) {
                clients.put(ConfigZnode.DEFAULT_ENTITY, defaults);
                report.add(Problem.QUOTA_CONVERTED, key + "=" + limit);
            }
        });
        Map<EntityType, SortedMap<String, Map<String, String>>> configs = new EnumMap<>(cluster.configs());
        configs.put(EntityType.CLIENTS, clients);
        return new StoredCluster(
                cluster.id(),
                cluster.zxid(),
                cluster.registered(),
                cluster.image(),
                configs,
                cluster.acls(),
                cluster.tokens());
    }

    /** The export has read the file of only one broker. */
    public static void checkExported(BrokerProperties old, Snapshot snapshot, StepReport report) {
        EntityData anyClient =
                new EntityData().setEntityType(ClientQuotaEntity.CLIENT_ID).setEntityName(null);
        limits(old).forEach((key, limit) -> {
            if (snapshot.all(ClientQuotaRecord.class)
                    .filter(quota -> quota.entity().equals(List.of(anyClient)))
                    .noneMatch(quota -> quota.key().equals(QUOTAS.get(key)) && (long) quota.value() == limit)) {
                report.add(
                        Problem.NOT_MIGRATED, key + "=" + limit + " (the export has another default quota, or none)");
            }
        });
    }

    /** Kafka 2.8 starts only with positive numbers, so no other value was in force. The largest one means no limit. */
    private static Map<String, Long> limits(BrokerProperties old) {
        Map<String, Long> limits = new TreeMap<>();
        for (String key : QUOTAS.keySet()) {
            Long limit = Longs.tryParse(old.resolved().getOrDefault(key, "").strip());
            if (limit != null && limit > 0 && limit < Long.MAX_VALUE) {
                limits.put(key, limit);
            }
        }
        return limits;
    }
}
