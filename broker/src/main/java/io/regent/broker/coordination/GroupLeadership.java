package io.regent.broker.coordination;

import io.regent.broker.group.LocalGroupCoordinator;
import io.regent.broker.replica.control.LeadershipListener;
import java.util.OptionalInt;
import org.apache.kafka.common.TopicPartition;

/** Notifies the group coordinator of this broker's elections and resignations. */
public record GroupLeadership(LocalGroupCoordinator groups) implements LeadershipListener {

    @Override
    public void onLeader(TopicPartition partition, int leaderEpoch) {
        groups.onLeader(partition, leaderEpoch);
    }

    @Override
    public void onResigned(TopicPartition partition, OptionalInt leaderEpoch) {
        groups.onResigned(partition, leaderEpoch);
    }
}
