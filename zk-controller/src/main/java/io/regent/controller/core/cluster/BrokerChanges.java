package io.regent.controller.core.cluster;

import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionBuilder;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.WarningList;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.leadership.Maintenance;
import io.regent.controller.core.leadership.PartitionStateDecider;
import io.regent.controller.core.leadership.Restarts;
import io.regent.controller.core.topic.TopicDeletions;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What follows when brokers start, fail, bounce, move to other endpoints, or lose and regain log directories. Pure. */
public record BrokerChanges(ControllerSettings settings, Term term) {

    /** Replaces the set of brokers with the observed one. */
    public Decision observed(ClusterImage now, Event.BrokersObserved event) {
        Map<Integer, BrokerRegistration> observed = new TreeMap<>();
        event.brokers().forEach(broker -> observed.put(broker.id(), broker));
        Set<Integer> changedBrokers = new TreeSet<>();
        List<BrokerRegistration> arrived = new ArrayList<>();
        DecisionBuilder builder = new DecisionBuilder(now, term);
        for (BrokerRegistration known : now.brokers().values()) {
            BrokerRegistration seen = observed.get(known.id());
            if (seen == null) {
                builder.edit().removeBroker(known.id());
                changedBrokers.add(known.id());
            }
        }
        for (BrokerRegistration seen : observed.values()) {
            if (!now.broker(seen.id()).equals(Optional.of(seen))) {
                builder.edit().putBroker(seen);
            }
            if (!now.isLive(seen.id(), seen.epoch())) {
                arrived.add(seen);
                changedBrokers.add(seen.id());
            }
        }
        builder.edit()
                .setSuspected(event.suspected(), event.suspectedRegistrations())
                .setUnreachable(event.unreachable())
                .setRollCall(event.rollCall());
        Stream.concat(now.unreachable().stream(), event.unreachable().stream())
                .filter(id ->
                        now.unreachable().contains(id) != event.unreachable().contains(id))
                .forEach(changedBrokers::add);
        if (!now.rollCall().dead().containsAll(event.rollCall().dead())
                || !now.rollCall().answered().containsAll(event.rollCall().answered())) {
            changedBrokers.addAll(event.suspected());
        }
        // A broker that restarts with a wrong address is never live again, but it may have lost records all the same.
        List<BrokerRegistration> registered = new ArrayList<>(arrived);
        for (BrokerRegistration seen : event.suspectedRegistrations()) {
            if (!now.registration(seen.id()).equals(Optional.of(seen))) {
                registered.add(seen);
                changedBrokers.add(seen.id());
            }
        }
        now.suspected().stream().filter(id -> !builder.edit().isRegistered(id)).forEach(changedBrokers::add);
        if (!arrived.isEmpty()) {
            // A partition without a surviving replica may have waited for any live broker.
            changedBrokers.addAll(now.abandoned());
        }
        Restarts restarts = Restarts.among(registered, now);
        if (!registered.isEmpty()) {
            restarts.handle(builder, builder.image());
            builder.queryUnknownSettings(arrived);
            new ClusterProtocol(settings, term).brokersArrived(builder, now, arrived);
        }
        new PartitionStateDecider(builder, settings, restarts).decideAllOf(changedBrokers);
        TopicDeletions.brokersGone(builder, now);
        return builder.build();
    }

    /** Replaces the marks: ends the waits for abandoned brokers, and moves leaders off those in maintenance. */
    public Decision marked(ClusterImage now, Event.MarksObserved event) {
        ClusterImage marked = now.edit()
                .setOperations(now.operations().withMarks(event.marks()))
                .image();
        DecisionBuilder builder = new DecisionBuilder(marked, term);
        new PartitionStateDecider(builder, settings).decideAllOf(marked.abandoned());
        TopicDeletions.brokersGone(builder, marked);
        return new Maintenance(settings, term).handOver(builder);
    }

    /** Replaces the set of avoided brokers, and completes the reassignments that waited to move a leader to one. */
    public Decision avoided(ClusterImage now, Event.AvoidedBrokersObserved event) {
        DecisionBuilder builder =
                new DecisionBuilder(now.edit().setAvoided(event.brokerIds()).image(), term);
        PartitionStateDecider decider = new PartitionStateDecider(builder, settings);
        // A suspected leader may be waiting for the answer of a successor that is avoided now.
        decider.decideAllOf(now.suspected());
        for (TopicImage topic : now.topics()) {
            if (topic.isReassigning() && !now.isBeingDeleted(topic.name())) {
                for (int number = 0; number < topic.partitionCount(); number++) {
                    decider.progress(new PartitionId(topic.name(), number));
                }
            }
        }
        return builder.build();
    }

    /**
     * Handles failed log directories. Each affected broker is sent a LeaderAndIsr for all its replicas, and its
     * response names the replicas that it has lost.
     */
    public Decision logDirsFailed(ClusterImage now, Event.LogDirEventsObserved event) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        event.brokers().stream().filter(now::isLive).forEach(builder::queryReplicasOf);
        event.notifications().forEach(builder::deleteZnode);
        return builder.build();
    }

    /**
     * Handles a broker's confirmation that it has deleted replicas, either of deleted topics or after a reassignment.
     */
    public Decision onStopReplicaResponse(ClusterImage now, Event.StopReplicaResponseReceived event) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        if (now.isLive(event.brokerId(), event.brokerEpoch())) {
            TopicDeletions.confirmed(builder, now, event);
            // A reassignment waits for no offline replica, whether its directory failed before or after the request was
            // sent.
            event.deleted()
                    .plus(event.inFailedLogDirectory())
                    .forEach(partition -> PartitionStateDecider.hasStopped(builder, event.brokerId(), partition));
        }
        return builder.build();
    }

    /**
     * A broker reported which replicas it serves. Its other replicas (failed log directory, or refused) lose leadership
     * and leave the ISR until the broker restarts or serves them.
     */
    public Decision onLeaderAndIsrResponse(ClusterImage now, Event.LeaderAndIsrResponseReceived event) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        boolean isCurrent = now.isLive(event.brokerId(), event.brokerEpoch());
        Set<PartitionId> before = now.offlineReplicas(event.brokerId());
        PartitionSet unserved = event.inFailedLogDirectory().plus(event.refused());
        if (!isCurrent || (before.isEmpty() && unserved.isEmpty())) {
            return builder.build();
        }
        Set<PartitionId> after = new HashSet<>(before);
        after.removeIf(event.accepted()::contains);
        unserved.forEach(partition -> {
            if (now.assignment(partition).replicas().contains(event.brokerId())) {
                after.add(partition);
            }
        });
        if (after.equals(before)) {
            return builder.build();
        }
        builder.edit().putOfflineReplicas(event.brokerId(), after);
        if (!after.containsAll(before)) {
            // A returning replica has missed the elections since the request that it accepted.
            builder.queryReplicasOf(event.brokerId());
        }
        PartitionStateDecider decider = new PartitionStateDecider(builder, settings);
        PartitionSet changed = PartitionSet.of(after)
                .minus(PartitionSet.of(before))
                .plus(PartitionSet.of(before).minus(PartitionSet.of(after)));
        changed.forEach(builder::announceState);
        changed.forEach(decider::decide);
        WarningList warnings = new WarningList();
        event.refused()
                .minus(PartitionSet.of(before))
                .forEach(partition -> warnings.add("broker " + event.brokerId() + " refuses to serve its replica of "
                        + partition + "; the replica is treated as offline until the broker restarts"));
        warnings.addTo(builder);
        return builder.build();
    }
}
