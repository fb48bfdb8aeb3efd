package io.regent.controller.core.event;

import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Feature;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.RetirementReport;
import io.regent.metadata.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/** The requests to the controller. They bring the random values that a decision needs, as the core makes none. */
public final class ControllerRequests {

    private ControllerRequests() {}

    /** Create topics. The response is {@link ControllerResponse.TopicsCreated}. */
    public record CreateTopics(List<NewTopic> topics, boolean validateOnly) implements Event.Request {
        public CreateTopics {
            topics = List.copyOf(topics);
        }
    }

    /**
     * A topic to create.
     *
     * @param partitions the number of partitions, or {@link #DEFAULT} for the node's default
     * @param replicationFactor the number of replicas per partition, or {@link #DEFAULT} for the node's default
     * @param assignments the replicas by partition where the client places them itself; else empty
     * @param config the overrides of its configuration
     * @param configOutcome the result of validating the overrides, for which the core lacks Kafka's configuration keys
     * @param random the values that are chosen outside of the core, which knows no randomness
     */
    public record NewTopic(
            String name,
            int partitions,
            short replicationFactor,
            SortedMap<Integer, List<Integer>> assignments,
            Map<String, String> config,
            Outcome configOutcome,
            RandomValues random) {}

    /**
     * The two random choices behind a topic.
     *
     * @param id its id
     * @param placementSeed where the placement of its replicas starts; any number
     */
    public record RandomValues(TopicId id, int placementSeed) {}

    /** Stands for "the node's default" in {@link NewTopic}. */
    public static final short DEFAULT = -1;

    /** Give topics more partitions. The response is {@link ControllerResponse.PartitionsCreated}. */
    public record CreatePartitions(List<MorePartitions> topics, boolean validateOnly) implements Event.Request {
        public CreatePartitions {
            topics = List.copyOf(topics);
        }
    }

    /**
     * A topic to expand.
     *
     * @param totalCount how many partitions it shall have
     * @param assignments the replicas of each new partition in order, where the client places them itself
     */
    public record MorePartitions(String topic, int totalCount, Optional<List<List<Integer>>> assignments) {}

    /** Delete topics. The response is {@link ControllerResponse.TopicsDeleted}, in this order. */
    public record DeleteTopics(List<TopicRef> topics) implements Event.Request {
        public DeleteTopics {
            topics = List.copyOf(topics);
        }
    }

    /** Identifies a topic by its name, or by its id if the name is empty. */
    public record TopicRef(String name, TopicId id) {

        public static TopicRef of(String name) {
            return new TopicRef(name, TopicId.NONE);
        }

        public static TopicRef of(TopicId id) {
            return new TopicRef("", id);
        }

        public boolean isById() {
            return name.isEmpty();
        }

        @Override
        public String toString() {
            return isById() ? id.toString() : name;
        }
    }

    /** How leaders are elected on request. */
    public enum ElectionType {
        /** The first replica, if it is alive and in sync. */
        PREFERRED,
        /** For partitions without a leader: any live replica, if need be outside the ISR. */
        UNCLEAN
    }

    /**
     * Elect leaders. The response is {@link ControllerResponse.LeadersElected}.
     *
     * @param partitions the partitions that the client named, whether they exist or not; empty for all partitions
     * @param timeoutMs how long the client waits for the response
     */
    public record ElectLeaders(ElectionType type, Optional<SortedSet<PartitionId>> partitions, int timeoutMs)
            implements Event.Request {}

    /**
     * Move partitions to other replicas, or cancel that (KIP-455). The response is
     * {@link ControllerResponse.ReassignmentsAltered}.
     *
     * @param targets the target replicas of each partition as the client sent them; empty to cancel that partition's
     *     reassignment
     */
    public record AlterReassignments(SortedMap<PartitionId, Optional<Replicas>> targets) implements Event.Request {}

    /**
     * Which partitions are being reassigned (KIP-455). The response is {@link ControllerResponse.ReassignmentsListed}.
     *
     * @param partitions the partitions that the client named, whether they exist or not; empty for all partitions
     */
    public record ListReassignments(Optional<SortedSet<PartitionId>> partitions) implements Event.Request {}

    /**
     * A leader changes the ISR of partitions it leads (KIP-497). The response is
     * {@link ControllerResponse.PartitionsAltered}.
     *
     * @param brokerId the leader's id
     * @param brokerEpoch its broker epoch
     * @param isVersion0 whether the request is AlterIsr, which brokers send with an inter-broker protocol from 2.7 to
     *     3.1
     */
    public record AlterPartition(int brokerId, long brokerEpoch, List<PartitionChange> partitions, boolean isVersion0)
            implements Event.Request {
        /** A request of version 1 or later. */
        public AlterPartition(int brokerId, long brokerEpoch, List<PartitionChange> partitions) {
            this(brokerId, brokerEpoch, partitions, false);
        }

        public AlterPartition {
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * The change that a leader requests for one partition.
     *
     * @param topic named up to version 1 of the request, and identified by its id from version 2 on
     * @param leaderEpoch the leader's current epoch
     * @param partitionEpoch the version of the state znode that the leader knows
     * @param isr the requested ISR
     * @param recovery whether the leader has recovered from an unclean election
     * @param brokerEpochs the broker epochs that the leader knows for members of the ISR (KIP-903), by broker id; sent
     *     from version 3 on
     * @param successors the members to which a leader that resigns would hand over; usually none
     */
    public record PartitionChange(
            TopicRef topic,
            int partition,
            int leaderEpoch,
            int partitionEpoch,
            Replicas isr,
            LeaderRecovery recovery,
            Map<Integer, Long> brokerEpochs,
            Replicas successors) {
        public PartitionChange {
            brokerEpochs = Map.copyOf(brokerEpochs);
        }

        public PartitionChange(
                TopicRef topic,
                int partition,
                int leaderEpoch,
                int partitionEpoch,
                Replicas isr,
                LeaderRecovery recovery,
                Map<Integer, Long> brokerEpochs) {
            this(topic, partition, leaderEpoch, partitionEpoch, isr, recovery, brokerEpochs, Replicas.of());
        }
    }

    /**
     * A broker requests a controlled shutdown. The response is {@link ControllerResponse.ShutdownProgress}.
     *
     * @param brokerEpoch its broker epoch, or {@link #ANY_EPOCH} from brokers that do not send it
     */
    public record Shutdown(int brokerId, long brokerEpoch) implements Event.Request {}

    /**
     * A broker needs producer ids (KIP-730). The response is {@link ControllerResponse.ProducerIdsAllocated}.
     *
     * @param brokerEpoch its broker epoch
     */
    public record AllocateProducerIds(int brokerId, long brokerEpoch) implements Event.Request {}

    /**
     * Enable features or begin to disable them (KIP-584), all or none. The response is
     * {@link ControllerResponse.FeaturesUpdated}.
     *
     * @param controllers the registered controller-only nodes
     * @param groupsWithMembers the groups that are known to use each feature
     */
    public record UpdateFeatures(
            List<FeatureUpdate> updates,
            boolean validateOnly,
            List<BrokerRegistration> controllers,
            Map<Feature, List<String>> groupsWithMembers)
            implements Event.Request {}

    /** The level that a client wants for a feature; 0 disables it. */
    public record FeatureUpdate(String name, int level, boolean allowsDowngrade) {}

    /**
     * Finish or cancel the disabling of features, if the brokers' reports allow it. The response is
     * {@link ControllerResponse.DisablingProgress}.
     *
     * @param reports by broker id
     */
    public record FinishDisabling(SortedMap<Integer, RetirementReport> reports) implements Event.Request {}

    /** The broker epoch of requests that carry none. */
    public static final long ANY_EPOCH = -1;
}
