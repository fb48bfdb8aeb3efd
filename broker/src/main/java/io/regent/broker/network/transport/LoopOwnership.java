package io.regent.broker.network.transport;

import io.regent.common.Invariant;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides which thread owns a {@link ServingLoop}: its own thread, its stand-in, or for the moment neither.
 *
 * <p>The state is the number of the job that runs, its negative after the job, or {@link #HANDED_OVER}. The thread that
 * changes it from a job's number decides: if the job ends first, the loop's thread continues at once; otherwise it
 * waits until the stand-in has served the loop and given it back. Numbers are not used twice, so a late attempt to hand
 * over an earlier job has no effect.
 */
final class LoopOwnership {
    static final long HANDED_OVER = Long.MIN_VALUE;

    private final AtomicLong state = new AtomicLong();
    private final Semaphore givenBack = new Semaphore(0);
    private volatile Thread owner;
    private volatile boolean wantedBack;

    /** Confined to the loop's thread. */
    private long jobCount;

    /** Makes the calling thread the owner. The loop's thread calls this before its first turn. */
    void acquire() {
        assert Invariant.holds(owner == null, "At most one thread owns a loop");
        owner = Thread.currentThread();
    }

    boolean isOwner(Thread thread) {
        return thread == owner;
    }

    long state() {
        return state.get();
    }

    /** Called by the loop's thread, which gives up the loop. */
    void beginJob() {
        owner = null;
        state.set(++jobCount);
    }

    /** Called by the loop's thread, which owns the loop again when this returns. */
    void endJob(Runnable wakeStandIn) {
        if (!state.compareAndSet(jobCount, -jobCount)) {
            wantedBack = true;
            wakeStandIn.run();
            givenBack.acquireUninterruptibly();
        }
        acquire();
    }

    /** Assigns the loop to the stand-in, if the state that the caller has seen is a job that still runs. Any thread. */
    boolean handOver(long seenState) {
        return seenState > 0 && state.compareAndSet(seenState, HANDED_OVER);
    }

    /** Called by the stand-in in the state {@link #HANDED_OVER}. It runs turns until the job has ended. */
    void standIn(Runnable turn) {
        acquire();
        while (!wantedBack) {
            turn.run();
        }
        wantedBack = false;
        owner = null;
        state.set(0);
        givenBack.release();
    }
}
