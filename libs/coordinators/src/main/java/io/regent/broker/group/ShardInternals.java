package io.regent.broker.group;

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
            throw changed(e);
        }
    }

    /**
     * Starts a rebalance of a stable group, and logs the reason. There are no records to write, since the group keeps
     * its members. Must be called in an event of the group's partition.
     */
    static void prepareRebalance(GroupMetadataManager groups, ClassicGroup group, String reason) {
        try {
            Method method =
                    GroupMetadataManager.class.getDeclaredMethod("prepareRebalance", ClassicGroup.class, String.class);
            method.setAccessible(true);
            method.invoke(groups, group, reason);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("Failed to start a rebalance", e);
        } catch (ReflectiveOperationException e) {
            throw changed(e);
        }
    }

    private static LinkageError changed(ReflectiveOperationException cause) {
        return new LinkageError("The bundled state machine of groups has changed", cause);
    }
}
