package io.regent.lab.bench.broker;

import java.util.BitSet;
import java.util.concurrent.CompletableFuture;

/**
 * The partition states that a broker still has to receive, and the time when it had received all of them.
 *
 * <p>Guarded by its {@link ReceivedStates}; only {@link #completed} is for any thread.
 */
public final class ExpectedStates {
    private final int minControllerEpoch;
    private final int[] minLeaderEpochs;
    private final BitSet missing;
    private final CompletableFuture<Long> completed = new CompletableFuture<>();
    private final int total;
    private int left;

    /**
     * @param awaited the expected partitions
     * @param minControllerEpoch states of an older controller epoch do not count
     * @param minLeaderEpochs by partition: states of an older leader epoch do not count; null to accept every epoch
     */
    ExpectedStates(BitSet awaited, int minControllerEpoch, int[] minLeaderEpochs) {
        this.missing = awaited;
        this.minControllerEpoch = minControllerEpoch;
        this.minLeaderEpochs = minLeaderEpochs;
        this.total = awaited.cardinality();
        this.left = total;
        if (left == 0) {
            // No states are expected, so complete with the earliest possible time.
            completed.complete(Long.MIN_VALUE);
        }
    }

    /** The broker has received the state of a partition. */
    void received(int partition, int controllerEpoch, int leaderEpoch, long atNanos) {
        if (left == 0
                || controllerEpoch < minControllerEpoch
                || !missing.get(partition)
                || (minLeaderEpochs != null && leaderEpoch < minLeaderEpochs[partition])) {
            return;
        }
        missing.clear(partition);
        left--;
        if (left == 0) {
            completed.complete(atNanos);
        }
    }

    /** The time when the last state arrived, on {@link System#nanoTime()}. */
    public CompletableFuture<Long> completed() {
        return completed;
    }

    /** The progress, for an error message. */
    public String progress() {
        return (total - left) + " of " + total;
    }
}
