package io.regent.it.failover.handover;

import java.util.List;
import java.util.stream.Stream;

/**
 * What became of a producer's records.
 *
 * @param lost the acknowledged records that are not in the log
 * @param failed the records for which the producer reported an error
 * @param duplicates the additional copies in the log
 * @param waitsMs for each record, the time from sending it to its outcome
 */
record Tally(int lost, int failed, int duplicates, List<Long> waitsMs) {
    Tally {
        waitsMs = waitsMs.stream().sorted().toList();
    }

    Tally plus(Tally other) {
        return new Tally(
                lost + other.lost,
                failed + other.failed,
                duplicates + other.duplicates,
                Stream.concat(waitsMs.stream(), other.waitsMs.stream()).toList());
    }

    long longestWaitMs() {
        return waitsMs.getLast();
    }

    @Override
    public String toString() {
        int sent = waitsMs.size();
        return "%d sent, %d lost, %d failed, %d duplicates; waits: median %d ms, p99 %d ms, longest %d ms"
                .formatted(
                        sent,
                        lost,
                        failed,
                        duplicates,
                        waitsMs.get(sent / 2),
                        waitsMs.get(sent * 99 / 100),
                        longestWaitMs());
    }
}
