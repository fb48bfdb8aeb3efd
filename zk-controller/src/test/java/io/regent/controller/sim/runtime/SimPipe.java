package io.regent.controller.sim.runtime;

/** An ordered stream of messages, each with a random delay. */
public final class SimPipe {

    private final SimClock clock;
    private long lastArrivalMs;

    public SimPipe(SimClock clock) {
        this.clock = clock;
    }

    public void send(Runnable arrival) {
        send(clock.delayMs(), arrival);
    }

    public void send(long delayMs, Runnable arrival) {
        lastArrivalMs = Math.max(lastArrivalMs, clock.nowMs() + delayMs);
        clock.after(lastArrivalMs - clock.nowMs(), arrival);
    }

    /** Delays all further messages until this time has passed. */
    public void hold(long ms) {
        lastArrivalMs = Math.max(lastArrivalMs, clock.nowMs() + ms);
    }

    /** Runs the task when all that was sent so far has arrived. */
    public void afterAll(Runnable task) {
        send(0, task);
    }
}
