package io.regent.controller.core.healing;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.regent.controller.core.plan.MoveState;
import io.regent.controller.core.planner.Goal;
import io.regent.controller.core.planner.Layout;
import io.regent.controller.core.planner.Planner;
import io.regent.controller.core.planner.Proposal;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.HealingReport;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Plan;
import io.regent.metadata.PlanHead;
import io.regent.metadata.Replicas;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/** Computes the plans of healing, and their summaries. Pure functions. */
public final class HealingPlans {
    /** The most problems in an estimate. The limit keeps the report's znode small. */
    private static final int MAX_PROBLEMS = 10;

    private HealingPlans() {}

    /** Returns the unsettled moves of the open plan that a replacing plan takes over. */
    public static List<Move> inherited(List<Move> unsettled, ClusterImage image) {
        Set<PlanHead.Risk> accepted =
                image.operations().openPlan().map(PlanHead::accepted).orElse(Set.of());
        return unsettled.stream()
                .filter(move -> isOutstanding(move, image, accepted))
                .toList();
    }

    private static boolean isOutstanding(Move move, ClusterImage image, Set<PlanHead.Risk> accepted) {
        Assignment assignment = image.assignment(move.partition());
        return MoveState.of(move, image, accepted) instanceof MoveState.Skipped
                ? MoveState.meetsRunningCopy(move, image)
                : assignment.isReassigning() || !assignment.replicas().equals(move.to());
    }

    /**
     * Proposes moves that replace the offline replicas of these brokers only. Other dead brokers count as absent, and
     * live brokers that are drained keep their replicas.
     *
     * @param inherited moves that are treated as already made. The proposal includes such a move only if it needs a new
     *     target
     */
    public static Proposal propose(
            ClusterImage image, Map<Integer, BrokerDisks> disks, Set<Integer> brokers, List<Move> inherited) {
        Layout all = withFormerReplicas(Layout.of(image, disks), image).intending(inherited);
        Layout layout = all.with(Sets.difference(inState(all, Layout.State.DEAD), brokers), Layout.State.ABSENT)
                .with(inState(all, Layout.State.DRAINED), Layout.State.FROZEN)
                .keepingOffline(Sets.difference(image.brokers().keySet(), brokers));
        return Planner.plan(layout, Goal.HEAL);
    }

    /**
     * Marks each partition as offline on the brokers that have had it in a failed directory. Such a broker refuses the
     * partition even after its replica was replaced.
     */
    private static Layout withFormerReplicas(Layout layout, ClusterImage image) {
        Replicas damaged = Replicas.of(List.copyOf(image.brokers().keySet()))
                .filter(id -> !image.offlineReplicas(id).isEmpty());
        return layout.withEach(each -> each.withOffline(damaged.filter(id -> !image.isReplicaOnline(id, each.id()))));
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

    /**
     * Builds a plan of the proposed moves and the remaining inherited moves. The plan replaces any open plan of the
     * image.
     */
    public static Plan plan(
            ClusterImage image,
            Proposal proposal,
            List<Move> inherited,
            SortedSet<Integer> brokers,
            HealingSettings settings,
            long nowMs) {
        SortedMap<PartitionId, Move> moves = new TreeMap<>();
        Iterables.concat(inherited, proposal.moves()).forEach(move -> moves.put(move.partition(), move));
        Optional<PlanHead> replaced =
                image.operations().openPlan().filter(open -> open.command() != PlanHead.Command.CANCEL);
        PlanHead head = new PlanHead(
                "healing-" + nowMs,
                PlanHead.Origin.HEALING,
                nowMs,
                moves.size(),
                Sets.filter(brokers, id -> !image.isLive(id)),
                PlanHead.Command.RUN,
                OptionalLong.of(settings.bytesPerSecond()),
                PlanHead.DEFAULT_MOVES_PER_BROKER,
                // Inherit only this accepted risk, without which inherited moves would be skipped. The other risks only
                // make moves wait.
                Sets.intersection(
                        replaced.map(PlanHead::accepted).orElse(Set.of()), Set.of(PlanHead.Risk.REFUSED_WRITES)),
                replaced.flatMap(
                        open -> open.origin() == PlanHead.Origin.OPERATOR ? Optional.of(open.id()) : open.continues()));
        return new Plan(head, List.copyOf(moves.values()));
    }
}
