package io.regent.controller.core.event;

import io.regent.metadata.BrokerMarks;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.FinalizedFeatures;
import io.regent.metadata.LogEnd;
import io.regent.metadata.MinIsrOverrides;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import io.regent.metadata.PlanHead;
import io.regent.metadata.ProducerIdBlock;
import io.regent.metadata.ProtocolLevel;
import io.regent.metadata.RequestedReassignments;
import io.regent.metadata.RollCall;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import io.regent.metadata.ZnodeCopy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/** Something that happened, or was {@linkplain Request requested}: the controller decides one at a time. Immutable. */
public sealed interface Event {

    /** Whether this event supersedes queued events of its kind. Never true for requests. */
    default boolean replacesOlder() {
        return true;
    }

    /**
     * A term began, with the cluster as ZooKeeper holds it. Always the first event of a term, and the only one that
     * replaces the image.
     *
     * @param newIds a provisional id, chosen at the edge, for each topic that lacks an id
     * @param protocol the lowest protocol level of the live brokers; empty unless all have reported their level
     */
    record ClusterLoaded(
            ClusterImage loaded,
            SortedMap<String, TopicId> newIds,
            StoredHistory history,
            Optional<ProtocolLevel> protocol)
            implements Event {

        /** The beginning of a term that knows nothing of earlier ones, with brokers of the newest version. */
        public ClusterLoaded(ClusterImage loaded, SortedMap<String, TopicId> newIds) {
            this(loaded, newIds, StoredHistory.NONE, Optional.of(ProtocolLevel.NEWEST));
        }

        public ClusterLoaded withRollCall(RollCall latest) {
            return new ClusterLoaded(loaded.edit().setRollCall(latest).image(), newIds, history, protocol);
        }
    }

    /**
     * The registrations under {@code /brokers/ids}, all of them, from one reading. An observation replaces older ones
     * that still wait.
     *
     * @param brokers the live brokers
     * @param suspected the ids of the brokers that a failure detector has declared dead while their ZooKeeper session
     *     lasts; that may turn out to be wrong. All other brokers are gone
     * @param suspectedRegistrations the registrations of suspected brokers, unless they were removed
     * @param unreachable see {@link ClusterImage#unreachable}
     */
    record BrokersObserved(
            List<BrokerRegistration> brokers,
            Set<Integer> suspected,
            List<BrokerRegistration> suspectedRegistrations,
            Set<Integer> unreachable,
            RollCall rollCall)
            implements Event {
        public BrokersObserved {
            brokers = List.copyOf(brokers);
            suspected = Set.copyOf(suspected);
            suspectedRegistrations = List.copyOf(suspectedRegistrations);
            unreachable = Set.copyOf(unreachable);
        }

        /** All registered brokers are live. */
        public BrokersObserved(List<BrokerRegistration> brokers) {
            this(brokers, Set.of(), List.of(), Set.of(), RollCall.NONE);
        }
    }

    /** The brokers that are {@linkplain ClusterImage#avoided avoided} from now on. */
    record AvoidedBrokersObserved(Set<Integer> brokerIds) implements Event {
        public AvoidedBrokersObserved {
            brokerIds = Set.copyOf(brokerIds);
        }
    }

    /**
     * All children of {@code /admin/delete_topics}, from one read. The store sends this event after every change,
     * including this term's own changes, because a finished deletion is forgotten only when its marker is seen to be
     * gone.
     */
    record DeletionsObserved(Set<String> topics) implements Event {
        public DeletionsObserved {
            topics = Set.copyOf(topics);
        }
    }

    /**
     * What {@code /admin/reassign_partitions} holds. The store sends this event after every change, including this
     * term's own changes.
     *
     * @param orders {@link RequestedReassignments#NONE} when there is no such znode, or it is invalid
     */
    record ReassignmentsObserved(RequestedReassignments orders) implements Event {}

    /**
     * Topic znodes that have changed, from one read, including this term's own writes. A queued event is not
     * superseded, since each holds only changes.
     */
    record TopicsObserved(List<ObservedTopic> topics) implements Event {
        public TopicsObserved {
            topics = List.copyOf(topics);
        }

        @Override
        public boolean replacesOlder() {
            return false;
        }
    }

    /**
     * A topic's znode as it was read.
     *
     * @param idBefore the id, or else the provisional id, that the znode of this name had at the reading before;
     *     {@link TopicId#NONE} when there was no valid znode
     * @param found the topic as its znode and its configuration hold it, without states of partitions; empty when it is
     *     gone
     * @param newId a provisional id, chosen at the edge, for a topic that has no id: the same at each reading of the
     *     same znode. Else {@link TopicId#NONE}, as where the znode is invalid and must not be written
     */
    record ObservedTopic(String name, TopicId idBefore, Optional<TopicImage> found, TopicId newId) {
        /** Whether the topic's znode exists but cannot be parsed. */
        public boolean isUnreadable() {
            return found.isPresent() && !found.get().id().isPresent() && !newId.isPresent();
        }
    }

    /**
     * A broker responded to a LeaderAndIsr request.
     *
     * @param brokerEpoch the epoch of the broker when it responded; a response with a stale epoch is ignored
     * @param accepted the partitions that it serves now
     * @param inFailedLogDirectory the partitions for which it returned KAFKA_STORAGE_ERROR
     * @param refused the partitions that it will not serve for another reason, which does not go away by itself: it
     *     holds the log of another topic of that name, say
     */
    record LeaderAndIsrResponseReceived(
            int brokerId,
            long brokerEpoch,
            PartitionSet accepted,
            PartitionSet inFailedLogDirectory,
            PartitionSet refused)
            implements Event {

        @Override
        public boolean replacesOlder() {
            return false;
        }
    }

    /**
     * A broker responded to a StopReplica request that deletes replicas.
     *
     * @param brokerEpoch the epoch of the broker when it responded; a response with a stale epoch is ignored
     * @param deleted the partitions whose log is gone; those that failed are left out, and stopped again when it
     *     restarts
     * @param inFailedLogDirectory the partitions whose log could not be deleted for that reason; the broker does not
     *     serve them
     */
    record StopReplicaResponseReceived(
            int brokerId, long brokerEpoch, PartitionSet deleted, PartitionSet inFailedLogDirectory) implements Event {

        @Override
        public boolean replacesOlder() {
            return false;
        }
    }

    /**
     * A broker responded to a {@code BrokerQuery.LogEnds}, for all of its partitions or for some.
     *
     * @param number the number of the query
     */
    record LogEndsReceived(int brokerId, long brokerEpoch, long number, SortedMap<PartitionId, LogEnd> ends)
            implements Event {
        @Override
        public boolean replacesOlder() {
            return false;
        }
    }

    /**
     * A broker responded to a {@code BrokerQuery.Settings}.
     *
     * @param minIsr its {@code min.insync.replicas} without dynamic overrides, or
     *     {@link io.regent.metadata.KnownBrokers#UNKNOWN_MIN_ISR} if it refuses to report it
     */
    record SettingsReceived(int brokerId, long brokerEpoch, int minIsr) implements Event {
        @Override
        public boolean replacesOlder() {
            return false;
        }
    }

    /**
     * What {@code /admin/preferred_replica_election} holds: partitions whose preferred replica a tool wants to lead.
     *
     * @param order the znode, which is deleted when the elections are done
     */
    record PreferredElectionsObserved(List<PartitionId> partitions, ReadZnode order) implements Event {
        public PreferredElectionsObserved {
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * The notifications under {@code /isr_change_notification}: leaders wrote states themselves, as they did before
     * AlterPartition.
     *
     * @param states what the named partitions' znodes hold, read after the notifications
     */
    record IsrChangesObserved(List<ReadZnode> notifications, SortedMap<PartitionId, PartitionState> states)
            implements Event {
        public IsrChangesObserved {
            notifications = List.copyOf(notifications);
        }
    }

    /**
     * The notifications under {@code /log_dir_event_notification}.
     *
     * @param brokers those that say that a log directory of theirs has failed
     */
    record LogDirEventsObserved(List<ReadZnode> notifications, Set<Integer> brokers) implements Event {
        public LogDirEventsObserved {
            notifications = List.copyOf(notifications);
            brokers = Set.copyOf(brokers);
        }
    }

    /**
     * The new overrides of each topic whose znode under {@code /config/topics} has changed since the last observation.
     */
    record TopicConfigsObserved(SortedMap<String, Map<String, String>> overrides) implements Event {
        @Override
        public boolean replacesOlder() {
            return false;
        }
    }

    /**
     * What {@code /config/brokers} holds.
     *
     * @param config this node's configuration, in which its own entries override those for all brokers
     */
    record BrokerConfigObserved(Map<String, String> config, MinIsrOverrides minIsr) implements Event {}

    /** What {@code /latest_producer_id_block} holds. */
    record ProducerIdsObserved(ZnodeCopy<ProducerIdBlock> last) implements Event {}

    /** What {@code /feature} holds. */
    record FeaturesObserved(ZnodeCopy<FinalizedFeatures> features) implements Event {}

    /**
     * Each live broker has reported its {@code inter.broker.protocol.version}. Repeated after each change of the live
     * brokers.
     */
    record ProtocolObserved(ProtocolLevel lowest) implements Event {}

    /** The waits of log comparisons that began at this tick or before are over. See {@code FollowUps.timeoutTick}. */
    record ComparisonsTimedOut(long tick) implements Event {}

    /** It is time to see whether leaders should move back to preferred replicas. */
    record RebalanceDue() implements Event {}

    /** What {@code /regent/marks} holds. */
    record MarksObserved(BrokerMarks marks) implements Event {}

    /** What {@code /regent/plan} holds; empty if there is no such znode, or it is invalid. */
    record PlanObserved(Optional<PlanHead> head) implements Event {}

    /** It is time to see whether brokers in maintenance lead partitions that others could lead. */
    record HandoverDue() implements Event {}

    /**
     * The brokers have taken up the last step of a handover, or have had their time.
     *
     * @param overdue how many partitions have to move now to meet the deadline, even if a step is usually smaller
     * @param unready the brokers that must not become coordinators in this step
     * @param late the brokers that have not taken up an earlier step. They get leaders only if some are overdue
     */
    record HandoverStepDue(Handover handover, int overdue, Set<Integer> unready, Set<Integer> late) implements Event {}

    /**
     * Some proposals of a handover's step need not wait any longer.
     *
     * @param rest what remains of the handover after the step
     * @param cleared what may change now, unless the image calls for another successor by now
     * @param refused the proposals whose leaders have called the successor unfit
     * @param isLast whether the step has no other open proposal
     */
    record ProposalsAnswered(Handover rest, ProposedStep cleared, List<LeaderProposal> refused, boolean isLast)
            implements Event {}

    /**
     * It is time for the next step of a plan. The previous step is durable, and brokers have had time to learn its
     * throttles.
     *
     * @param moves all moves of the plan with this id; none if they cannot be read
     * @param number counts the steps of this term from 0. The first step throttles prepared moves again, and each step
     *     examines another part of a large plan
     */
    record PlanStepDue(String planId, List<Move> moves, PlanReadings readings, long number) implements Event {
        @Override
        public String toString() {
            return "PlanStepDue(" + planId + ")";
        }
    }

    /** The controller has throttles, but no plan that needs them. */
    record ThrottlesLeftOver() implements Event {}

    /** A request of a client or a broker, which waits for its {@link ControllerResponse}. */
    sealed interface Request extends Event
            permits ControllerRequests.CreateTopics,
                    ControllerRequests.CreatePartitions,
                    ControllerRequests.DeleteTopics,
                    ControllerRequests.ElectLeaders,
                    ControllerRequests.AlterReassignments,
                    ControllerRequests.ListReassignments,
                    ControllerRequests.AlterPartition,
                    ControllerRequests.AllocateProducerIds,
                    ControllerRequests.UpdateFeatures,
                    ControllerRequests.FinishDisabling,
                    ControllerRequests.Shutdown {
        @Override
        default boolean replacesOlder() {
            return false;
        }
    }
}
