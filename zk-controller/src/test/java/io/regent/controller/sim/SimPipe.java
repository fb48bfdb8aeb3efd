package io.regent.controller.sim;

/** An ordered stream of messages, each with a random delay. */
final class SimPipe {

    private final SimClock clock;
    private long lastArrivalMs;

    SimPipe(SimClock clock) {
        this.clock = clock;
    }

    void send(Runnable arrival) {
        send(clock.delayMs(), arrival);
    }

    void send(long delayMs, Runnable arrival) {
        lastArrivalMs = Math.max(lastArrivalMs, clock.nowMs() + delayMs);
        clock.after(lastArrivalMs - clock.nowMs(), arrival);
    }

    /** Delays all further messages until this time has passed. */
    void hold(long ms) {
        lastArrivalMs = Math.max(lastArrivalMs, clock.nowMs() + ms);
    }

    /** Runs the task when all that was sent so far has arrived. */
    void afterAll(Runnable task) {
        send(0, task);
    }
}
