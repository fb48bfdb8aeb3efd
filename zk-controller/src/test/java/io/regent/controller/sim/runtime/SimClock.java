package io.regent.controller.sim.runtime;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Random;

/**
 * The virtual time and the only random source of a simulation: the same seed gives the same history. Used by one
 * thread.
 */
public final class SimClock {

    /** How long a message or a thread's turn usually takes at most. */
    private static final int USUAL_DELAY_MS = 3;

    private static final int RARE = 40;
    private static final int RARE_DELAY_MS = 60;

    private final Random random;
    private final PriorityQueue<Alarm> alarms =
            new PriorityQueue<>(Comparator.comparingLong(Alarm::atMs).thenComparingLong(Alarm::order));
    private long nowMs;
    private long order;

    private record Alarm(long atMs, long order, Runnable task) {}

    public SimClock(long seed) {
        this.random = new Random(seed);
    }

    public long nowMs() {
        return nowMs;
    }

    /** How many tasks have run so far. */
    public long events() {
        return order;
    }

    /** A random number from 0 (inclusive) to the bound (exclusive). */
    public int chance(int bound) {
        return random.nextInt(bound);
    }

    public boolean oneIn(int many) {
        return random.nextInt(many) == 0;
    }

    /** Mostly a few milliseconds, now and then many. */
    public long delayMs() {
        return oneIn(RARE) ? random.nextInt(RARE_DELAY_MS) : random.nextInt(USUAL_DELAY_MS);
    }

    public void after(long delayMs, Runnable task) {
        alarms.add(new Alarm(nowMs + delayMs, order++, task));
    }

    /** Runs the next task if it is due by then. Otherwise advances the time until then and returns false. */
    public boolean step(long untilMs) {
        Alarm next = alarms.peek();
        if (next == null || next.atMs() > untilMs) {
            nowMs = Math.max(nowMs, untilMs);
            return false;
        }
        alarms.poll();
        nowMs = next.atMs();
        next.task().run();
        return true;
    }

    /** Advances the time and runs the tasks that are due. */
    public void pass(long ms) {
        long untilMs = nowMs + ms;
        while (step(untilMs)) {
            // Each step runs one task.
        }
    }
}
