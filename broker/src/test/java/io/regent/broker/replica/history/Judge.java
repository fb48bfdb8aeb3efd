package io.regent.broker.replica.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A plain list of what producers wrote to one partition, from which the right response to each request of a consumer
 * follows. It uses no class of Kafka or Regent, so it shares none of their faults.
 */
final class Judge {
    static final long NO_PRODUCER = -1;

    /** A record of a transaction has that transaction's outcome, even while the marker is still to come. */
    enum Kind {
        PLAIN,
        COMMITTED,
        ABORTED,
        COMMIT_MARKER,
        ABORT_MARKER;

        boolean isMarker() {
            return this == COMMIT_MARKER || this == ABORT_MARKER;
        }

        boolean isInTransaction() {
            return this == COMMITTED || this == ABORTED;
        }

        boolean isValid() {
            return this == PLAIN || this == COMMITTED;
        }
    }

    /** A record as a reader gets it. A tombstone has an empty value, and a marker also has an empty key. */
    record Item(long offset, int leaderEpoch, long timestamp, String key, String value) {}

    record Batch(Kind kind, long producer, int producerEpoch, int sequence, List<Item> items) {
        long first() {
            return items.getFirst().offset();
        }

        long last() {
            return items.getLast().offset();
        }
    }

    /** The right offsets, including both ends. */
    record Span(long from, long to) {}

    /** What a leader does with a batch that is sent again. */
    enum Verdict {
        RECOGNIZED,
        REFUSED,
        STORED_AGAIN
    }

    private final boolean compacted;
    private final List<Batch> batches = new ArrayList<>();
    private final List<Kind> kindByOffset = new ArrayList<>();
    private final List<Item> items = new ArrayList<>();

    Judge(boolean compacted) {
        this.compacted = compacted;
    }

    void add(Batch batch) {
        batches.add(batch);
        items.addAll(batch.items());
        batch.items().forEach(item -> kindByOffset.add(batch.kind()));
    }

    /** Returns the list that remains under a leader whose log ends at this offset. */
    Judge upTo(long end) {
        Judge shorter = new Judge(compacted);
        batches.stream().filter(batch -> batch.last() < end).forEach(shorter::add);
        return shorter;
    }

    long end() {
        return items.size();
    }

    List<Batch> batches() {
        return List.copyOf(batches);
    }

    List<Batch> batchesOf(long producer) {
        return batches.stream().filter(batch -> batch.producer() == producer).toList();
    }

    /** Returns the batches of the transactions that have no marker below this offset. */
    List<Batch> openAt(long offset) {
        List<Batch> open = new ArrayList<>();
        for (Batch batch : batches) {
            if (batch.kind().isInTransaction()) {
                open.add(batch);
            } else if (batch.kind().isMarker() && batch.last() < offset) {
                open.removeIf(earlier -> earlier.producer() == batch.producer());
            }
        }
        return open;
    }

    private Kind kindOf(Item item) {
        return kindByOffset.get((int) item.offset());
    }

    /**
     * Returns the responses of a replica. Each replica compacts at its own time, so it says which offsets it still has.
     * That excuses only the records that compaction may remove.
     *
     * @param start the offset below which the records were deleted
     */
    View view(long start, Set<Long> present) {
        List<Item> kept = new ArrayList<>();
        for (Item item : items.subList((int) start, items.size())) {
            if (present.contains(item.offset()) || !compacted || !isObsolete(item, kept)) {
                kept.add(item);
            }
        }
        return new View(start, kept);
    }

    private boolean isObsolete(Item item, List<Item> keptBefore) {
        Predicate<Item> sameKey =
                other -> other.key().equals(item.key()) && kindOf(other).isValid();
        return !kindOf(item).isValid()
                || items.stream().skip(item.offset() + 1).anyMatch(sameKey)
                || (item.value().isEmpty()
                        && keptBefore.stream()
                                .filter(sameKey)
                                .allMatch(other -> other.value().isEmpty()));
    }

    /** What one replica must respond. */
    final class View {
        private final long start;
        private final List<Item> kept;

        private View(long start, List<Item> kept) {
            this.start = start;
            this.kept = kept;
        }

        List<Item> recordsAndMarkers() {
            return kept;
        }

        List<Item> records(long from, long end, boolean committedOnly) {
            return kept.stream()
                    .filter(item -> from <= item.offset() && item.offset() < end)
                    .filter(item -> committedOnly
                            ? kindOf(item).isValid()
                            : !kindOf(item).isMarker())
                    .toList();
        }

        /**
         * Returns the last stable offset. There is a choice in only two cases: a copy cannot know of an open
         * transaction's deleted records, and a snapshot does not say that a marker is still above the high watermark.
         */
        Span stableOffset(long highWatermark) {
            long lowest = openAt(highWatermark).stream().mapToLong(Batch::first).reduce(highWatermark, Math::min);
            long highest = openAt(end()).stream()
                    .flatMap(batch -> batch.items().stream())
                    .filter(this::isKept)
                    .mapToLong(Item::offset)
                    .reduce(highWatermark, Math::min);
            return new Span(Math.max(start, lowest), highest);
        }

        Optional<Item> firstAtOrAfter(long timestamp) {
            return kept.stream().filter(item -> item.timestamp() >= timestamp).findFirst();
        }

        Optional<Item> newest() {
            return kept.stream().map(Item::timestamp).max(Long::compare).flatMap(this::firstAtOrAfter);
        }

        /** Returns where an epoch ends: after its last record, and not after the first record of a later one. */
        Span endOfEpoch(int epoch) {
            long from = start;
            for (Item item : kept) {
                if (item.leaderEpoch() > epoch) {
                    return new Span(from, item.offset());
                }
                from = item.offset() + 1;
            }
            return new Span(from, end());
        }

        /** Returns the right verdicts on a retry by a producer that has not expired. */
        Set<Verdict> verdictsOn(Batch retried) {
            List<Batch> later = batchesOf(retried.producer()).stream()
                    .filter(batch -> batch.first() > retried.first())
                    .toList();
            List<Batch> fencing = later.stream()
                    .filter(batch -> batch.producerEpoch() > retried.producerEpoch())
                    .toList();
            if (retried.last() < start) {
                return EnumSet.allOf(Verdict.class);
            }
            if (fencing.stream().anyMatch(this::isKept)) {
                return EnumSet.of(Verdict.REFUSED);
            }
            boolean isLast = later.stream().allMatch(batch -> batch.kind().isMarker());
            return fencing.isEmpty() && (isLast || isKept(retried))
                    ? EnumSet.of(Verdict.RECOGNIZED)
                    : EnumSet.of(Verdict.RECOGNIZED, Verdict.REFUSED);
        }

        private boolean isKept(Batch batch) {
            return batch.items().stream().anyMatch(this::isKept);
        }

        private boolean isKept(Item item) {
            return Collections.binarySearch(kept, item, Comparator.comparingLong(Item::offset)) >= 0;
        }
    }
}
