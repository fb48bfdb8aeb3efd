package io.regent.broker.healing;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.regent.controller.plan.Goal;
import io.regent.controller.plan.Layout;
import io.regent.controller.plan.Planner;
import io.regent.controller.plan.Proposal;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.HealingReport;
import io.regent.metadata.Plan;
import io.regent.metadata.PlanHead;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;

/** Computes the plans of healing, and their summaries. Pure functions. */
public final class HealingPlans {
    /** Keeps the znode of the report small. */
    private static final int MAX_PROBLEMS = 10;

    private HealingPlans() {}

    /** Empties these brokers, and no others: those that are dead too are absent, and live ones that are drained keep their replicas. */
    public static Proposal propose(ClusterImage image, Map<Integer, BrokerDisks> disks, Set<Integer> brokers) {
        Layout all = Layout.of(image, disks);
        Layout layout = all.with(Sets.difference(inState(all, Layout.State.DEAD), brokers), Layout.State.ABSENT)
                .with(inState(all, Layout.State.DRAINED), Layout.State.FROZEN);
        return Planner.plan(layout, Goal.HEAL);
    }

    private static Set<Integer> inState(Layout layout, Layout.State state) {
        return Maps.filterValues(layout.brokers(), broker -> broker.state() == state)
                .keySet();
    }

    public static HealingReport.Estimate estimate(Proposal proposal, SortedSet<Integer> brokers) {
        List<String> problems = proposal.problems().stream()
                .limit(MAX_PROBLEMS)
                .map(Proposal.Problem::message)
                .toList();
        return new HealingReport.Estimate(
                brokers, proposal.moves().size(), proposal.copies(), proposal.bytes(), problems);
    }

    public static Plan plan(Proposal proposal, SortedSet<Integer> brokers, HealingSettings settings, long nowMs) {
        PlanHead head = new PlanHead(
                "healing-" + nowMs,
                PlanHead.Origin.HEALING,
                nowMs,
                proposal.moves().size(),
                brokers,
                PlanHead.Command.RUN,
                OptionalLong.of(settings.bytesPerSecond()),
                PlanHead.DEFAULT_MOVES_PER_BROKER);
        return new Plan(head, proposal.moves());
    }
}
