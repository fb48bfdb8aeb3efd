package io.regent.lab.drill;

import io.regent.lab.drill.system.BrokerAddress;
import java.util.concurrent.TimeUnit;

/**
 * Makes a log directory of a running broker fail, and waits until other brokers lead the partitions in it. The broker
 * keeps running with its other log directory.
 *
 * <p>Run once, by the drill's thread.
 */
record LogDirFault(DrillContext context, BrokerAddress victim) {

    /** Returns whether all partitions accepted writes again in time. */
    boolean run() {
        String dir = context.cluster().failDisk(victim, context.workload().topic());
        long failedNanos = System.nanoTime();
        context.view().println("Log directory " + dir + " of broker " + victim.id() + " has failed");
        boolean recovered = context.waiter().await(this::othersHaveTakenOver) && takesWrites();
        long afterMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - failedNanos);
        context.view()
                .println(
                        recovered
                                ? "Other brokers lead its partitions, and all partitions accept writes, after "
                                        + afterMs + " ms"
                                : "Its partitions have not recovered after " + afterMs + " ms");
        return recovered;
    }

    private boolean othersHaveTakenOver() {
        return context.observer()
                .observeWithout(victim)
                .filter(seen ->
                        seen.hasLostReplicas(victim.id(), context.workload().partitions()))
                .isPresent();
    }

    private boolean takesWrites() {
        context.ledger().killed(System.nanoTime());
        return context.waiter()
                .await(() -> context.ledger().partitions().stream()
                        .allMatch(partition -> partition.writableAgainNanos() != 0));
    }
}
