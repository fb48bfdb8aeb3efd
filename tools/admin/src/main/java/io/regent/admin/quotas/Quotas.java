package io.regent.admin.quotas;

import io.regent.admin.connect.ClusterClient;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasResponse;

/** Reads and changes quotas by requests to brokers. A change may be repeated after a lost response. One thread. */
public record Quotas(ClusterClient cluster) {

    /** The quotas of all entities that have the parts of this one, which may have none. */
    public SortedMap<ClientQuotaEntity, Map<String, Double>> list(ClientQuotaEntity parts) {
        SortedMap<ClientQuotaEntity, Map<String, Double>> quotas = new TreeMap<>(Comparator.comparing(QuotaText::of));
        quotas.putAll(describe(ClientQuotaFilter.contains(components(parts))));
        return quotas;
    }

    /** The quotas that are set for exactly this entity. */
    public Map<String, Double> of(ClientQuotaEntity entity) {
        return describe(ClientQuotaFilter.containsOnly(components(entity))).getOrDefault(entity, Map.of());
    }

    private Map<ClientQuotaEntity, Map<String, Double>> describe(ClientQuotaFilter filter) {
        return cluster.awaitNeeding(
                AclOperation.DESCRIBE_CONFIGS,
                cluster.admin().describeClientQuotas(filter).entities(),
                "read the quotas");
    }

    /** @param validateOnly whether the brokers only check the change */
    public void alter(ClientQuotaAlteration change, boolean validateOnly) {
        cluster.awaitNeeding(
                AclOperation.ALTER_CONFIGS,
                cluster.admin()
                        .alterClientQuotas(List.of(change), new AlterClientQuotasOptions().validateOnly(validateOnly))
                        .all(),
                "change the quotas of " + QuotaText.of(change.entity()));
    }

    /** Waits until each broker that responds shows the change. Returns false after the timeout. */
    public boolean awaitEverywhere(ClientQuotaAlteration change) {
        ClientQuotaFilter filter = ClientQuotaFilter.containsOnly(components(change.entity()));
        return cluster.awaitEverywhere(broker -> {
            KafkaFutureImpl<Map<ClientQuotaEntity, Map<String, Double>>> parsed = new KafkaFutureImpl<>();
            broker.send(new DescribeClientQuotasRequest.Builder(filter), DescribeClientQuotasResponse.class)
                    .complete(parsed);
            Map<String, Double> values =
                    parsed.toCompletionStage().toCompletableFuture().join().getOrDefault(change.entity(), Map.of());
            return change.ops().stream().allMatch(op -> Objects.equals(op.value(), values.get(op.key())));
        });
    }

    private static List<ClientQuotaFilterComponent> components(ClientQuotaEntity entity) {
        return entity.entries().entrySet().stream()
                .map(part -> part.getValue() == null
                        ? ClientQuotaFilterComponent.ofDefaultEntity(part.getKey())
                        : ClientQuotaFilterComponent.ofEntity(part.getKey(), part.getValue()))
                .toList();
    }
}
