package io.regent.lab.group;

import com.google.common.collect.Sets;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;

/**
 * A member of a consumer group (KIP-848) that reads no records, and so accepts each assignment at once. Like Kafka's
 * consumer, it sends only the fields that have changed, and all of them after a failure. It does no IO; its group's
 * lock guards it.
 */
final class SimulatedMember {
    private static final int JOIN_EPOCH = 0;
    private static final int LEAVE_EPOCH = -1;

    /** The default of {@code max.poll.interval.ms}. */
    private static final int REBALANCE_TIMEOUT_MS = 300_000;

    private final String id = Uuid.randomUuid().toString();
    private int epoch = JOIN_EPOCH;
    private Uuid topicId = Uuid.ZERO_UUID;
    private Set<Integer> partitions = Set.of();
    private boolean mustAcknowledge;

    /** The partitions that the last response took away. */
    private Set<Integer> revoked = Set.of();

    /** Whether the last heartbeat has had no successful response, although the coordinator may have applied it. */
    private boolean isInDoubt;

    ConsumerGroupHeartbeatRequestData heartbeat(String group, String topic) {
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setMemberEpoch(epoch);
        boolean isFull = epoch == JOIN_EPOCH || isInDoubt;
        if (isFull) {
            request.setRebalanceTimeoutMs(REBALANCE_TIMEOUT_MS).setSubscribedTopicNames(List.of(topic));
        }
        if (isFull || mustAcknowledge) {
            var owned = new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                    .setTopicId(topicId)
                    .setPartitions(List.copyOf(partitions));
            request.setTopicPartitions(partitions.isEmpty() ? List.of() : List.of(owned));
        }
        isInDoubt = true;
        return request;
    }

    void learn(ConsumerGroupHeartbeatResponseData response) {
        Set<Integer> before = partitions;
        if (response.assignment() != null) {
            partitions = Set.of();
            for (var topic : response.assignment().topicPartitions()) {
                topicId = topic.topicId();
                partitions = Set.copyOf(topic.partitions());
            }
        }
        epoch = response.memberEpoch();
        mustAcknowledge = !partitions.equals(before);
        revoked = Sets.difference(before, partitions);
        isInDoubt = false;
    }

    /**
     * Whether a coordinator knows all that this member has learned. Only a member's own heartbeats change its current
     * assignment.
     */
    boolean isKnownIn(ConsumerGroupDescribeResponseData.DescribedGroup group) {
        return !hasJoined()
                || group.members().stream()
                        .filter(stored -> stored.memberId().equals(id))
                        .anyMatch(this::matches);
    }

    private boolean matches(ConsumerGroupDescribeResponseData.Member stored) {
        // Kafka 4 describes a revoked partition as assigned until the member has acknowledged, but no longer as its
        // target.
        Set<Integer> pending = Sets.difference(revoked, numbers(stored.targetAssignment()));
        Set<Integer> assigned = Sets.difference(numbers(stored.assignment()), pending);
        return stored.memberEpoch() > epoch
                || (stored.memberEpoch() == epoch && (isInDoubt || assigned.equals(partitions)));
    }

    private static Set<Integer> numbers(ConsumerGroupDescribeResponseData.Assignment assignment) {
        return assignment.topicPartitions().stream()
                .flatMap(topic -> topic.partitions().stream())
                .collect(Collectors.toSet());
    }

    void rejoin() {
        epoch = JOIN_EPOCH;
        partitions = Set.of();
    }

    void leave() {
        epoch = LEAVE_EPOCH;
        partitions = Set.of();
    }

    boolean hasJoined() {
        return epoch > JOIN_EPOCH;
    }

    boolean isLeaving() {
        return epoch == LEAVE_EPOCH;
    }

    boolean mustAcknowledge() {
        return mustAcknowledge;
    }

    int epoch() {
        return epoch;
    }

    Set<Integer> partitions() {
        return partitions;
    }
}
