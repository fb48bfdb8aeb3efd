package io.regent.broker.group;

import com.google.common.collect.Maps;
import io.regent.broker.group.message.HeartbeatChecks;
import io.regent.kafka4.common.message.ConsumerGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatResponseData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatResponseData.TaskIds;
import io.regent.kafka4.coordinator.group.Group;
import io.regent.kafka4.coordinator.group.GroupCoordinatorShard;
import io.regent.kafka4.coordinator.group.modern.consumer.ConsumerGroup;
import io.regent.kafka4.coordinator.group.streams.StreamsGroup;
import io.regent.kafka4.coordinator.group.streams.TasksTuple;
import io.regent.kafka4.coordinator.group.streams.TasksTupleWithEpochs;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Lets a member of a consumer or streams group recover from a lost response, where the bundled state machine does not.
 * Used only inside the event that runs the heartbeat.
 */
final class RepeatedHeartbeats {
    private RepeatedHeartbeats() {}

    /**
     * Removes the instance id from a join of the active member that holds it. The state machine would take that member
     * for its own rival, and respond with the fatal UNRELEASED_INSTANCE_ID. An absent instance id means "unchanged", so
     * the member stays static and gets its assignment back.
     */
    static ConsumerGroupHeartbeatRequestData withoutOwnInstanceId(
            GroupCoordinatorShard shard, ConsumerGroupHeartbeatRequestData heartbeat) {
        boolean joinsAgain = isStaticJoin(heartbeat.memberEpoch(), heartbeat.instanceId())
                && find(shard, heartbeat.groupId()) instanceof ConsumerGroup group
                && heartbeat.memberId().equals(group.staticMemberId(heartbeat.instanceId()))
                && group.staticMember(heartbeat.instanceId()).memberEpoch() != HeartbeatChecks.LEAVING_TEMPORARILY;
        return joinsAgain ? heartbeat.duplicate().setInstanceId(null) : heartbeat;
    }

    /** Does the same for a streams group. */
    static StreamsGroupHeartbeatRequestData withoutOwnInstanceId(
            GroupCoordinatorShard shard, StreamsGroupHeartbeatRequestData heartbeat) {
        boolean joinsAgain = isStaticJoin(heartbeat.memberEpoch(), heartbeat.instanceId())
                && find(shard, heartbeat.groupId()) instanceof StreamsGroup group
                && heartbeat.memberId().equals(group.staticMemberId(heartbeat.instanceId()))
                && group.staticMember(heartbeat.instanceId()).memberEpoch() != HeartbeatChecks.LEAVING_TEMPORARILY;
        return joinsAgain ? heartbeat.duplicate().setInstanceId(null) : heartbeat;
    }

    private static boolean isStaticJoin(int memberEpoch, String instanceId) {
        return memberEpoch == HeartbeatChecks.JOINING && instanceId != null;
    }

    /**
     * Adds a member's tasks to the response if it reports that it has others. The state machine sends each assignment
     * only once, so a member that missed it would never start or release those tasks. Clients report their tasks after
     * each failed heartbeat.
     */
    static void addMissedTasks(
            GroupCoordinatorShard shard,
            StreamsGroupHeartbeatRequestData heartbeat,
            StreamsGroupHeartbeatResponseData response) {
        if (heartbeat.memberEpoch() > HeartbeatChecks.JOINING
                && heartbeat.activeTasks() != null
                && response.activeTasks() == null
                && find(shard, heartbeat.groupId()) instanceof StreamsGroup group) {
            // The heartbeat's records are not applied yet, but without tasks in the response they change none.
            TasksTupleWithEpochs assigned =
                    group.getMemberOrThrow(heartbeat.memberId()).assignedTasks();
            TasksTuple reported = new TasksTuple(
                    bySubtopology(heartbeat.activeTasks()),
                    bySubtopology(heartbeat.standbyTasks()),
                    bySubtopology(heartbeat.warmupTasks()));
            if (!reported.sameTasks(assigned)) {
                response.setActiveTasks(taskIds(Maps.transformValues(assigned.activeTasksWithEpochs(), Map::keySet)))
                        .setStandbyTasks(taskIds(assigned.standbyTasks()))
                        .setWarmupTasks(taskIds(assigned.warmupTasks()));
            }
        }
    }

    private static Map<String, Set<Integer>> bySubtopology(List<StreamsGroupHeartbeatRequestData.TaskIds> tasks) {
        return tasks.stream()
                .collect(Collectors.groupingBy(
                        ids -> ids.subtopologyId(),
                        Collectors.flatMapping(ids -> ids.partitions().stream(), Collectors.toSet())));
    }

    private static List<TaskIds> taskIds(Map<String, Set<Integer>> tasks) {
        return tasks.entrySet().stream()
                .map(ids -> new TaskIds()
                        .setSubtopologyId(ids.getKey())
                        .setPartitions(ids.getValue().stream().sorted().toList()))
                .toList();
    }

    /** Returns null for an unknown group. */
    private static Group find(GroupCoordinatorShard shard, String groupId) {
        return ShardInternals.groupsOf(shard).maybeGroup(groupId, GroupPartition.LATEST);
    }
}
