package io.regent.controller.sim.check;

import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.core.leadership.RestartCheck;
import io.regent.controller.sim.PlanEvent;
import io.regent.controller.sim.SimWorld;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a yes of maintenance stays true. From the moment at which the controller knows the marks and
 * {@link RestartCheck} admits them, until the marks change, no reassignment may end with a partition that depends on
 * the marked brokers more than it did.
 */
public final class MaintenanceChecks {
    private final SimWorld world;

    /**
     * The replicas that each partition had when it was last not being reassigned. Those of which the check has warned
     * are left out.
     */
    private final Map<PartitionId, Replicas> settled = new HashMap<>();

    private Set<Integer> admitted = Set.of();
    private int minIsr;

    public MaintenanceChecks(SimWorld world) {
        this.world = world;
    }

    /** The event loop of an active controller has run once. */
    void turned(ClusterImage image, int knownMinIsr) {
        Set<Integer> marked = image.marks().maintenance().keySet();
        minIsr = Math.min(minIsr, knownMinIsr);
        if (!admitted.isEmpty()
                || marked.isEmpty()
                || !image.marks().equals(world.storedPlan().marks())) {
            return;
        }
        RestartCheck check = RestartCheck.of(marked, image, TestSettings.AMPLE_SPACE);
        if (check.atRisk().isEmpty()) {
            world.trace().add("maintenance admits " + marked);
            admitted = marked;
            minIsr = knownMinIsr;
            RestartCheck.partitionsOn(world.brokerIds(), image)
                    .forEach(partition ->
                            settled.put(partition, image.assignment(partition).origin()));
            check.neverSafe().forEach(risk -> settled.remove(risk.partition()));
            world.counters()
                    .countIf(
                            RestartCheck.partitionsOn(marked, image).stream()
                                    .map(image::assignment)
                                    .anyMatch(Assignment::isReassigning),
                            PlanEvent.MAINTENANCE_ADMITTED_DURING_MOVE);
        }
    }

    public void marksChanged() {
        admitted = Set.of();
        settled.clear();
    }

    void forget(String topic) {
        settled.keySet().removeIf(partition -> partition.topic().equals(topic));
    }

    /** A reassignment that only removes replicas counts as ended, since the topic's znode does not tell. */
    void assignmentChanged(PartitionId partition, Assignment after) {
        if (!after.adding().isEmpty() || !settled.containsKey(partition)) {
            return;
        }
        Replicas target = after.target();
        Replicas before = settled.put(partition, target);
        world.counters().count(PlanEvent.MOVE_ENDED_DURING_MAINTENANCE);
        if (unmarked(target) < Math.min(unmarked(before), Math.min(minIsr, target.size()))) {
            world.violate("maintenance has admitted " + admitted + ", and " + partition + " goes from " + before
                    + " to " + target);
        }
    }

    private int unmarked(Replicas replicas) {
        return replicas.filter(id -> !admitted.contains(id)).size();
    }
}
