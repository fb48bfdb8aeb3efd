package io.regent.controller.core.decision;

import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterDelta;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicDeletion;
import io.regent.metadata.TopicImage;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What must be sent to which broker after a step. Pure; used for one decision.
 *
 * <ul>
 *   <li>A leader, a leader epoch or a replica set changed: LeaderAndIsr to the live replicas, UpdateMetadata to all.
 *   <li>A replica was removed by a reassignment: StopReplica to it, which deletes its log; again if its broker restarts
 *       before deleting it.
 *   <li>A leader wrote a state itself: UpdateMetadata to all.
 *   <li>A broker has lost a log directory: LeaderAndIsr of all it holds, whose response names what is gone.
 *   <li>Only the ISR changed: UpdateMetadata to all; the leader learns it from the response to its AlterPartition.
 *   <li>A broker started: all its metadata and replicas at once, at the end.
 *   <li>A replica went offline or came back, also outside the ISR: UpdateMetadata to all.
 *   <li>A broker came, went or moved: the live brokers, to all.
 *   <li>A term began: the new controller, to all; what changed, as it becomes durable; then everything else, to all.
 *   <li>A broker shuts down: it continues as a follower of what it led, and stops what it followed.
 *   <li>A suspected broker is sent the same as a live one: it may be alive, and must learn that it no longer leads.
 *   <li>A controller-only node gets UpdateMetadata like any broker, and nothing else.
 *   <li>A topic is to be deleted: UpdateMetadata to all, StopReplica to the live replicas.
 * </ul>
 */
public final class BrokerNotifications {

    private final ClusterDelta delta;
    private final ClusterImage before;
    private final ClusterImage after;
    private final boolean beginsTerm;

    /** The live and the suspected brokers. */
    private final SortedSet<Integer> recipients;
    /** Brokers that started in this step; they get everything at the end, and nothing before. */
    private final SortedSet<Integer> started = new TreeSet<>();
    /** The recipients that did not start in this step. */
    private final SortedSet<Integer> others;

    /** Brokers that requested a controlled shutdown in this step, for the first time or again. */
    private final Set<Integer> shuttingDown;

    private final boolean membershipChanged;
    private final FollowUps notices;

    /** The metadata that earlier commits have sent to {@link #others}. It is not sent again at the end. */
    private final PartitionSet.Builder announcedMetadata = PartitionSet.builder();

    private final SortedMap<Integer, PartitionSet.Builder> announcedReplicas = new TreeMap<>();

    /**
     * @param unregistered the active controller if it is a controller-only node: it holds no replicas, but gets
     *     metadata
     */
    BrokerNotifications(Decision decision, OptionalInt unregistered) {
        this.delta = decision.delta();
        this.before = delta.before();
        this.after = delta.after();
        this.beginsTerm = decision.beginsTerm();
        this.notices = decision.followUps();
        this.recipients = new TreeSet<>(after.brokers().keySet());
        recipients.addAll(after.suspected());
        unregistered.ifPresent(controller -> recipients.add(controller));
        boolean changed = false;
        for (int id : delta.brokers()) {
            Optional<BrokerRegistration> was = before.broker(id);
            Optional<BrokerRegistration> is = after.broker(id);
            changed |= !was.equals(is);
            if (is.isPresent()
                    && (was.isEmpty() || was.get().epoch() != is.get().epoch())) {
                started.add(id);
            }
        }
        this.others = new TreeSet<>(recipients);
        others.removeAll(started);
        this.membershipChanged = changed || !before.brokersInMetadata().equals(after.brokersInMetadata());
        this.shuttingDown = after.shuttingDown();
        this.shuttingDown.retainAll(delta.brokers());
    }

    /** Names the new controller and the live brokers, before anything else of the cluster is read. */
    public static Announcements controllerAnnouncement(Collection<BrokerRegistration> live, OptionalInt unregistered) {
        SortedMap<Integer, PartitionSet> metadata = new TreeMap<>();
        live.forEach(broker -> metadata.put(broker.id(), PartitionSet.EMPTY));
        unregistered.ifPresent(controller -> metadata.put(controller, PartitionSet.EMPTY));
        ClusterImage image = ClusterImage.of(live, List.of(), Set.of());
        return new Announcements(image, new TreeMap<>(), NewReplicas.NONE, new TreeMap<>(), metadata);
    }

    /**
     * What brokers may be sent of a term's first decision before any of it is durable: the partitions that it leaves as
     * they are stored. The term before may have stored them without announcing them. If it changes no topic, that is
     * the complete state.
     */
    public static Announcements stored(Decision first, OptionalInt unregistered) {
        BrokerNotifications notifications = new BrokerNotifications(first, unregistered);
        return first.delta().topics().isEmpty() ? notifications.remaining() : notifications.unchanged();
    }

    private Announcements unchanged() {
        PartitionSet.Builder changed = PartitionSet.builder();
        delta.partitions().forEachTopic(changed::addAll);
        for (String name : delta.topics()) {
            after.topic(name).filter(topic -> !isStored(topic)).ifPresent(changed::addAll);
        }
        after.deletions().keySet().forEach(name -> after.topic(name).ifPresent(changed::addAll));
        PartitionSet withheld = changed.build();
        ClusterImage image = after;
        Parts parts = new Parts();
        parts.updateMetadata(others, PartitionSet.lazily(() -> known(image).minus(withheld)));
        others.stream()
                .filter(image::hostsAny)
                .forEach(broker -> parts.holdings(
                        broker,
                        PartitionSet.lazily(() -> holdings(image, broker, image.offlineReplicas(broker))
                                .minus(withheld))));
        return parts.build();
    }

    /** Whether the step leaves the topic's id and assignments as they are. */
    private boolean isStored(TopicImage topic) {
        return before.topic(topic.name())
                .filter(was -> was.version() == topic.version())
                .isPresent();
    }

    Announcements none() {
        return new Parts().build();
    }

    /** Announces the active controller and the live brokers, if either has changed. */
    Announcements controllerAndBrokers() {
        Parts parts = new Parts();
        if (beginsTerm || membershipChanged) {
            parts.updateMetadata(recipients, PartitionSet.EMPTY);
        }
        return parts.build();
    }

    /** The announcements for one part of the step: these partitions, and the topics whose deletion begins. */
    Announcements of(PartitionSet partitions, Collection<String> deletionsBegun) {
        Parts parts = new Parts();
        PartitionSet.Builder metadata = PartitionSet.builder();
        for (String name : partitions.topics()) {
            Optional<TopicImage> topic = after.topic(name);
            if (topic.isPresent() && !after.isBeingDeleted(name)) {
                Optional<TopicImage> was = before.topic(name);
                partitions.forEachOf(name, number -> notifyOf(parts, metadata, Change.of(was, topic.get(), number)));
            }
        }
        for (String name : deletionsBegun) {
            after.topic(name).ifPresent(topic -> {
                metadata.addAll(topic);
                others.forEach(broker -> stopDeleted(parts, topic, TopicDeletion.REQUESTED, broker));
            });
        }
        PartitionSet changed = metadata.build();
        if (!changed.isEmpty()) {
            parts.updateMetadata(others, changed);
        }
        Announcements announcements = parts.build();
        changed.forEachTopic(announcedMetadata::addAll);
        if (beginsTerm) {
            announcements
                    .leaderAndIsr()
                    .forEach((broker, replicas) -> replicas.forEachTopic(
                            announcedReplicas.computeIfAbsent(broker, id -> PartitionSet.builder())::addAll));
        }
        return announcements;
    }

    /** A partition before and after the step. */
    private record Change(
            PartitionId partition,
            Assignment assignmentBefore,
            Assignment assignment,
            PartitionState was,
            PartitionState is) {

        static Change of(Optional<TopicImage> before, TopicImage after, int number) {
            return new Change(
                    new PartitionId(after.name(), number),
                    before.isPresent() ? before.get().assignment(number) : Assignment.NONE,
                    after.assignment(number),
                    ZnodeChanges.stateIn(before, number),
                    after.state(number));
        }

        /**
         * Whether the replicas changed, or those that are being added or removed. A removed replica that has stopped
         * changes nothing.
         */
        boolean isAssignmentChanged() {
            return !assignmentBefore.withStopping(Replicas.NONE).equals(assignment.withStopping(Replicas.NONE));
        }
    }

    private void notifyOf(Parts parts, PartitionSet.Builder metadata, Change change) {
        PartitionState was = change.was();
        PartitionState is = change.is();
        if (!change.assignment().exists()) {
            return;
        }
        boolean assignmentChanged = change.isAssignmentChanged();
        if (is.exists()
                && (assignmentChanged
                        || !is.equals(was)
                        || notices.statesToAnnounce().contains(change.partition()))) {
            metadata.add(change.partition());
        }
        if (is.exists() && (assignmentChanged || is.leaderEpoch() != was.leaderEpoch())) {
            notifyReplicas(parts, change);
        }
        stopOnShuttingDown(parts, change);
        if (assignmentChanged) {
            stopRemoved(parts, change);
        }
    }

    private void notifyReplicas(Parts parts, Change change) {
        PartitionId partition = change.partition();
        Replicas replicas = change.assignment().replicas();
        for (int i = 0; i < replicas.size(); i++) {
            int broker = replicas.get(i);
            // Writes wait for a stopping broker until it has left the ISR, so it has to follow until then.
            boolean mayFollow = after.isReplicaEligible(broker, partition)
                    || change.was().leader() == broker
                    || change.is().isr().contains(broker);
            boolean isReached = mayFollow && after.isReplicaOnline(broker, partition) && !started.contains(broker);
            if (isReached || (!after.isLive(broker) && after.isSuspected(broker))) {
                parts.leaderAndIsr(broker, partition);
                if (isBeingAdded(broker, change)) {
                    parts.isAdded(broker, partition);
                }
            }
        }
        if (!change.was().exists()) {
            parts.isNew(partition);
        }
    }

    /** A replica that was moved away gets no LeaderAndIsr, only the StopReplica that deletes its log. */
    private void stopRemoved(Parts parts, Change change) {
        change
                .assignment()
                .stopping()
                .without(change.assignmentBefore().stopping())
                .filter(broker -> others.contains(broker))
                .stream()
                .forEach(broker -> stopRemoved(parts, broker, change.partition()));
    }

    private void stopRemoved(Parts parts, int broker, PartitionId partition) {
        parts.stop(broker, new StopReplica(partition, after.state(partition).leaderEpoch(), true));
    }

    /** Whether a reassignment adds this replica, and it was never in sync: it may have no log yet. */
    private static boolean isBeingAdded(int broker, Change change) {
        return change.assignment().adding().contains(broker)
                && !change.is().isr().contains(broker);
    }

    private void stopOnShuttingDown(Parts parts, Change change) {
        for (int broker : shuttingDown) {
            boolean holds = change.assignment().replicas().contains(broker);
            boolean follows = change.was().leader() != broker && change.is().leader() != broker;
            if (holds && change.is().exists() && follows && recipients.contains(broker)) {
                parts.stop(
                        broker, new StopReplica(change.partition(), change.is().leaderEpoch(), false));
            }
        }
    }

    /** The partitions of the brokers that came or went in this step, whose lists of offline replicas have changed. */
    private PartitionSet ofChangedBrokers() {
        PartitionSet.Builder partitions = PartitionSet.builder();
        for (int broker : delta.brokers()) {
            if (started.contains(broker) || !after.isLive(broker)) {
                holdings(after, broker, after.offlineReplicas(broker)).forEachTopic(partitions::addAll);
            }
        }
        return partitions.build();
    }

    /**
     * The last announcements of the step. Brokers that have started get the complete state. After the first step of a
     * term, the other brokers get whatever they have not been sent yet.
     */
    Announcements remaining() {
        Parts parts = new Parts();
        SortedSet<Integer> targets = beginsTerm ? recipients : started;
        notices.brokersToQuery().stream()
                .filter(broker -> !targets.contains(broker))
                .forEach(broker -> announceReplicasOf(parts, broker, PartitionSet.EMPTY));
        PartitionSet sent = announcedMetadata.build();
        PartitionSet unsent =
                beginsTerm ? PartitionSet.EMPTY : ofChangedBrokers().minus(sent);
        if (!unsent.isEmpty()) {
            parts.updateMetadata(others, unsent);
        }
        if (targets.isEmpty()) {
            return parts.build();
        }
        ClusterImage image = after;
        PartitionSet all = PartitionSet.lazily(() -> known(image));
        parts.complete(targets);
        parts.updateMetadata(started, all);
        if (beginsTerm) {
            parts.updateMetadata(others, PartitionSet.lazily(() -> all.minus(sent)));
        }
        SortedMap<Integer, PartitionSet> announced = Parts.built(announcedReplicas);
        // These brokers must be sent all their replicas, as their response names those that are offline.
        announced.keySet().removeAll(notices.brokersToQuery());
        targets.forEach(
                broker -> announceReplicasOf(parts, broker, announced.getOrDefault(broker, PartitionSet.EMPTY)));
        delta.partitions().forEach(partition -> {
            if (!before.state(partition).exists() && after.state(partition).exists()) {
                parts.isNew(partition);
            }
        });
        return parts.build();
    }

    /** What belongs into metadata: partitions that have a state, and topics that are being deleted. */
    private static PartitionSet known(ClusterImage image) {
        PartitionSet.Builder known = PartitionSet.builder();
        for (TopicImage topic : image.topics()) {
            known.addAll(topic.name(), known(topic, image.isBeingDeleted(topic.name())));
        }
        return known.build();
    }

    private static BitSet known(TopicImage topic, boolean isBeingDeleted) {
        BitSet known = new BitSet(topic.partitionCount());
        for (int number = 0; number < topic.partitionCount(); number++) {
            if (topic.hasPartition(number)
                    && (isBeingDeleted || topic.state(number).exists())) {
                known.set(number);
            }
        }
        return known;
    }

    /** @param announced what was sent to the broker already */
    private void announceReplicasOf(Parts parts, int broker, PartitionSet announced) {
        after.deletions()
                .forEach((name, deletion) ->
                        after.topic(name).ifPresent(topic -> stopDeleted(parts, topic, deletion, broker)));
        if (after.hostsAny(broker)) {
            if (started.contains(broker)) {
                stopAllRemoved(parts, broker);
            }
            ClusterImage image = after;
            // A query includes the offline replicas, since those that only lacked disk space or descriptors can return.
            Set<PartitionId> offline =
                    notices.brokersToQuery().contains(broker) ? Set.of() : image.offlineReplicas(broker);
            parts.holdings(
                    broker,
                    PartitionSet.lazily(() -> holdings(image, broker, offline).minus(announced)));
        }
    }

    private void stopAllRemoved(Parts parts, int broker) {
        for (TopicImage topic : after.topicsOf(broker)) {
            for (int number = 0; number < topic.partitionCount(); number++) {
                if (topic.assignment(number).stopping().contains(broker) && !after.isBeingDeleted(topic.name())) {
                    stopRemoved(parts, broker, new PartitionId(topic.name(), number));
                }
            }
        }
    }

    /** The partitions that a broker must lead or follow. */
    private static PartitionSet holdings(ClusterImage image, int broker, Set<PartitionId> offline) {
        PartitionSet.Builder holdings = PartitionSet.builder();
        for (TopicImage topic : image.topicsOf(broker)) {
            if (!image.isBeingDeleted(topic.name())) {
                holdings.addAll(topic.name(), holdings(topic, broker, offline));
            }
        }
        return holdings.build();
    }

    private static BitSet holdings(TopicImage topic, int broker, Set<PartitionId> offline) {
        BitSet holdings = new BitSet(topic.partitionCount());
        for (int number = 0; number < topic.partitionCount(); number++) {
            if (topic.state(number).exists()
                    && topic.assignment(number).replicas().contains(broker)
                    && (offline.isEmpty() || !offline.contains(new PartitionId(topic.name(), number)))) {
                holdings.set(number);
            }
        }
        return holdings;
    }

    private void stopDeleted(Parts parts, TopicImage topic, TopicDeletion deletion, int broker) {
        for (int number = 0; number < topic.partitionCount(); number++) {
            PartitionId partition = new PartitionId(topic.name(), number);
            Assignment assignment = topic.assignment(number);
            if ((assignment.replicas().contains(broker) || assignment.stopping().contains(broker))
                    && !deletion.isConfirmed(broker, number)
                    && recipients.contains(broker)) {
                parts.stop(broker, new StopReplica(partition, StopReplica.DURING_DELETE, true));
            }
        }
    }

    /** Announcements under construction. */
    private final class Parts {
        private final SortedMap<Integer, PartitionSet.Builder> leaderAndIsr = new TreeMap<>();
        /** Replaces {@code leaderAndIsr} for brokers that get all their partitions at once. */
        private final SortedMap<Integer, PartitionSet> holdings = new TreeMap<>();

        private final PartitionSet.Builder isNew = PartitionSet.builder();
        private final SortedMap<Integer, PartitionSet.Builder> added = new TreeMap<>();
        private final SortedMap<Integer, List<StopReplica>> stopReplicas = new TreeMap<>();
        private final SortedMap<Integer, PartitionSet> updateMetadata = new TreeMap<>();
        private final SortedSet<Integer> complete = new TreeSet<>();

        void leaderAndIsr(int broker, PartitionId partition) {
            leaderAndIsr.computeIfAbsent(broker, id -> PartitionSet.builder()).add(partition);
        }

        void holdings(int broker, PartitionSet partitions) {
            holdings.put(broker, partitions);
        }

        void isNew(PartitionId partition) {
            isNew.add(partition);
        }

        void isAdded(int broker, PartitionId partition) {
            added.computeIfAbsent(broker, id -> PartitionSet.builder()).add(partition);
        }

        void stop(int broker, StopReplica replica) {
            stopReplicas.computeIfAbsent(broker, id -> new ArrayList<>()).add(replica);
        }

        void updateMetadata(Collection<Integer> brokers, PartitionSet partitions) {
            brokers.forEach(broker -> updateMetadata.put(broker, partitions));
        }

        void complete(Collection<Integer> brokers) {
            complete.addAll(brokers);
        }

        Announcements build() {
            NewReplicas newReplicas = new NewReplicas(isNew.build(), built(added));
            SortedMap<Integer, PartitionSet> replicas = built(leaderAndIsr);
            replicas.putAll(holdings);
            return new Announcements(after, replicas, newReplicas, stopReplicas, updateMetadata, complete);
        }

        private static SortedMap<Integer, PartitionSet> built(SortedMap<Integer, PartitionSet.Builder> builders) {
            SortedMap<Integer, PartitionSet> sets = new TreeMap<>();
            builders.forEach((broker, builder) -> sets.put(broker, builder.build()));
            return sets;
        }
    }
}
