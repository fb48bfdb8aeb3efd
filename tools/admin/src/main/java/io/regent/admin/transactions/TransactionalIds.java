package io.regent.admin.transactions;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.reading.CommandAccess;
import io.regent.admin.reading.CoordinatorReading;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.common.CoordinatorPartition;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.internals.Topic;

/**
 * The transactional ids that the coordinators list. Brokers silently omit the ids that have no coordinator at the
 * moment, and those that the user may not describe, so both are checked. Immutable.
 *
 * @param gaps the reasons why ids may be missing
 */
public record TransactionalIds(List<Listed> ids, List<String> gaps) {
    private static final String TOPIC = Topic.TRANSACTION_STATE_TOPIC_NAME;

    public record Listed(int coordinator, TransactionListing listing) {}

    /** @param producerIds the producers whose ids are wanted; empty for all */
    public static TransactionalIds read(ClusterClient cluster, Set<Long> producerIds) {
        var reading = CoordinatorReading.ofAll(new CommandAccess(cluster), TOPIC, () -> list(cluster, producerIds));
        List<String> gaps = new ArrayList<>(reading.value().gaps());
        HiddenIds.reason(cluster).ifPresent(gaps::add);
        if (!reading.isSteady()) {
            gaps.add("a transaction coordinator has moved meanwhile; repeat the command");
        }
        return new TransactionalIds(reading.value().ids(), List.copyOf(gaps));
    }

    private static TransactionalIds list(ClusterClient cluster, Set<Long> producerIds) {
        Set<String> gaps = new LinkedHashSet<>();
        Optional<List<PartitionMetadata>> partitions = partitions(cluster, gaps);
        var responses = cluster.await(
                cluster.admin()
                        .listTransactions(new ListTransactionsOptions().filterProducerIds(producerIds))
                        .byBrokerId(),
                "list the transactional ids");
        Set<Integer> coordinators = new TreeSet<>(partitions.isPresent() ? Set.of() : responses.keySet());
        for (PartitionMetadata partition : partitions.orElse(List.of())) {
            partition
                    .leaderId()
                    .filter(responses::containsKey)
                    .ifPresentOrElse(
                            coordinators::add,
                            () -> gaps.add("a partition of " + TOPIC
                                    + " has no leader, so its transactional ids are unknown"));
        }
        Map<String, Listed> ids = new TreeMap<>();
        for (int broker : coordinators) {
            try {
                cluster.await(responses.get(broker), "list the transactional ids of broker " + broker)
                        .forEach(listing -> ids.merge(
                                listing.transactionalId(),
                                new Listed(broker, listing),
                                (first, next) -> isFromLeader(next, partitions.orElse(List.of())) ? next : first));
            } catch (CommandFailure e) {
                gaps.add(e.getMessage());
            }
        }
        return new TransactionalIds(List.copyOf(ids.values()), List.copyOf(gaps));
    }

    /** Kafka's former coordinator may still list an id for a moment after it has moved. */
    private static boolean isFromLeader(Listed id, List<PartitionMetadata> partitions) {
        String name = id.listing().transactionalId();
        return partitions.stream()
                .anyMatch(each -> each.partition() == CoordinatorPartition.of(name, partitions.size())
                        && each.leader() == id.coordinator());
    }

    /** The partitions of the coordinators' topic; empty if they cannot be read. */
    private static Optional<List<PartitionMetadata>> partitions(ClusterClient cluster, Set<String> gaps) {
        try {
            return Optional.of(cluster.findTopic(TOPIC).stream()
                    .flatMap(topic -> topic.partitions())
                    .toList());
        } catch (CommandFailure e) {
            gaps.add(e.getMessage() + "; so it is unknown whether all coordinators have responded");
            return Optional.empty();
        }
    }
}
