package io.regent.metadata;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The part of the image that concerns plans and maintenance. Immutable.
 *
 * @param plan empty until it is read in this term, and if it has ended
 * @param formerOrders the replicas of partitions before their reassignment, where the topic's znode has lost their order. An entry may
 *     outlast its reassignment
 * @param ownsThrottles whether ZooKeeper may hold throttles that a controller has set
 */
public record Operations(
        BrokerMarks marks,
        Optional<Plan> plan,
        PlanProgress progress,
        SortedMap<PartitionId, Replicas> formerOrders,
        boolean ownsThrottles) {

    public static final Operations NONE =
            new Operations(BrokerMarks.NONE, Optional.empty(), PlanProgress.NONE, Collections.emptySortedMap(), false);

    /** The plan, unless it has ended. */
    public Optional<Plan> openPlan() {
        return plan.filter(each -> !progress.hasEnded(each.head()));
    }

    public Operations withMarks(BrokerMarks next) {
        return new Operations(next, plan, progress, formerOrders, ownsThrottles);
    }

    public Operations withPlan(Optional<Plan> next) {
        return new Operations(marks, next, progress, formerOrders, ownsThrottles);
    }

    public Operations withProgress(PlanProgress next) {
        return new Operations(marks, plan, next, formerOrders, ownsThrottles);
    }

    public Operations withFormerOrders(SortedMap<PartitionId, Replicas> next) {
        return new Operations(
                marks, plan, progress, Collections.unmodifiableSortedMap(new TreeMap<>(next)), ownsThrottles);
    }

    public Operations withOwnThrottles(boolean next) {
        return new Operations(marks, plan, progress, formerOrders, next);
    }
}
