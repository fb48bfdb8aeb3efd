package io.regent.lab.drill;

import java.util.List;
import java.util.stream.Collectors;

/**
 * What a drill does to its cluster.
 *
 * @param steps the faults, in order
 * @param timeoutMs the longest wait for the cluster to recover before the drill gives up
 */
public record DrillPlan(List<DrillStep> steps, long timeoutMs) {
    /** Before each fourth round of each step, the first one included, one of the victim's log directories fails. */
    DrillPlan withFailingDisks() {
        return new DrillPlan(steps.stream().map(DrillStep::withFailingDisks).toList(), timeoutMs);
    }

    /** The number of rounds of all steps. */
    int rounds() {
        return steps.stream().mapToInt(DrillStep::rounds).sum();
    }

    /** Such as "kill (3 times), stop". */
    String summary() {
        return steps.stream()
                .map(step -> step.fault().name() + (step.rounds() == 1 ? "" : " (" + step.rounds() + " times)"))
                .collect(Collectors.joining(", "));
    }
}
