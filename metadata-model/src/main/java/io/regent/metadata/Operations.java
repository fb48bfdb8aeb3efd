package io.regent.metadata;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The part of the image that concerns plans and maintenance. Immutable.
 *
 * @param head of the last plan; its moves are read only by the controller that executes it
 * @param formerOrders the replicas of partitions before their reassignment, where the topic's znode has lost their
 *     order or names only replicas to remove; the target, if such a reassignment has arrived. An entry may outlast its
 *     reassignment
 * @param ownsThrottles whether ZooKeeper may hold throttles that a controller has set
 */
public record Operations(
        BrokerMarks marks,
        Optional<PlanHead> head,
        PlanProgress progress,
        SortedMap<PartitionId, Replicas> formerOrders,
        boolean ownsThrottles) {

    public static final Operations NONE =
            new Operations(BrokerMarks.NONE, Optional.empty(), PlanProgress.NONE, Collections.emptySortedMap(), false);

    /** The plan, unless it has ended. */
    public Optional<PlanHead> openPlan() {
        return head.filter(each -> !progress.hasEnded(each));
    }

    public Operations withMarks(BrokerMarks next) {
        return new Operations(next, head, progress, formerOrders, ownsThrottles);
    }

    public Operations withHead(Optional<PlanHead> next) {
        return new Operations(marks, next, progress, formerOrders, ownsThrottles);
    }

    public Operations withProgress(PlanProgress next) {
        return new Operations(marks, head, next, formerOrders, ownsThrottles);
    }

    public Operations withFormerOrders(SortedMap<PartitionId, Replicas> next) {
        return new Operations(
                marks, head, progress, Collections.unmodifiableSortedMap(new TreeMap<>(next)), ownsThrottles);
    }

    public Operations withOwnThrottles(boolean next) {
        return new Operations(marks, head, progress, formerOrders, next);
    }
}
