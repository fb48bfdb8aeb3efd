package io.regent.broker.group;

import io.regent.kafka4.coordinator.group.GroupCoordinatorShard;
import io.regent.kafka4.coordinator.group.GroupMetadataManager;
import java.lang.reflect.Field;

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
}
