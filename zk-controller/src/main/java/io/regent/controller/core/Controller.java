package io.regent.controller.core;

import io.regent.controller.core.cluster.BrokerChanges;
import io.regent.controller.core.cluster.ClusterProtocol;
import io.regent.controller.core.cluster.ConfigUpdates;
import io.regent.controller.core.cluster.FeatureUpdates;
import io.regent.controller.core.cluster.Features;
import io.regent.controller.core.cluster.ProducerIdBlocks;
import io.regent.controller.core.decision.Announcements;
import io.regent.controller.core.decision.BrokerNotifications;
import io.regent.controller.core.decision.Commit;
import io.regent.controller.core.decision.Commits;
import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.leadership.ControlledShutdown;
import io.regent.controller.core.leadership.Elections;
import io.regent.controller.core.leadership.Handovers;
import io.regent.controller.core.leadership.IsrChangeRequests;
import io.regent.controller.core.leadership.Maintenance;
import io.regent.controller.core.leadership.QueryResponses;
import io.regent.controller.core.plan.PlanExecutor;
import io.regent.controller.core.reassignment.Reassignments;
import io.regent.controller.core.topic.MisplacedReplicas;
import io.regent.controller.core.topic.PartitionCreation;
import io.regent.controller.core.topic.TopicChanges;
import io.regent.controller.core.topic.TopicCreation;
import io.regent.controller.core.topic.TopicDeletions;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import java.util.Collection;
import java.util.Iterator;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Takes the controller's decisions, as pure functions of the image and the event. Immutable, so any thread may call it;
 * it does no IO, and knows no time.
 */
public final class Controller {

    private final OptionalInt unregistered;
    private final Takeover takeover;
    private final BrokerChanges brokerChanges;
    private final TopicCreation topicCreation;
    private final PartitionCreation partitionCreation;
    private final TopicChanges topicChanges;
    private final TopicDeletions topicDeletions;
    private final Elections elections;
    private final IsrChangeRequests isrChanges;
    private final Reassignments reassignments;
    private final ControlledShutdown controlledShutdown;
    private final ConfigUpdates configUpdates;
    private final ProducerIdBlocks producerIds;
    private final Features features;
    private final FeatureUpdates featureUpdates;
    private final ClusterProtocol protocol;
    private final QueryResponses queryResponses;
    private final Maintenance maintenance;
    private final Handovers handovers;
    private final PlanExecutor plans;

    /**
     * @param term the term whose controller epoch the decisions carry
     * @param unregistered the id of the active controller if it is a controller-only node. Such a node gets metadata
     *     like a broker, since it serves clients
     */
    public Controller(ControllerSettings settings, Term term, OptionalInt unregistered) {
        this.unregistered = unregistered;
        MisplacedReplicas misplacement = new MisplacedReplicas(unregistered);
        this.takeover = new Takeover(settings, term, misplacement);
        this.brokerChanges = new BrokerChanges(settings, term);
        this.topicCreation = new TopicCreation(settings, term, unregistered);
        this.partitionCreation = new PartitionCreation(term);
        this.topicChanges = new TopicChanges(settings, term, misplacement);
        this.topicDeletions = new TopicDeletions(settings, term);
        this.elections = new Elections(settings, term);
        this.isrChanges = new IsrChangeRequests(settings, term);
        this.reassignments = new Reassignments(settings, term);
        this.controlledShutdown = new ControlledShutdown(settings, term);
        this.configUpdates = new ConfigUpdates(settings, term);
        this.producerIds = new ProducerIdBlocks(term, unregistered);
        this.features = new Features(term);
        this.featureUpdates = new FeatureUpdates(term);
        this.protocol = new ClusterProtocol(settings, term);
        this.queryResponses = new QueryResponses(settings, term);
        this.maintenance = new Maintenance(settings, term);
        this.handovers = new Handovers(settings, term);
        this.plans = new PlanExecutor(settings, term);
    }

    /** Applies what happened, then decides what follows from it. */
    public Decision step(ClusterImage now, Event event) {
        return switch (event) {
            case Event.ClusterLoaded elected -> takeover.begin(elected);
            case Event.BrokersObserved brokers -> brokerChanges.observed(now, brokers);
            case Event.AvoidedBrokersObserved avoided -> brokerChanges.avoided(now, avoided);
            case Event.DeletionsObserved deletions -> topicDeletions.observed(now, deletions);
            case Event.ReassignmentsObserved observed -> reassignments.observed(now, observed);
            case Event.TopicsObserved observed -> topicChanges.observed(now, observed);
            case Event.LeaderAndIsrResponseReceived responded -> brokerChanges.onLeaderAndIsrResponse(now, responded);
            case Event.StopReplicaResponseReceived responded -> brokerChanges.onStopReplicaResponse(now, responded);
            case Event.PreferredElectionsObserved ordered -> elections.observed(now, ordered);
            case Event.IsrChangesObserved changes -> isrChanges.observed(now, changes);
            case Event.LogDirEventsObserved failures -> brokerChanges.logDirsFailed(now, failures);
            case Event.TopicConfigsObserved configs -> configUpdates.topicsObserved(now, configs);
            case Event.BrokerConfigObserved config -> configUpdates.brokerObserved(now, config);
            case Event.ProducerIdsObserved ids -> producerIds.observed(now, ids);
            case Event.FeaturesObserved observed -> features.observed(now, observed);
            case Event.ProtocolObserved observed -> protocol.observed(now, observed);
            case Event.LogEndsReceived responded -> queryResponses.logEnds(now, responded);
            case Event.SettingsReceived responded -> queryResponses.settings(now, responded);
            case Event.ComparisonsTimedOut timedOut -> queryResponses.timedOut(now, timedOut);
            case Event.RebalanceDue due -> elections.rebalance(now);
            case Event.MarksObserved observed -> brokerChanges.marked(now, observed);
            case Event.HandoverDue due -> maintenance.handOver(now);
            case Event.HandoverStepDue due -> handovers.step(now, due);
            case Event.ProposalsAnswered answered -> handovers.answered(now, answered);
            case Event.PlanObserved observed -> plans.observed(now, observed);
            case Event.PlanStepDue due -> plans.step(now, due);
            case Event.ThrottlesLeftOver left -> plans.removeThrottles(now);
            case ControllerRequests.CreateTopics request -> topicCreation.requested(now, request);
            case ControllerRequests.CreatePartitions request -> partitionCreation.requested(now, request);
            case ControllerRequests.DeleteTopics request -> topicDeletions.requested(now, request);
            case ControllerRequests.ElectLeaders request -> elections.requested(now, request);
            case ControllerRequests.AlterReassignments request -> reassignments.requested(now, request);
            case ControllerRequests.ListReassignments request -> reassignments.listed(now, request);
            case ControllerRequests.AlterPartition request -> isrChanges.requested(now, request);
            case ControllerRequests.AllocateProducerIds request -> producerIds.requested(now, request);
            case ControllerRequests.UpdateFeatures request -> featureUpdates.requested(now, request);
            case ControllerRequests.FinishDisabling request -> featureUpdates.finish(now, request);
            case ControllerRequests.Shutdown request -> controlledShutdown.requested(now, request);
        };
    }

    /** Returns the commits of a decision, in order. Each commit is computed only when the iterator reaches it. */
    public Iterator<Commit> commits(Decision decision) {
        return commits(decision, Set.of());
    }

    /** As {@link #commits(Decision)}, with these topics after all others. */
    public Iterator<Commit> commits(Decision decision, Set<String> idleTopics) {
        return new Commits(decision, unregistered, idleTopics);
    }

    /** Returns what may be announced of a term's first decision without waiting for its writes. */
    public Announcements storedAnnouncement(Decision first) {
        return BrokerNotifications.stored(first, unregistered);
    }

    /**
     * Returns the announcement of the new controller and these live brokers. It can be sent before the rest of the
     * cluster is read.
     */
    public Announcements controllerAnnouncement(Collection<BrokerRegistration> live) {
        return BrokerNotifications.controllerAnnouncement(live, unregistered);
    }
}
