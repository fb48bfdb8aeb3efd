package io.regent.broker.replica;

import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.metadata.WriteRefusal;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * Finds the partitions that cannot take a write with acks=all because of this broker's replica or of what it knows as
 * their leader. Any thread may call it; it takes no lock.
 *
 * @param suspected the brokers that this node suspects
 */
public record WriteObstacles(PartitionContext context, PartitionRegistry partitions, Set<Integer> suspected) {
    private enum Obstacle {
        OFFLINE("its replica is offline, and still counts as in sync"),
        NO_ROLE("it is named as the leader, but does not have that role"),
        FENCED("it waits for ZooKeeper to confirm that it still leads"),
        UNREAD_SETTINGS("it has not read the topic's configuration"),
        UNDER_MIN_ISR("fewer replicas than min.insync.replicas are in sync"),
        STALLED_DISK("its disk has stalled"),
        SHORT_OF_SPACE("disk space is short"),
        UNCONFIRMED_TIME("the records get its time of day, which no other machine has confirmed"),
        UNREACHED_MEMBER("it waits for a member of the ISR that is suspected or cut off");

        private final String clause;

        Obstacle(String clause) {
            this.clause = clause;
        }
    }

    /** One clause for each kind of obstacle. Takes about as long as a Metadata response for all topics. */
    public List<String> describe() {
        Map<Obstacle, Integer> counts = new EnumMap<>(Obstacle.class);
        for (TopicMetadata topic : context.metadata().current().topics()) {
            topic.partitions()
                    .filter(announced -> announced.isr().contains(context.brokerId()))
                    .flatMap(announced ->
                            of(new TopicPartition(topic.name(), announced.partition()), announced).stream())
                    .forEach(obstacle -> counts.merge(obstacle, 1, Integer::sum));
        }
        return Stream.concat(
                        counts.entrySet().stream()
                                .map(found -> "broker " + context.brokerId() + " holds up writes to " + found.getValue()
                                        + (found.getValue() == 1 ? " partition: " : " partitions: ")
                                        + found.getKey().clause),
                        violations())
                .toList();
    }

    /** These count even after another replica has taken over, because only an operator can end them. */
    private Stream<String> violations() {
        long count = context.logs().allLogs().stream()
                .filter(log -> log.store().hasViolation())
                .count();
        return count == 0
                ? Stream.empty()
                : Stream.of("broker " + context.brokerId() + " has taken " + count
                        + " of its replicas offline for a violated invariant");
    }

    private Optional<Obstacle> of(TopicPartition id, PartitionMetadata announced) {
        if (partitions.isOffline(id)) {
            return Optional.of(Obstacle.OFFLINE);
        }
        if (announced.leader() != context.brokerId()) {
            return Optional.empty();
        }
        Optional<Partition> partition = partitions.find(id);
        Optional<LeaderState> leader = partition.flatMap(Partition::leaderState);
        if (partition.filter(Partition::hasJustHandedOver).isPresent()) {
            return Optional.empty();
        }
        return leader.isEmpty() ? Optional.of(Obstacle.NO_ROLE) : ofLeader(partition.get(), leader.get());
    }

    private Optional<Obstacle> ofLeader(Partition partition, LeaderState leader) {
        boolean hasProducers = !Topic.isInternal(partition.topicPartition().topic());
        return switch (WriteRefusal.of(leader, hasProducers, /* acksAll= */ true)) {
            case STALLED_DISK -> Optional.of(Obstacle.STALLED_DISK);
            case FENCED -> Optional.of(Obstacle.FENCED);
            case UNREAD_CONFIG -> Optional.of(Obstacle.UNREAD_SETTINGS);
            case UNDER_MIN_ISR -> Optional.of(Obstacle.UNDER_MIN_ISR);
            case SHORT_OF_SPACE -> Optional.of(Obstacle.SHORT_OF_SPACE);
            case UNCONFIRMED_TIME -> Optional.of(Obstacle.UNCONFIRMED_TIME);
            case NONE -> ofCommit(partition, leader);
        };
    }

    /** A write that the leader has appended still waits for the members of the ISR. */
    private Optional<Obstacle> ofCommit(Partition partition, LeaderState leader) {
        if (partition.isUnderMinIsr()) {
            return Optional.of(Obstacle.UNDER_MIN_ISR);
        }
        boolean waits = leader.isr().isr().stream()
                .anyMatch(member -> member != context.brokerId() && isUnreached(member, leader));
        return waits ? Optional.of(Obstacle.UNREACHED_MEMBER) : Optional.empty();
    }

    /** A follower behind a cut in one direction may still fetch, so it counts only while it lacks records. */
    private boolean isUnreached(int member, LeaderState leader) {
        FollowerState follower = leader.followers().getOrDefault(member, FollowerState.UNKNOWN);
        return suspected.contains(member)
                || !context.metadata().current().isAlive(member)
                || (context.unreliablePeers().get().cutOff().contains(member)
                        && follower.endOffsetValue() < leader.log().logEndOffset());
    }
}
