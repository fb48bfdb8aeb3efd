package io.regent.controller.sim;

import com.google.common.collect.Multiset;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs the simulation of one seed until its cluster has recovered, and returns the result. Each call uses its own
 * cluster, so any thread may call it.
 */
final class Simulation {

    /** How many random events one simulation has. */
    static final int EVENTS = Integer.getInteger("sim.happenings", 150);

    private static final int SLOW_FAULTS = 5;

    /**
     * The result of a seed.
     *
     * @param violation the violated safety check; empty if there was none
     * @param events how many tasks ran
     * @param virtualMs how much virtual time passed
     * @param counts how many failures and takeovers there were
     * @param planEvents what happened to plans and marks
     * @param situations which other situations were reached
     * @param trace the last trace lines, if a trace was requested
     * @param digest a hash of the whole trace, if a trace was requested
     */
    record Result(
            long seed,
            String violation,
            long events,
            long virtualMs,
            SimCounters.Counts counts,
            Multiset<PlanEvent> planEvents,
            Multiset<Situation> situations,
            List<String> trace,
            int digest) {
        boolean isWell() {
            return violation.isEmpty();
        }
    }

    private Simulation() {}

    /** Random events, and then the trials. */
    static void randomEvents(SimWorld world) {
        world.pass(3_000);
        if (!world.hasFixedTopics() && world.clock().oneIn(2)) {
            world.setHealingEnabled(true);
        }
        RandomEvents mischief = new RandomEvents(world);
        for (int i = 0; i < EVENTS; i++) {
            mischief.happen();
        }
        mischief.repair();
        world.heal();
        world.setHealingEnabled(false);
        world.finishPlan(mischief.operators()::unblock);
        new ReturnOfIsr(world).run();
        world.heal();
        new LastingMistake(world, mischief.mistake()).run();
        world.heal();
        if (!world.hasKafkaController()) {
            new LastingLosses(world, mischief.operators()).run();
        }
    }

    /** One lasting cut, and then a few faults. Among many faults, too few witnesses are left for most verdicts. */
    static void lastingCut(SimWorld world) {
        new LastingCut(world).run();
        RandomEvents mischief = new RandomEvents(world);
        for (int i = 0; i < SLOW_FAULTS; i++) {
            mischief.failSlowly();
        }
        world.heal();
    }

    static void disturbedHandovers(SimWorld world) {
        new DisturbedHandovers(world).run();
    }

    static Result run(Consumer<SimWorld> history, long seed, boolean traced) {
        try (SimWorld world = new SimWorld(seed, traced)) {
            String violation = "";
            try {

                history.accept(world);
            } catch (SimWorld.Violation e) {
                violation = e.getMessage();
            }
            return new Result(
                    seed,
                    violation,
                    world.clock().events(),
                    world.clock().nowMs(),
                    world.counters().counts(),
                    world.counters().planEvents(),
                    world.counters().situations(),
                    world.trace().lines(),
                    world.trace().digest());
        }
    }
}
