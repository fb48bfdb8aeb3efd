package io.regent.controller.port;

import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.StoredHistory;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Move;
import io.regent.metadata.ProtocolLevel;
import io.regent.metadata.TopicId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;

/** What the {@link CoordinationStore} reports to the loop. */
public sealed interface StoreEvent {
    /** An event that may change this node's role. */
    sealed interface ForElection extends StoreEvent {}

    /** An event about the nodes of the cluster. The membership gets it first, and then the election. */
    sealed interface ForMembership extends ForElection {}

    /** A new ZooKeeper session began; whatever an earlier session held is lost. */
    record SessionStarted() implements ForElection {}

    /**
     * The session expired, and with it any term. {@link SessionStarted} follows when ZooKeeper can be reached again.
     */
    record SessionExpired() implements ForElection {}

    /** This node holds {@code /controller} and has raised the controller epoch. {@link Loaded} follows. */
    record Elected(Term term) implements ForElection {}

    /**
     * The cluster as ZooKeeper holds it in this term.
     *
     * @param newIds a provisional id for each topic that lacks an id
     * @param unreadable the znodes that cannot be parsed, each with its reason; the controller ignores them
     */
    record Loaded(
            Term term,
            ClusterImage image,
            SortedMap<String, TopicId> newIds,
            List<String> unreadable,
            StoredHistory history)
            implements ForElection {

        /**
         * The first event of the term.
         *
         * @param current {@link #image} with what the node knows besides, such as suspected brokers
         * @param protocol the lowest protocol level of the live brokers; empty unless all have reported their level
         */
        public Event.ClusterLoaded firstEvent(ClusterImage current, Optional<ProtocolLevel> protocol) {
            return new Event.ClusterLoaded(current, newIds, history, protocol);
        }
    }

    /** Another node holds {@code /controller}. The owner is empty if the znode cannot be parsed. */
    record ElectionLost(OptionalInt owner) implements ForElection {}

    /** The election could not be held, or the cluster could not be loaded after it was won. */
    record ElectionFailed(String reason) implements ForElection {}

    /**
     * The content of {@code /controller}, after each change.
     *
     * @param exists whether the znode exists
     * @param owner the broker it names; empty if there is none, or it cannot be parsed
     * @param ours whether this node's current session created it
     */
    record ControllerObserved(boolean exists, OptionalInt owner, boolean ours) implements ForMembership {}

    /** A KRaft controller holds {@code /controller}: the cluster is being migrated to KRaft, or has been (KIP-866). */
    record KRaftControllerObserved(int controllerId) implements StoreEvent {}

    /** The content of {@code /controller_epoch}, after each change. */
    record EpochObserved(int epoch) implements ForElection {}

    /**
     * All registrations under {@code /brokers/ids} that can be parsed, with their tags.
     *
     * @param deregistered the Regent brokers whose registration was removed while their ZooKeeper session lasts
     * @param listedControllers the controller-only nodes that are listed there for old brokers, and are not among the
     *     brokers
     */
    record BrokersObserved(List<BrokerRegistration> brokers, Set<Integer> deregistered, Set<Integer> listedControllers)
            implements ForMembership {

        public BrokersObserved(List<BrokerRegistration> brokers, Set<Integer> deregistered) {
            this(brokers, deregistered, Set.of());
        }

        public BrokersObserved(List<BrokerRegistration> brokers) {
            this(brokers, Set.of());
        }
    }

    /** All nodes that have only the controller role, and so no registration under {@code /brokers/ids}. */
    record ControllerOnlyNodesObserved(List<BrokerRegistration> controllers) implements ForMembership {}

    /**
     * The preferred controllers.
     *
     * @param areNominated whether a command has named these nodes, in place of those that are configured as preferred
     */
    record PreferredControllersObserved(Set<Integer> nodeIds, boolean areNominated) implements ForElection {
        public PreferredControllersObserved(Set<Integer> nodeIds) {
            this(nodeIds, false);
        }
    }

    /**
     * The witnesses' reports about silent nodes, after each change.
     *
     * @param withObservers the same with the reports of nodes that only observe. Nothing may act on these
     */
    record SilenceObserved(SilenceReports reports, SilenceReports withObservers) implements ForMembership {
        public SilenceObserved(SilenceReports reports) {
            this(reports, reports);
        }
    }

    /** Each of these accused nodes has promised to object while it is alive, and none has objected in time. */
    record Unopposed(List<PeerWatch.Dead> reports) implements ForMembership {}

    /** A change that the loop only passes on to the core. */
    record Observed(Event event) implements StoreEvent {}

    /** @param moves the plan's moves; empty if any chunk is missing or cannot be parsed */
    record MovesRead(Term term, String planId, List<Move> moves) implements StoreEvent {}

    /** The image differs from ZooKeeper, for example because a znode that could not be parsed was repaired. */
    record ImageStale(String reason) implements ForElection {}

    /** The writes with this ticket, and all earlier ones of the term, are durable. */
    record Committed(Term term, long ticket) implements StoreEvent {}

    /** The writes with this ticket were refused, or their outcome could not be found out. */
    record CommitFailed(Term term, long ticket, String reason) implements ForElection {}

    /**
     * The writes with this ticket were refused because another client has changed one of the znodes. The term is still
     * current, but the image differs from ZooKeeper.
     */
    record CommitCollided(Term term, long ticket, String reason) implements ForElection {}
}
