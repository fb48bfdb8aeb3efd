package io.regent.broker.group;

import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorResult;
import io.regent.kafka4.coordinator.group.GroupCoordinatorShard;
import io.regent.kafka4.coordinator.group.GroupMetadataManager;
import io.regent.kafka4.coordinator.group.classic.ClassicGroup;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;

/** Reaches the parts of the bundled state machine that are not public. */
final class ShardInternals {
    private ShardInternals() {}

    /** The shard's own methods show neither pending members, nor subscriptions during a rebalance. */
    static GroupMetadataManager groupsOf(GroupCoordinatorShard shard) {
        try {
            Field field = GroupCoordinatorShard.class.getDeclaredField("groupMetadataManager");
            field.setAccessible(true);
            return (GroupMetadataManager) field.get(shard);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("The bundled state machine of groups has changed", e);
        }
    }

    /** Ends the join phase of a classic group if all its members have joined. The result has no response. */
    @SuppressWarnings("unchecked")
    static <T> CoordinatorResult<T, CoordinatorRecord> maybeCompleteJoin(GroupCoordinatorShard shard, String groupId) {
        GroupMetadataManager groups = groupsOf(shard);
        try {
            Method method = GroupMetadataManager.class.getDeclaredMethod("maybeCompleteJoinPhase", ClassicGroup.class);
            method.setAccessible(true);
            return (CoordinatorResult<T, CoordinatorRecord>)
                    method.invoke(groups, groups.classicGroup(groupId, GroupPartition.LATEST));
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("Failed to end the join phase of a group", e);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("The bundled state machine of groups has changed", e);
        }
    }
}
