package io.regent.it.random;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/**
 * The model: the one record of each committed offset. A report that contradicts it throws an {@link AssertionError}.
 * Any thread.
 */
final class Ledger {
    private record Committed(Payload payload, String witness) {
        @Override
        public String toString() {
            return payload + " according to " + witness;
        }
    }

    private final Map<TopicPartition, NavigableMap<Long, Committed>> logs = new HashMap<>();
    private final Map<TopicPartition, Long> starts = new HashMap<>();
    private final Set<Payload> released = new HashSet<>();

    /** Records that an offset was acknowledged, or shown to a reader. */
    synchronized void commit(TopicPartition partition, long offset, Payload payload, String witness) {
        Committed now = new Committed(payload, witness);
        Committed before = logOf(partition).putIfAbsent(offset, now);
        if (before != null && !before.payload().equals(payload)) {
            throw new AssertionError(
                    "Offset %d of %s had %s, and now has %s".formatted(offset, partition, before, now));
        }
    }

    /** Allows read_committed consumers to see these records, whose writer is about to commit them. */
    synchronized void release(List<Payload> transaction) {
        released.addAll(transaction);
    }

    synchronized boolean isReleased(Payload payload) {
        return payload.kind() != Writer.Kind.TRANSACTIONAL || released.contains(payload);
    }

    /** Allows the records below an offset to disappear. */
    synchronized void allowDeletion(TopicPartition partition, long offset) {
        starts.merge(partition, offset, Math::max);
    }

    synchronized long start(TopicPartition partition) {
        return starts.getOrDefault(partition, 0L);
    }

    /** The offset after the last committed one. */
    synchronized long end(TopicPartition partition) {
        return logOf(partition).isEmpty() ? 0 : logOf(partition).lastKey() + 1;
    }

    synchronized int size() {
        return logs.values().stream().mapToInt(Map::size).sum();
    }

    synchronized String describe(TopicPartition partition, long offset) {
        return "offset %d of %s, which has %s"
                .formatted(offset, partition, logOf(partition).get(offset));
    }

    synchronized List<Long> offsetsOf(TopicPartition partition, Payload payload) {
        return logOf(partition).entrySet().stream()
                .filter(entry -> entry.getValue().payload().equals(payload))
                .map(Map.Entry::getKey)
                .toList();
    }

    AssertionError failedSend(TopicPartition partition, Payload payload, Throwable cause) {
        return new AssertionError(
                "A valid send failed: %s to %s, near offset %d, with %s"
                        .formatted(payload, partition, end(partition), cause),
                cause);
    }

    /** The offsets that a reader of the whole partition must get, in ascending order. */
    synchronized List<Long> required(TopicPartition partition, IsolationLevel isolation) {
        List<Long> offsets = new ArrayList<>();
        Set<ByteBuffer> laterKeys = new HashSet<>();
        for (var entry :
                logOf(partition).tailMap(start(partition), true).descendingMap().entrySet()) {
            Payload payload = entry.getValue().payload();
            boolean hidden = payload.aborted() && isolation == IsolationLevel.READ_COMMITTED;
            boolean replaced = Topic.of(partition) == Topic.COMPACTED && !laterKeys.add(ByteBuffer.wrap(payload.key()));
            if (!hidden && !replaced) {
                offsets.add(entry.getKey());
            }
        }
        return offsets.reversed();
    }

    /**
     * Checks that the records of each idempotent writer are stored in the order in which it sent them, and once if its
     * kind promises that.
     */
    synchronized void checkOrder(TopicPartition partition) {
        Map<Integer, Payload> latest = new HashMap<>();
        Set<Payload> stored = new HashSet<>();
        logOf(partition).forEach((offset, committed) -> {
            Payload payload = committed.payload();
            if (!stored.add(payload) && !payload.kind().neverDuplicates()) {
                return;
            }
            Payload before = latest.put(payload.writer(), payload);
            if (payload.kind().isIdempotent() && before != null && before.sequence() >= payload.sequence()) {
                throw new AssertionError(
                        "A record is duplicated or reordered: " + before + " precedes " + describe(partition, offset));
            }
        });
    }

    private NavigableMap<Long, Committed> logOf(TopicPartition partition) {
        return logs.computeIfAbsent(partition, _ -> new TreeMap<>());
    }
}
