package io.regent.it.random;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** What one reader has been shown. It checks each record against the ledger. Any thread. */
final class Reading {
    private final String reader;
    private final IsolationLevel isolation;
    private final Ledger ledger;
    private final Map<TopicPartition, BitSet> seen = new HashMap<>();

    Reading(String reader, IsolationLevel isolation, Ledger ledger) {
        this.reader = reader;
        this.isolation = isolation;
        this.ledger = ledger;
    }

    synchronized void add(TopicPartition partition, long offset, byte[] key, byte[] value) {
        Payload payload = Payload.parse(key, value)
                .orElseThrow(() -> new AssertionError(
                        "Offset %d of %s was damaged when %s got it".formatted(offset, partition, reader)));
        ledger.commit(partition, offset, payload, reader);
        if (isolation == IsolationLevel.READ_COMMITTED && !ledger.isReleased(payload)) {
            throw new AssertionError("An open or aborted transaction was shown to " + reader + " at "
                    + ledger.describe(partition, offset));
        }
        seenOf(partition).set(Math.toIntExact(offset));
    }

    /** Describes the first record of these partitions that the reader still has to get. */
    synchronized Optional<String> missing(List<TopicPartition> partitions) {
        return partitions.stream()
                .flatMap(partition -> ledger.required(partition, isolation).stream()
                        .filter(offset -> !seenOf(partition).get(Math.toIntExact(offset)))
                        .map(offset -> reader + " has not got " + ledger.describe(partition, offset)))
                .findFirst();
    }

    /** Checks that the reader has got all records from one offset up to, but not including, another. */
    synchronized void requireAll(TopicPartition partition, long from, long to) {
        for (long offset : ledger.required(partition, isolation)) {
            if (from <= offset && offset < to && !seenOf(partition).get(Math.toIntExact(offset))) {
                throw new AssertionError(
                        "A record was hidden from " + reader + " at " + ledger.describe(partition, offset));
            }
        }
    }

    private BitSet seenOf(TopicPartition partition) {
        return seen.computeIfAbsent(partition, _ -> new BitSet());
    }
}
