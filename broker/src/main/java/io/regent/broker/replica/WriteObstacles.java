package io.regent.broker.replica;

import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.disk.SpaceLevel;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.common.HealthFinding;
import io.regent.controller.status.UnreliablePeers;
import io.regent.metadata.WriteRefusal;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/**
 * Finds the partitions that cannot take a write with acks=all because of this broker's replica or of what it knows as
 * their leader. Any thread may call it; it takes no lock.
 *
 * @param suspected the brokers that this node suspects
 */
public record WriteObstacles(
        int brokerId,
        LogManager logs,
        MetadataCache metadata,
        Supplier<UnreliablePeers> unreliablePeers,
        PartitionRegistry partitions,
        Set<Integer> suspected) {
    private static final HealthFinding.Kind VIOLATED = new HealthFinding.Kind(
            "invariant-violated", "broker {} has taken {} of its replicas offline for a violated invariant");
    private static final HealthFinding.Kind TIERED = new HealthFinding.Kind(
            "replica-tiered",
            "broker {} keeps {} of its replicas offline, because Regent's brokers lack tiered storage; reassign"
                    + " such replicas to Kafka's brokers, or run Kafka on this broker");
    private static final HealthFinding.Kind OTHER_ID = new HealthFinding.Kind(
            "topic-id-differs",
            "broker {} cannot use a log with topic id {}, because the cluster has the id {}; unless the topic was"
                    + " created anew, write the log's id to the topic's znode");

    private static final HealthFinding.Kind OUTDATED = new HealthFinding.Kind(
            "state-outdated",
            "broker {} ignores the leader and ISR in ZooKeeper, because it knows later ones, up to leader epoch {};"
                    + " somebody has removed or rewritten a partition's state, so write it with a higher leader_epoch");

    /** A wrong restore can change the ids of all topics, so a report names only this many. */
    private static final int MAX_OTHER_IDS = 10;

    private enum Obstacle {
        OFFLINE("replica-offline", "its replica is offline, and still counts as in sync"),
        NO_ROLE("leader-not-ready", "it is named as the leader, but does not have that role"),
        FENCED("leader-fenced", "it waits for ZooKeeper to confirm that it still leads"),
        UNREAD_SETTINGS("config-unread", "it has not read the topic's configuration"),
        UNDER_MIN_ISR("under-min-isr", "fewer replicas than min.insync.replicas are in sync"),
        STALLED_DISK("disk-stalled", "its disk has stalled"),
        SHORT_OF_SPACE("writes-lack-space", "the leader or too many of its followers are short of disk space"),
        UNCONFIRMED_TIME("writes-lack-time", "the records get its time of day, which no other machine has confirmed"),
        UNREACHED_MEMBER("follower-unreachable", "it waits for a member of the ISR that is suspected or cut off"),
        OVERSTAYING_MEMBER(
                "follower-unreachable",
                "it waits for a member of the ISR that has not caught up for twice replica.lag.time.max.ms, and cannot"
                        + " remove it; check that the brokers can log in to each other"),
        NO_SECOND_COPY(
                "follower-unreachable", "it waits for the return of its last follower, which has stopped fetching");

        private final String code;
        private final String reason;

        Obstacle(String code, String reason) {
            this.code = code;
            this.reason = reason;
        }

        HealthFinding.Kind kind() {
            return new HealthFinding.Kind(code, "broker {} holds up writes to {}: " + reason);
        }
    }

    /** One finding for each kind of obstacle. Takes about as long as a Metadata response for all topics. */
    public List<HealthFinding> describe() {
        Map<Obstacle, List<String>> topics = new EnumMap<>(Obstacle.class);
        for (TopicMetadata topic : metadata.current().topics()) {
            topic.partitions()
                    .filter(announced -> announced.isr().contains(brokerId))
                    .flatMap(announced ->
                            of(new TopicPartition(topic.name(), announced.partition()), announced).stream())
                    .forEach(obstacle -> topics.computeIfAbsent(obstacle, _ -> new ArrayList<>())
                            .add(topic.name()));
        }
        return Stream.concat(
                        topics.entrySet().stream().map(found -> finding(found.getKey(), found.getValue())),
                        Streams.concat(violations(), tiered(), otherIds(), outdatedStates()))
                .toList();
    }

    /** @param topics the topic of each partition that has the obstacle */
    private HealthFinding finding(Obstacle obstacle, List<String> topics) {
        String count = topics.size() + (topics.size() == 1 ? " partition" : " partitions");
        return obstacle.kind().of(brokerId, count).withTopics(topics);
    }

    /** Reports replicas that a violated invariant took offline, even after a failover, since they need an operator. */
    private Stream<HealthFinding> violations() {
        long count = logs.allLogs().stream()
                .filter(log -> log.store().status().hasViolation())
                .count();
        return count == 0 ? Stream.empty() : Stream.of(VIOLATED.of(brokerId, count));
    }

    /** Reports replicas that are offline for their tiered storage, even outside the ISR: they need an operator. */
    private Stream<HealthFinding> tiered() {
        List<String> topics = logs.tiered().stream()
                .filter(id -> metadata.current()
                        .partition(id)
                        .filter(announced -> announced.replicas().contains(brokerId))
                        .isPresent())
                .map(TopicPartition::topic)
                .toList();
        return topics.isEmpty()
                ? Stream.empty()
                : Stream.of(TIERED.of(brokerId, topics.size()).withTopics(topics));
    }

    /** Reports logs in the ISR that have another id than their topic. Outside the ISR, such a log is set aside. */
    private Stream<HealthFinding> otherIds() {
        return metadata.current().topics().stream()
                .filter(topic -> !topic.id().equals(Uuid.ZERO_UUID))
                .flatMap(topic -> topic.partitions()
                        .filter(announced -> announced.isr().contains(brokerId))
                        .map(announced -> new TopicPartition(topic.name(), announced.partition()))
                        .flatMap(id -> logs.getLog(id).flatMap(PartitionLog::topicId).stream())
                        .filter(ofLog -> !ofLog.equals(topic.id()))
                        .map(ofLog -> OTHER_ID.of(brokerId, ofLog, topic.id()).withTopics(List.of(topic.name()))))
                .distinct()
                .limit(MAX_OTHER_IDS);
    }

    /**
     * Reports replicas that have refused a state as too old, and are still ahead of the metadata. Either alone is usual
     * for a moment.
     */
    private Stream<HealthFinding> outdatedStates() {
        List<Partition> ahead = partitions.online().stream()
                .filter(partition -> partitions.hasRefusedOldState(partition.topicPartition()))
                .filter(partition -> metadata.current()
                        .partition(partition.topicPartition())
                        .filter(announced -> announced.leaderEpoch() < partition.leaderEpoch()
                                || (announced.leaderEpoch() == partition.leaderEpoch()
                                        && announced.partitionEpoch() < partition.partitionEpoch()))
                        .isPresent())
                .toList();
        return ahead.stream()
                .map(Partition::leaderEpoch)
                .max(Integer::compare)
                .map(epoch -> OUTDATED.of(brokerId, epoch)
                        .withTopics(ahead.stream()
                                .map(each -> each.topicPartition().topic())
                                .toList()))
                .stream();
    }

    private Optional<Obstacle> of(TopicPartition id, PartitionMetadata announced) {
        if (logs.tiered().contains(id)) {
            return Optional.empty();
        }
        if (partitions.isOffline(id)) {
            return Optional.of(Obstacle.OFFLINE);
        }
        if (announced.leader() != brokerId) {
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
        // Coordinators may use the reserved disk space, so their writes count as a producer's only on a full disk.
        boolean asProducer = !Topic.isInternal(partition.topicPartition().topic())
                || leader.log().space().is(SpaceLevel.FULL);
        return switch (WriteRefusal.of(leader, asProducer, /* acksAll= */ true)) {
            case STALLED_DISK -> Optional.of(Obstacle.STALLED_DISK);
            case FENCED -> Optional.of(Obstacle.FENCED);
            case UNREAD_CONFIG -> Optional.of(Obstacle.UNREAD_SETTINGS);
            case UNDER_MIN_ISR -> Optional.of(Obstacle.UNDER_MIN_ISR);
            case SHORT_OF_SPACE -> Optional.of(Obstacle.SHORT_OF_SPACE);
            case UNCONFIRMED_TIME -> Optional.of(Obstacle.UNCONFIRMED_TIME);
            case NONE -> ofCommit(partition, leader);
        };
    }

    /** Returns what would keep a write from being committed after the leader has appended it. */
    private Optional<Obstacle> ofCommit(Partition partition, LeaderState leader) {
        if (partition.isUnderMinIsr()) {
            return Optional.of(Obstacle.UNDER_MIN_ISR);
        }
        if (leader.awaitsSecondCopy()) {
            return Optional.of(Obstacle.NO_SECOND_COPY);
        }
        Set<Integer> members = Sets.filter(leader.isr().isr(), member -> member != brokerId);
        if (members.stream().anyMatch(member -> isUnreached(member, leader))) {
            return Optional.of(Obstacle.UNREACHED_MEMBER);
        }
        return members.stream().anyMatch(leader::isOverstaying)
                ? Optional.of(Obstacle.OVERSTAYING_MEMBER)
                : Optional.empty();
    }

    /** Whether the member is unreachable. One that is cut off may still fetch, so it counts only while it lags. */
    private boolean isUnreached(int member, LeaderState leader) {
        FollowerState follower = leader.followers().getOrDefault(member, FollowerState.UNKNOWN);
        return suspected.contains(member)
                || !metadata.current().isAlive(member)
                || (unreliablePeers.get().cutOff().contains(member)
                        && follower.endOffsetValue() < leader.log().logEndOffset());
    }
}
