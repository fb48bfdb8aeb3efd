package io.regent.it.random;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The unacknowledged sends of one writer. Its thread changes them, and any thread may read them.
 *
 * <p>While an idempotent Java producer waits for a former leader's response, the new leader may acknowledge so many
 * later batches that the earlier one leaves the producer state. Kafka refuses the retry of such an overtaken batch
 * forever. Regent finds it in the log, unless it has been removed. So the records of these producers are neither
 * replaced nor deleted before their acknowledgement, and Regent has to lead for an overtaken one to succeed.
 */
final class PendingSends {
    /** @param lowestOffset the partition's committed end before the send, below which the record cannot be */
    record Send(TopicPartition partition, Payload payload, long lowestOffset, Future<RecordMetadata> result) {}

    private final List<Send> sends = new CopyOnWriteArrayList<>();
    private final Map<TopicPartition, Integer> highestAcknowledged = new ConcurrentHashMap<>();

    void add(Send send) {
        sends.add(send);
    }

    void acknowledge(Send send) {
        sends.remove(send);
        highestAcknowledged.merge(send.partition(), send.payload().sequence(), Math::max);
    }

    /** A copy, with the oldest first. */
    List<Send> all() {
        return List.copyOf(sends);
    }

    /** A {@link Payload#keySlot} with which a new record replaces none that must stay. */
    int freeKeySlot(TopicPartition partition) {
        Set<Integer> taken =
                mustStayIn(partition).map(send -> send.payload().keySlot()).collect(Collectors.toSet());
        return IntStream.iterate(0, slot -> slot + 1)
                .filter(slot -> !taken.contains(slot))
                .findFirst()
                .orElseThrow();
    }

    /** The offset below which no record must stay. */
    long deletionLimit(TopicPartition partition) {
        return mustStayIn(partition).mapToLong(Send::lowestOffset).min().orElse(Long.MAX_VALUE);
    }

    /** The partitions that have acknowledged a later record of an idempotent producer before a pending one. */
    Set<TopicPartition> overtaken() {
        return idempotent()
                .filter(send -> send.payload().sequence() < highestAcknowledged.getOrDefault(send.partition(), 0))
                .map(Send::partition)
                .collect(Collectors.toSet());
    }

    private Stream<Send> mustStayIn(TopicPartition partition) {
        return idempotent().filter(send -> send.partition().equals(partition));
    }

    private Stream<Send> idempotent() {
        return sends.stream().filter(send -> send.payload().kind() == Writer.Kind.IDEMPOTENT);
    }
}
