package io.regent.broker.group.settings;

import io.regent.common.Blocking;
import io.regent.kafka4.coordinator.group.api.assignor.ConsumerGroupPartitionAssignor;
import io.regent.kafka4.coordinator.group.api.assignor.GroupAssignment;
import io.regent.kafka4.coordinator.group.api.assignor.GroupSpec;
import io.regent.kafka4.coordinator.group.api.assignor.SubscribedTopicDescriber;
import io.regent.kafka4.coordinator.group.api.streams.assignor.TaskAssignor;
import io.regent.kafka4.coordinator.group.api.streams.assignor.TopologyDescriber;

/**
 * Makes assignors announce their work as {@link Blocking}. Any heartbeat may start an assignment on a network thread,
 * whose other connections must not wait for a large group or a slow plug-in.
 */
final class BlockingAssignors {
    private BlockingAssignors() {}

    record OfConsumers(ConsumerGroupPartitionAssignor assignor) implements ConsumerGroupPartitionAssignor {
        @Override
        public String name() {
            return assignor.name();
        }

        @Override
        public GroupAssignment assign(GroupSpec group, SubscribedTopicDescriber topics) {
            Blocking.begins();
            return assignor.assign(group, topics);
        }
    }

    record OfStreams(TaskAssignor assignor) implements TaskAssignor {
        @Override
        public String name() {
            return assignor.name();
        }

        @Override
        public io.regent.kafka4.coordinator.group.api.streams.assignor.GroupAssignment assign(
                io.regent.kafka4.coordinator.group.api.streams.assignor.GroupSpec group, TopologyDescriber topology) {
            Blocking.begins();
            return assignor.assign(group, topology);
        }

        /** The state machine logs the assignor itself. */
        @Override
        public String toString() {
            return assignor.toString();
        }
    }
}
