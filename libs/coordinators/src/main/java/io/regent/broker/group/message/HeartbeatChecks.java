package io.regent.broker.group.message;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.regent.kafka4.common.internals.Topic;
import io.regent.kafka4.common.message.ConsumerGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import io.regent.kafka4.common.protocol.Errors;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Validates heartbeats, since the state machine assumes valid ones. These are pure functions that throw Kafka 4's
 * exceptions. Clients show the messages to their users, so the wording and the order are those of Kafka.
 */
public final class HeartbeatChecks {
    public static final int JOINING = 0;
    public static final int LEAVING_TEMPORARILY = -2;
    private static final int NO_TIMEOUT = -1;

    /**
     * The most subtopologies that may read one topic. Kafka Streams never sends more than one. Each gets a task for
     * every partition before the size of the group is checked.
     */
    private static final int MAX_READERS = 16;

    private HeartbeatChecks() {}

    public static void check(ConsumerGroupHeartbeatRequestData heartbeat, short version) {
        int epoch = heartbeat.memberEpoch();
        // In version 0, a joining member gets its id from the coordinator.
        if (version > 0 || (epoch != JOINING && epoch > LEAVING_TEMPORARILY)) {
            requireText("MemberId", heartbeat.memberId());
        }
        checkMember(
                heartbeat.groupId(), heartbeat.instanceId(), heartbeat.rackId(), epoch, heartbeat.rebalanceTimeoutMs());
        require(epoch >= LEAVING_TEMPORARILY, "MemberEpoch is invalid.");
        if (epoch == JOINING) {
            requireNothingOwned("TopicPartitions", heartbeat.topicPartitions());
            require(
                    heartbeat.subscribedTopicNames() != null || heartbeat.subscribedTopicRegex() != null,
                    "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.");
        }
        if (heartbeat.subscribedTopicRegex() != null) {
            RegexLimits.check(heartbeat.subscribedTopicRegex());
        }
    }

    public static void checkAssignor(String assignor, Set<String> offered) {
        if (!offered.contains(assignor)) {
            throw Errors.UNSUPPORTED_ASSIGNOR.exception("ServerAssignor %s is not supported. Supported assignors: %s."
                    .formatted(assignor, String.join(", ", offered)));
        }
    }

    public static void check(StreamsGroupHeartbeatRequestData heartbeat) {
        int epoch = heartbeat.memberEpoch();
        require(
                subtopologies(heartbeat)
                        .allMatch(part -> part.sourceTopicRegex().isEmpty()),
                "Regular expressions for source topics are not supported yet.");
        requireText("MemberId", heartbeat.memberId());
        checkMember(
                heartbeat.groupId(), heartbeat.instanceId(), heartbeat.rackId(), epoch, heartbeat.rebalanceTimeoutMs());
        require(epoch >= LEAVING_TEMPORARILY, "MemberEpoch is " + epoch + ", but must be greater than or equal to -2.");
        if (epoch == JOINING) {
            requireNothingOwned("ActiveTasks", heartbeat.activeTasks());
            requireNothingOwned("StandbyTasks", heartbeat.standbyTasks());
            requireNothingOwned("WarmupTasks", heartbeat.warmupTasks());
            require(heartbeat.topology() != null, "Topology must be non-null when (re-)joining.");
            subtopologies(heartbeat)
                    .flatMap(part -> part.stateChangelogTopics().stream())
                    .forEach(HeartbeatChecks::checkChangelog);
            checkReaders(heartbeat);
        } else {
            boolean unchanged = heartbeat.activeTasks() == null;
            require(
                    unchanged == (heartbeat.standbyTasks() == null) && unchanged == (heartbeat.warmupTasks() == null),
                    "If one task-type is non-null, all must be non-null.");
            require(heartbeat.topology() == null, "Topology can only be provided when (re-)joining.");
        }
    }

    /**
     * The topics of the heartbeat's topology, if it has one. Their names are checked, so that an authorizer may be
     * given them.
     */
    public static List<String> validTopics(StreamsGroupHeartbeatRequestData heartbeat) {
        List<String> topics = subtopologies(heartbeat)
                .flatMap(part -> Stream.of(
                        part.sourceTopics(),
                        part.repartitionSinkTopics(),
                        names(part.repartitionSourceTopics()),
                        names(part.stateChangelogTopics())))
                .flatMap(List::stream)
                .distinct()
                .toList();
        List<String> internal = topics.stream().filter(Topic::isInternal).toList();
        if (!internal.isEmpty()) {
            throw Errors.STREAMS_INVALID_TOPOLOGY.exception("Use of Kafka internal topics " + String.join(",", internal)
                    + " in a Kafka Streams topology is prohibited.");
        }
        List<String> invalid =
                topics.stream().filter(topic -> !Topic.isValid(topic)).toList();
        if (!invalid.isEmpty()) {
            throw Errors.STREAMS_INVALID_TOPOLOGY.exception(
                    "Topic names " + String.join(",", invalid) + " are not valid topic names.");
        }
        return topics;
    }

    private static List<String> names(List<TopicInfo> topics) {
        return topics.stream().map(TopicInfo::name).toList();
    }

    private static Stream<Subtopology> subtopologies(StreamsGroupHeartbeatRequestData heartbeat) {
        return heartbeat.topology() == null ? Stream.empty() : heartbeat.topology().subtopologies().stream();
    }

    private static void checkReaders(StreamsGroupHeartbeatRequestData heartbeat) {
        Multiset<String> readers = HashMultiset.create();
        subtopologies(heartbeat)
                .flatMap(part -> Stream.concat(
                                part.sourceTopics().stream(), names(part.repartitionSourceTopics()).stream())
                        .distinct())
                .forEach(topic -> {
                    if (readers.add(topic, 1) == MAX_READERS) {
                        throw Errors.STREAMS_INVALID_TOPOLOGY.exception(
                                "Topic " + topic + " is a source of more than " + MAX_READERS + " subtopologies.");
                    }
                });
    }

    private static void checkChangelog(TopicInfo topic) {
        if (topic.partitions() != 0) {
            throw Errors.STREAMS_INVALID_TOPOLOGY.exception("Changelog topic " + topic.name()
                    + " must have an undefined partition count, but it is set to " + topic.partitions() + ".");
        }
    }

    private static void checkMember(
            String groupId, String instanceId, String rackId, int epoch, int rebalanceTimeoutMs) {
        requireText("GroupId", groupId);
        requireText("InstanceId", instanceId);
        requireText("RackId", rackId);
        require(
                epoch != JOINING || rebalanceTimeoutMs != NO_TIMEOUT,
                "RebalanceTimeoutMs must be provided in first request.");
        require(epoch != LEAVING_TEMPORARILY || instanceId != null, "InstanceId can't be null.");
    }

    /** Refuses a blank value. Null is accepted, since it means that an optional field is absent or unchanged. */
    private static void requireText(String field, String value) {
        if (value != null && value.trim().isEmpty()) {
            throw Errors.INVALID_REQUEST.exception(field + " can't be empty.");
        }
    }

    private static void requireNothingOwned(String field, List<?> owned) {
        require(owned != null && owned.isEmpty(), field + " must be empty when (re-)joining.");
    }

    private static void require(boolean valid, String message) {
        if (!valid) {
            throw Errors.INVALID_REQUEST.exception(message);
        }
    }
}
