package io.regent.controller.loop;

import io.regent.controller.core.event.Handover;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;

/**
 * How long a handover may wait. Pure.
 *
 * @param responseMs when a request gets its response at the latest. The handover continues afterwards
 * @param stepsMs when the last step is due, except for coordinators that wait for a standby
 * @param standbyMs when coordinators move even to a broker that is not ready
 */
record HandoverLimits(long responseMs, long stepsMs, long standbyMs) {
    /** Regent's brokers wait 10 s for a response, and repeat their request while the handover continues. */
    static final HandoverLimits SHUTDOWN = new HandoverLimits(8_000, 20_000, 20_000);

    /** Kafka's brokers wait 30 s for a response, and may be configured to send only one request. */
    private static final HandoverLimits SHUTDOWN_OF_KAFKA = new HandoverLimits(25_000, 20_000, 20_000);

    static final long LONGEST_MS = 120_000;

    /** A client that does not wait for its election must not make all leaders move at once. */
    private static final long SHORTEST_MS = 5_000;

    static HandoverLimits of(Handover.Cause cause, ClusterImage now) {
        return switch (cause) {
            case Handover.Shutdown stop ->
                now.broker(stop.brokerId()).flatMap(BrokerRegistration::tag).isPresent() ? SHUTDOWN : SHUTDOWN_OF_KAFKA;
            case Handover.ElectionRequest election -> {
                long timeoutMs = Math.clamp(election.request().timeoutMs(), 0, LONGEST_MS);
                yield new HandoverLimits(timeoutMs * 9 / 10, Math.max(SHORTEST_MS, timeoutMs * 8 / 10), LONGEST_MS);
            }
            // Later reassignments wait for this handover, so a broker that is late must not hold it up for long.
            case Handover.Duty.REASSIGNMENT -> new HandoverLimits(SHORTEST_MS, SHORTEST_MS, SHORTEST_MS);
            default -> new HandoverLimits(LONGEST_MS, LONGEST_MS, LONGEST_MS);
        };
    }

    /**
     * How many partitions are behind the schedule. The schedule demands nothing in the first half of the time, and all
     * partitions at an even rate in the second, so that steps grow only if small ones would not finish.
     */
    int overdue(int total, int remaining, long elapsedMs) {
        long mayRemain = 2L * total * Math.max(0, stepsMs - elapsedMs) / stepsMs;
        return (int) Math.max(0, remaining - mayRemain);
    }
}
