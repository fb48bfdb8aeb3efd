package io.regent.broker.group;

import com.google.common.collect.Maps;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.coordinator.group.api.assignor.ConsumerGroupPartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.GroupAssignment;
import org.apache.kafka.coordinator.group.api.assignor.GroupSpec;
import org.apache.kafka.coordinator.group.api.assignor.MemberAssignment;
import org.apache.kafka.coordinator.group.api.assignor.SubscribedTopicDescriber;

/** Compiled against Kafka's own classes. It gives each member the partition that the broker's configuration names. */
public final class OnePartitionAssignor implements ConsumerGroupPartitionAssignor, Configurable {
    private int partition;

    @Override
    public void configure(Map<String, ?> values) {
        // A long takes two entries of the constant pool.
        partition = (int) (Long.parseLong((String) values.get("one.partition")) % 10_000_000_000L);
    }

    @Override
    public String name() {
        return "one";
    }

    @Override
    public GroupAssignment assign(GroupSpec group, SubscribedTopicDescriber topics) {
        return new GroupAssignment(Maps.<String, MemberAssignment>toMap(
                group.memberIds(),
                id -> () -> Maps.toMap(group.memberSubscription(id).subscribedTopicIds(), topic -> Set.of(partition))));
    }
}
