package io.regent.lab.paired;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * A running system with the load that is applied to it.
 *
 * @param name unique among the parties of a comparison
 * @param clock the processor time that its servers have used so far
 */
public record Party(String name, Supplier<CpuTime> clock, Work work) {
    /** The load of a party. It is called on the thread of {@link Rounds}, which passes its exceptions on. */
    @FunctionalInterface
    public interface Work {
        /** Applies the load for about this time, and returns the number of operations that were completed. */
        long run(Duration time);

        /**
         * Does what the next slice needs but must not be charged for, such as replacing a full topic. Returns whether
         * the servers had to do anything.
         */
        default boolean prepare() {
            return false;
        }
    }

    /** @param pids of running JVMs that have {@link Servers#JVM_OPTION} */
    public static Party of(String name, List<Long> pids, Work work) {
        return new Party(name, new Servers(pids)::cpuTime, work);
    }
}
