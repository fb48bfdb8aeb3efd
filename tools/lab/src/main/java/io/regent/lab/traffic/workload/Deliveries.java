package io.regent.lab.traffic.workload;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Which of a producer's numbered records have been consumed, and how late. Any thread. */
final class Deliveries {
    private final BitSet consumed = new BitSet();
    private int firstMissing;
    private Histogram micros = Tally.newHistogram();
    private Optional<String> failure = Optional.empty();

    synchronized void add(int number, long latencyNanos) {
        if (consumed.get(number)) {
            fail("record " + number + " was consumed twice");
        }
        consumed.set(number);
        micros.recordValue(TimeUnit.NANOSECONDS.toMicros(latencyNanos));
    }

    /** Only the first failure is kept, since the others follow from it. */
    synchronized void fail(String reason) {
        failure = failure.or(() -> Optional.of(reason));
    }

    /**
     * Says how many of the first records have not been consumed, if any.
     *
     * @throws CommandFailure if a client has failed
     */
    synchronized Optional<String> missingOf(int acknowledged) {
        if (failure.isPresent()) {
            throw new CommandFailure(failure.get());
        }
        firstMissing = consumed.nextClearBit(firstMissing);
        int from = Math.min(firstMissing, acknowledged);
        int missing = acknowledged - from - consumed.get(from, acknowledged).cardinality();
        return missing == 0
                ? Optional.empty()
                : Optional.of("the consumer did not get " + Units.count(missing, "acknowledged record"));
    }

    /** The latencies since the last call. */
    synchronized Histogram takeMicros() {
        Histogram taken = micros;
        micros = Tally.newHistogram();
        return taken;
    }
}
