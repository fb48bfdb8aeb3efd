package io.regent.lab.drill;

import java.util.List;

/**
 * What a drill does to its cluster.
 *
 * @param steps the faults, in order
 * @param timeoutMs the longest wait for the cluster to recover before the drill gives up
 */
public record DrillPlan(List<Step> steps, long timeoutMs) {
    /** Before each fourth round of each step, the first one included, one of the victim's log directories fails. */
    DrillPlan withFailingDisks() {
        return new DrillPlan(steps.stream().map(Step::withFailingDisks).toList(), timeoutMs);
    }
}
