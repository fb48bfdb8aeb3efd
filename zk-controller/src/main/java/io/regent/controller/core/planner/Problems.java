package io.regent.controller.core.planner;

import io.regent.controller.core.planner.Proposal.Problem;
import io.regent.metadata.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects what a plan does not achieve, with one sentence for all partitions that share a cause. */
final class Problems {

    private record Cause(String outcome, String reason, boolean leavesGoalUnmet) {}

    private final Map<Cause, List<PartitionId>> partitions = new LinkedHashMap<>();
    private final List<Problem> general = new ArrayList<>();

    void add(String message) {
        general.add(new Problem(message, List.of(), false));
    }

    /** @param outcome such as "cannot be moved" */
    void add(PartitionId partition, String outcome, String reason, boolean leavesGoalUnmet) {
        partitions
                .computeIfAbsent(new Cause(outcome, reason, leavesGoalUnmet), cause -> new ArrayList<>())
                .add(partition);
    }

    List<Problem> toList() {
        List<Problem> all = new ArrayList<>();
        partitions.forEach((cause, ids) -> {
            String subject = ids.size() == 1 ? "1 partition " : ids.size() + " partitions ";
            String message =
                    subject + cause.outcome() + (ids.size() == 1 ? ": " : ". For each: ") + cause.reason() + ".";
            all.add(new Problem(message, ids.stream().sorted().toList(), cause.leavesGoalUnmet()));
        });
        all.addAll(general);
        return List.copyOf(all);
    }
}
