package io.regent.admin.maintenance;

import io.regent.admin.common.Units;
import io.regent.admin.output.Output;
import io.regent.controller.core.leadership.RestartCheck;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * What brokers still lack after their maintenance. All lists are sorted. Pure.
 *
 * @param notLive the brokers that are not registered, or whose registration the controller has not handled
 * @param notInSync partitions with a live leader, whose ISR lacks one of the brokers
 * @param notLeading partitions whose preferred leader is one of the brokers, in sync, and not the leader
 * @param leaderless partitions in which nobody can catch up; they are not waited for
 * @param shortOfSpace partitions that one of the brokers has not joined or does not lead, and whose disk there is short
 *     of space. Such a replica would hand the leadership back, so that is not waited for
 * @param damaged partitions that one of the brokers does not lead because its log is damaged; they are not waited for
 */
public record Recovery(
        List<Integer> notLive,
        List<PartitionId> notInSync,
        List<PartitionId> notLeading,
        List<PartitionId> leaderless,
        List<PartitionId> shortOfSpace,
        List<PartitionId> damaged) {

    /** @param isKnownCurrent whether the active controller keeps {@link ClusterImage#knownBrokers} */
    public static Recovery of(
            Set<Integer> brokers,
            ClusterImage image,
            boolean isKnownCurrent,
            RestartCheck.Space space,
            BiPredicate<Integer, PartitionId> isDamaged) {
        // Until the controller has handled a restart, the ISRs describe the former process.
        List<Integer> notLive = brokers.stream()
                .sorted()
                .filter(id -> image.broker(id)
                        .filter(broker ->
                                !isKnownCurrent || image.knownBrokers().has(id, broker.epoch()))
                        .isEmpty())
                .toList();
        List<PartitionId> notInSync = new ArrayList<>();
        List<PartitionId> notLeading = new ArrayList<>();
        List<PartitionId> leaderless = new ArrayList<>();
        List<PartitionId> shortOfSpace = new ArrayList<>();
        List<PartitionId> damaged = new ArrayList<>();
        for (PartitionId partition : RestartCheck.partitionsOn(brokers, image)) {
            Assignment assignment = image.assignment(partition);
            PartitionState state = image.state(partition);
            // A reassignment may take hours to add a replica, and may change the preferred leader.
            Replicas staying = assignment.target().without(assignment.adding());
            if (!image.isLive(state.leader())) {
                leaderless.add(partition);
            } else if (staying.without(state.isr()).stream().anyMatch(brokers::contains)) {
                notInSync.add(partition);
                if (staying.without(state.isr()).stream()
                        .anyMatch(id -> brokers.contains(id) && space.isShort(id, partition))) {
                    shortOfSpace.add(partition);
                }
            } else if (!assignment.isReassigning()
                    && brokers.contains(assignment.preferredLeader())
                    && state.leader() != assignment.preferredLeader()) {
                if (space.isShort(assignment.preferredLeader(), partition)) {
                    shortOfSpace.add(partition);
                } else {
                    (isDamaged.test(assignment.preferredLeader(), partition) ? damaged : notLeading).add(partition);
                }
            }
        }
        return new Recovery(notLive, notInSync, notLeading, leaderless, shortOfSpace, damaged);
    }

    public boolean isInSync() {
        return notLive.isEmpty() && notInSync.isEmpty();
    }

    public boolean isComplete() {
        return isInSync() && notLeading.isEmpty();
    }

    /** The first thing that is missing. */
    public String missing() {
        if (!notLive.isEmpty()) {
            return Output.brokers(notLive) + " to start";
        }
        return notInSync.isEmpty()
                ? "the preferred leaders of " + Units.count(notLeading.size(), "partition")
                : "the replicas of " + Units.count(notInSync.size(), "partition") + " to catch up"
                        + (shortOfSpace.isEmpty() ? "" : ", while a disk is short of space");
    }
}
