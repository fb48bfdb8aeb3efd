package io.regent.admin.transactions;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Lists;
import com.google.common.collect.Table;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.topics.Selection;
import io.regent.admin.transactions.TransactionVerdict.Owner;
import io.regent.broker.metadata.PartitionMetadata;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.DescribeProducersResult.PartitionProducerState;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/**
 * The open transactions of some partitions, each with its verdict (KIP-664). Immutable.
 *
 * <p>The search asks the leaders, then the coordinators, and then the leaders again. Without the last step, a
 * transaction that has ended in between would seem to hang.
 *
 * @param problems what could not be read
 */
public record TransactionSearch(List<TransactionVerdict> verdicts, List<String> problems) {
    /** Requests are kept small, since a response has every producer of each partition. */
    private static final int PARTITIONS_PER_REQUEST = 500;

    /** @param maxTimeout how long a transaction must have been idle to count as hanging */
    public static TransactionSearch run(
            ClusterClient cluster, Map<TopicPartition, PartitionMetadata> partitions, Duration maxTimeout) {
        Set<String> problems = new LinkedHashSet<>();
        List<TopicPartition> led = new ArrayList<>();
        for (TopicPartition partition : partitions.keySet()) {
            if (partitions.get(partition).hasLeader()) {
                led.add(partition);
            } else {
                problems.add("partition " + partition + " has no leader, so its transactions are unknown");
            }
        }
        List<PartitionTransaction> before = open(cluster, led, problems);
        if (before.isEmpty()) {
            return new TransactionSearch(List.of(), List.copyOf(problems));
        }
        Set<Long> producers =
                before.stream().map(open -> open.producer().producerId()).collect(Collectors.toSet());
        TransactionalIds ids = TransactionalIds.read(cluster, producers);
        Map<Long, Owner> owners = owners(cluster, ids, problems);
        if (!owners.keySet().containsAll(producers)) {
            problems.addAll(ids.gaps());
        }
        List<PartitionTransaction> after = open(
                cluster,
                before.stream().map(PartitionTransaction::partition).distinct().toList(),
                problems);
        Instant now = Instant.now();
        return new TransactionSearch(
                judge(before, after, owners, ids.gaps().isEmpty(), open -> !open.mayBeRecent(now, maxTimeout)),
                List.copyOf(problems));
    }

    /** Judges the transactions that were open both before and after the coordinators were asked. */
    static List<TransactionVerdict> judge(
            List<PartitionTransaction> before,
            List<PartitionTransaction> after,
            Map<Long, Owner> owners,
            boolean areAllIdsKnown,
            Predicate<PartitionTransaction> isOld) {
        Table<TopicPartition, Long, PartitionTransaction> earlier = HashBasedTable.create();
        before.forEach(open -> earlier.put(open.partition(), open.startOffset(), open));
        return after.stream()
                .filter(open -> earlier.contains(open.partition(), open.startOffset()))
                .sorted(Comparator.comparing(PartitionTransaction::partition, Selection.BY_NAME)
                        .thenComparingLong(PartitionTransaction::startOffset))
                .map(open -> TransactionVerdict.of(
                        open,
                        Optional.ofNullable(owners.get(open.producer().producerId())),
                        areAllIdsKnown,
                        isOld.test(open) && open.equals(earlier.get(open.partition(), open.startOffset()))))
                .toList();
    }

    private static List<PartitionTransaction> open(
            ClusterClient cluster, List<TopicPartition> partitions, Set<String> problems) {
        Map<TopicPartition, KafkaFuture<PartitionProducerState>> responses = new LinkedHashMap<>();
        for (List<TopicPartition> some : Lists.partition(partitions, PARTITIONS_PER_REQUEST)) {
            var result = cluster.admin().describeProducers(some);
            some.forEach(partition -> responses.put(partition, result.partitionResult(partition)));
        }
        List<PartitionTransaction> open = new ArrayList<>();
        responses.forEach((partition, response) -> {
            try {
                cluster.await(response, "read the producers of " + partition).activeProducers().stream()
                        .filter(producer ->
                                producer.currentTransactionStartOffset().isPresent())
                        .forEach(producer -> open.add(new PartitionTransaction(partition, producer)));
            } catch (CommandFailure e) {
                problems.add(e.getMessage());
            }
        });
        return open;
    }

    private static Map<Long, Owner> owners(ClusterClient cluster, TransactionalIds ids, Set<String> problems) {
        var described = cluster.admin()
                .describeTransactions(ids.ids().stream()
                        .map(id -> id.listing().transactionalId())
                        .collect(Collectors.toSet()));
        Map<Long, Owner> owners = new HashMap<>();
        for (TransactionalIds.Listed listed : ids.ids()) {
            String id = listed.listing().transactionalId();
            Owner owner = new Owner(id, Optional.empty(), OptionalLong.empty());
            try {
                var description = cluster.await(described.description(id), "describe transactional id " + id);
                owner = new Owner(id, Optional.of(description.topicPartitions()), description.transactionStartTimeMs());
            } catch (CommandFailure e) {
                problems.add(e.getMessage());
            }
            owners.put(listed.listing().producerId(), owner);
        }
        return owners;
    }
}
