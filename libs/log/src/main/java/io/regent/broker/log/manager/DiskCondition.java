package io.regent.broker.log.manager;

import io.regent.broker.log.PendingWrites.Progress;

/**
 * Whether the disk of one log directory works. Immutable and pure.
 *
 * <pre>
 * Working     to Stalled     when a write has waited for the timeout while no other has finished, or for ten timeouts
 * Stalled     to Working     when that ends before the broker has been replaced, so that a short stall costs no role
 * Stalled     to Recovering  when the broker has been replaced
 * Recovering  to Working     when the disk has stayed within half of those limits for ten timeouts
 * </pre>
 *
 * @param quickTicks for how long a recovering disk has been quick
 */
record DiskCondition(Phase phase, int quickTicks) {
    enum Phase {
        WORKING,
        STALLED,
        RECOVERING
    }

    static final DiskCondition WORKING = new DiskCondition(Phase.WORKING, 0);

    static final int TICKS_PER_TIMEOUT = 10;

    /** How many timeouts a single write may take while others advance. */
    private static final int TIMEOUTS_OF_ONE_WRITE = 10;

    static final int TICKS_TO_RETURN = 10 * TICKS_PER_TIMEOUT;

    /** @param replaced whether the cluster has declared this broker dead */
    DiskCondition next(Progress progress, boolean replaced) {
        if (phase == Phase.RECOVERING) {
            int ticks = exceeds(progress, TICKS_PER_TIMEOUT / 2) ? 0 : quickTicks + 1;
            return ticks < TICKS_TO_RETURN ? new DiskCondition(Phase.RECOVERING, ticks) : WORKING;
        }
        if (phase == Phase.STALLED && replaced) {
            return new DiskCondition(Phase.RECOVERING, 0);
        }
        return exceeds(progress, TICKS_PER_TIMEOUT) ? new DiskCondition(Phase.STALLED, 0) : WORKING;
    }

    private static boolean exceeds(Progress progress, long ticks) {
        return progress.ticksOfOldest() > ticks * TIMEOUTS_OF_ONE_WRITE
                || (progress.ticksOfOldest() > ticks && progress.ticksWithoutProgress() >= ticks);
    }

    /** Whether the broker has been replaced, and the disk still holds writes. */
    boolean refusesWrites() {
        return phase == Phase.RECOVERING && quickTicks == 0;
    }

    /** A broker without roles may have nothing to write, so a recovering disk is tested twice per timeout. */
    boolean isProbeDue() {
        return phase == Phase.RECOVERING && quickTicks % (TICKS_PER_TIMEOUT / 2) == 0;
    }
}
