package io.regent.admin.transactions;

import java.time.Duration;
import java.time.Instant;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;

/** A transaction without a marker, as the leader of one partition reports it. Immutable. */
public record PartitionTransaction(TopicPartition partition, ProducerState producer) {
    public long startOffset() {
        return producer.currentTransactionStartOffset().orElseThrow();
    }

    /** The age of the last record by its timestamp, which the producer may have chosen freely. */
    private Duration idleTime(Instant now) {
        return Duration.between(Instant.ofEpochMilli(producer.lastTimestamp()), now);
    }

    /** A timestamp far in the future is no sign of a recent write, and must not hide a hanging transaction. */
    boolean mayBeRecent(Instant now, Duration maxTimeout) {
        return idleTime(now).abs().compareTo(maxTimeout) <= 0;
    }

    /** A producer without any marker has no coordinator epoch yet, and 0 fences no coordinator. */
    public AbortTransactionSpec abortMarker() {
        return new AbortTransactionSpec(
                partition,
                producer.producerId(),
                (short) producer.producerEpoch(),
                producer.coordinatorEpoch().orElse(0));
    }
}
