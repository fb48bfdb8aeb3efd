package io.regent.controller;

import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.StateZxids;
import io.regent.metadata.TopicImage;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/** The live brokers that have re-registered, which the partition states do not reflect yet. Pure; used for one step. */
final class Restarts {

    static final Restarts NONE = new Restarts(List.of(), KnownBrokers.NONE, (broker, partition) -> false);

    private final SortedMap<Integer, BrokerRegistration> brokers = new TreeMap<>();
    private final KnownBrokers known;

    /** Whether the partition's state was decided without knowledge of this registration. */
    private final BiPredicate<BrokerRegistration, PartitionId> isNewTo;

    private Restarts(
            Collection<BrokerRegistration> live,
            KnownBrokers known,
            BiPredicate<BrokerRegistration, PartitionId> isNewTo) {
        live.stream()
                .filter(broker -> !known.has(broker.id(), broker.epoch()))
                .forEach(broker -> brokers.put(broker.id(), broker));
        this.known = known;
        this.isNewTo = isNewTo;
    }

    /** Within a term: those of these brokers that were not handled before, for all their partitions. */
    static Restarts among(Collection<BrokerRegistration> arrived, KnownBrokers known) {
        return new Restarts(arrived, known, (broker, partition) -> true);
    }

    /**
     * At a takeover. A controller that keeps no record of known brokers is assumed to have handled those that registered before it
     * wrote a state.
     */
    static Restarts atTakeover(ClusterImage loaded, StateZxids written) {
        KnownBrokers known = loaded.knownBrokers();
        return new Restarts(loaded.brokers().values(), known, (broker, partition) -> {
            PartitionState state = loaded.state(partition);
            return !state.exists()
                    || state.controllerEpoch() <= known.controllerEpoch()
                    || written.isBefore(partition, broker.epoch());
        });
    }

    /** Whether the broker may count as restarted for some partition. */
    boolean mayInclude(int brokerId) {
        return !brokers.isEmpty() && brokers.containsKey(brokerId);
    }

    /** Whether the broker counts as restarted for this partition. */
    boolean includes(int brokerId, PartitionId partition) {
        return mayInclude(brokerId) && isNewTo.test(brokers.get(brokerId), partition);
    }

    /** Whether the broker counts as restarted for this partition, and may have lost records. */
    boolean includesUnclean(int brokerId, PartitionId partition) {
        return includes(brokerId, partition) && !isClean(brokers.get(brokerId));
    }

    /** Only Regent's brokers say so. The epoch must match: a registration in between may have followed a crash. */
    private boolean isClean(BrokerRegistration broker) {
        return broker.mark()
                .filter(mark -> known.has(broker.id(), mark.previousEpoch()))
                .isPresent();
    }

    /**
     * Marks the replicas of unclean starts as doubtful, and makes the registrations known. The step must then decide all their
     * partitions.
     */
    void handle(DecisionBuilder builder, ClusterImage image) {
        SortedMap<Integer, KnownBrokers.Entry> entries = new TreeMap<>(known.brokers());
        for (BrokerRegistration broker : brokers.values()) {
            if (handle(builder, image, broker)) {
                entries.put(broker.id(), new KnownBrokers.Entry(broker.epoch(), KnownBrokers.UNKNOWN_MIN_ISR));
            }
        }
        entries.keySet().removeIf(id -> !image.isRegistered(id) && !image.hostsAny(id));
        builder.setKnownBrokers(entries);
    }

    /** False if an unreadable znode may hide a replica of an unclean start, which the term after the repair must handle. */
    private boolean handle(DecisionBuilder builder, ClusterImage image, BrokerRegistration broker) {
        boolean isClean = isClean(broker);
        boolean isRestarted = known.entry(broker.id()).isPresent();
        boolean isHidden = image.topics().stream().anyMatch(TopicImage::isUnreadable);
        for (TopicImage topic : image.topicsOf(broker.id())) {
            for (int number = 0; number < topic.partitionCount(); number++) {
                PartitionId partition = new PartitionId(topic.name(), number);
                PartitionState state = topic.state(number);
                if (!topic.assignment(number).replicas().contains(broker.id()) || !includes(broker.id(), partition)) {
                    continue;
                }
                isHidden |= state.isUnreadable();
                isRestarted |= state.exists();
                if (!isClean && state.exists() && !image.isBeingDeleted(topic.name())) {
                    builder.edit()
                            .setClaims(
                                    partition,
                                    ClaimRules.afterUncleanStart(builder.claims(partition), state, broker.id()));
                }
            }
        }
        if (isRestarted) {
            builder.restarted(broker.id());
        }
        return isClean || !isRestarted || !isHidden;
    }
}
