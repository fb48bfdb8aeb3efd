package io.regent.controller.loop.state;

import io.regent.controller.loop.port.Timers;
import java.util.function.Consumer;

/**
 * The phase of a {@code ControllerLoop} and its timers. A timer that fires in a later phase is ignored, unless it was
 * set for any phase. Used by the loop only; timers reach it as {@link Inbound.TimerFired}.
 */
public final class CurrentPhase {

    private static final int ANY = -1;

    private final Timers timers;
    private final Consumer<Inbound> inbox;

    private LoopPhase phase = LoopPhase.NO_SESSION;
    /** Whether the loop is a candidate but still waits to start its election. */
    private boolean waitingToRun;
    /** Counts the phases entered, so that each timer can name the one in which it was set. */
    private int number;

    /** @param inbox receives the timers that fire, from any thread */
    public CurrentPhase(Timers timers, Consumer<Inbound> inbox) {
        this.timers = timers;
        this.inbox = inbox;
    }

    public boolean is(LoopPhase other) {
        return phase == other;
    }

    public boolean isWaitingToRun() {
        return waitingToRun;
    }

    public void enter(LoopPhase next) {
        phase = next;
        waitingToRun = false;
        number++;
    }

    /** Becomes a candidate that starts its election after the delay, unless something else starts it earlier. */
    public void enterCandidateAfter(long delayMs, Runnable startElection) {
        enter(LoopPhase.CANDIDATE);
        waitingToRun = true;
        after(delayMs, startElection);
    }

    /** Runs the task after the delay if the loop is still in this phase. */
    public void after(long delayMs, Runnable task) {
        after(delayMs, number, task);
    }

    /** Runs the task after the delay in whatever phase the loop is then. */
    public void afterInAnyPhase(long delayMs, Runnable task) {
        after(delayMs, ANY, task);
    }

    private void after(long delayMs, int phaseNumber, Runnable task) {
        timers.after(delayMs, () -> inbox.accept(new Inbound.TimerFired(phaseNumber, task)));
    }

    public void timerFired(Inbound.TimerFired timer) {
        if (timer.phaseNumber() == number || timer.phaseNumber() == ANY) {
            timer.task().run();
        }
    }
}
