package io.regent.broker.replica;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Sends a leader's ISR changes to the controller (KIP-497). Any thread may call it; it never blocks, and completes the
 * future on a thread of its own. It retries what may not have reached a controller. A repeated proposal is harmless: by
 * its epochs the controller sees that the change was made already.
 */
public interface AlterPartitionChannel {
    /**
     * A proposed ISR.
     *
     * @param partitionEpoch the one that the proposal is based on
     * @param successors the members that can take over if the leader resigns, and otherwise none
     */
    record Proposal(
            TopicIdPartition partition,
            int leaderEpoch,
            int partitionEpoch,
            List<Member> isr,
            Set<Integer> successors) {}

    /** @param brokerEpoch the czxid of the broker's registration; -1 when not known */
    record Member(int brokerId, long brokerEpoch) {}

    /** The partition's state as the controller confirmed it. */
    record Confirmed(int leader, int leaderEpoch, int partitionEpoch, Set<Integer> isr) {}

    /**
     * Proposes an ISR.
     *
     * @return fails with Kafka's exception for the controller's error code of this partition
     */
    CompletableFuture<Confirmed> alter(Proposal proposal);

    /** Returns for how long the current request has awaited a controller's response, or 0 if there is no request. */
    long unansweredMs();
}
