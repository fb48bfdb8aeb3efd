package io.regent.broker.api.records;

import io.regent.broker.coordination.TransactionVerifier;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.requests.ProduceResponse.PartitionResponse;
import org.apache.kafka.common.utils.ProducerIdAndEpoch;

/**
 * The transactional batches of a Produce request: whose they are, and where each partition's begin. Immutable.
 *
 * @param firstSequences the sequence number of the first record, by partition
 */
record TransactionalBatches(ProducerIdAndEpoch producer, Map<TopicPartition, Integer> firstSequences) {
    private static final short FIRST_WITH_ABORTABLE = 11;

    /** @throws InvalidPidMappingException when they are of several producers */
    static TransactionalBatches in(Map<TopicPartition, MemoryRecords> records) {
        Set<ProducerIdAndEpoch> producers = new HashSet<>();
        Map<TopicPartition, Integer> firstSequences = new HashMap<>();
        records.forEach((partition, batches) -> {
            for (RecordBatch batch : batches.batches()) {
                if (batch.isTransactional()) {
                    producers.add(new ProducerIdAndEpoch(batch.producerId(), batch.producerEpoch()));
                    firstSequences.putIfAbsent(partition, batch.baseSequence());
                }
            }
        });
        if (producers.size() > 1) {
            throw new InvalidPidMappingException(
                    "The transactional records belong to more than one producer: " + producers);
        }
        return new TransactionalBatches(
                producers.stream().findAny().orElse(ProducerIdAndEpoch.NONE),
                Collections.unmodifiableMap(firstSequences));
    }

    /**
     * The response to an append after a verification. If that was outdated by then, the producer retries and is
     * verified again: see {@link TransactionVerifier.Verified}.
     */
    static PartitionResponse afterVerification(PartitionResponse appended) {
        return appended.error == Errors.INVALID_TXN_STATE
                ? new PartitionResponse(
                        Errors.NOT_LEADER_OR_FOLLOWER, "The partition changed while the transaction was being verified")
                : appended;
    }

    /** The error that a producer gets when its transaction could not be verified. */
    static PartitionResponse refusal(Errors ofCoordinator, short version) {
        return switch (ofCoordinator) {
            case CONCURRENT_TRANSACTIONS,
                    NETWORK_EXCEPTION,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    COORDINATOR_NOT_AVAILABLE,
                    NOT_COORDINATOR ->
                // All clients retry NOT_ENOUGH_REPLICAS, and it has no side effects.
                new PartitionResponse(
                        Errors.NOT_ENOUGH_REPLICAS,
                        "The transaction could not be verified yet: its coordinator returned " + ofCoordinator);
            case PRODUCER_FENCED -> new PartitionResponse(Errors.INVALID_PRODUCER_EPOCH);
            case TRANSACTION_ABORTABLE ->
                new PartitionResponse(
                        version >= FIRST_WITH_ABORTABLE ? Errors.TRANSACTION_ABORTABLE : Errors.INVALID_TXN_STATE,
                        "The partition was not added to the transaction");
            default -> new PartitionResponse(ofCoordinator);
        };
    }
}
