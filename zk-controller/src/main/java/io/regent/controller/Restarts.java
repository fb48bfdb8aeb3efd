package io.regent.controller;

import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LeaderClaims;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicImage;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The registrations that no controller has handled yet, and which of them follow a crash. A broker that has stopped cleanly, or has only
 * registered again, has its whole log, so its restart changes no partition. Pure; used for one step.
 */
final class Restarts {

    static final Restarts NONE = new Restarts(List.of(), KnownBrokers.NONE, false);

    private final List<BrokerRegistration> unhandled;
    private final KnownBrokers known;
    private final Set<Integer> crashed = new TreeSet<>();
    private final Set<Integer> bounced = new TreeSet<>();

    private Restarts(Collection<BrokerRegistration> registered, KnownBrokers known, boolean findsCrashes) {
        this.unhandled = registered.stream()
                .filter(broker -> !known.has(broker.id(), broker.epoch()))
                .toList();
        this.known = known;
        unhandled.stream()
                .filter(broker -> findsCrashes && !isClean(broker))
                .forEach(broker -> crashed.add(broker.id()));
    }

    /** Finds the restarts among the registrations that have appeared during a term. */
    static Restarts among(Collection<BrokerRegistration> arrived, ClusterImage before) {
        Restarts restarts = new Restarts(arrived, before.knownBrokers(), true);
        restarts.unhandled.stream()
                .filter(broker -> broker.mark().isEmpty() && before.isLive(broker.id()))
                .forEach(broker -> restarts.bounced.add(broker.id()));
        return restarts;
    }

    /**
     * Finds the restarts at a takeover. Without a record of the known brokers, as after a term of Kafka's controller,
     * the registrations count as handled. Kafka's controller assumes the same, and the brokers may have served for
     * months since they registered.
     */
    static Restarts atTakeover(ClusterImage loaded) {
        return new Restarts(
                loaded.registrations(),
                loaded.knownBrokers(),
                loaded.knownBrokers().isKept());
    }

    /**
     * Whether the broker reports that it has lost no records, which only Regent's brokers do. Its previous epoch must
     * be the known one, because a registration in between may have followed a crash.
     */
    private boolean isClean(BrokerRegistration broker) {
        return broker.mark()
                .filter(mark -> known.has(broker.id(), mark.previousEpoch()))
                .isPresent();
    }

    /** Whether the broker has restarted, and may have lost records. */
    boolean hasCrashed(int brokerId) {
        return !crashed.isEmpty() && crashed.contains(brokerId);
    }

    /** Whether the broker is Kafka's, and has begun a new session since the controller last saw it live. */
    boolean hasBounced(int brokerId) {
        return bounced.contains(brokerId);
    }

    /**
     * Marks the replicas of the brokers that have crashed as doubtful, and makes the registrations known. The step must then decide all
     * their partitions.
     */
    void handle(DecisionBuilder builder, ClusterImage image) {
        SortedMap<Integer, KnownBrokers.Entry> entries = new TreeMap<>(known.brokers());
        boolean hasUnreadableTopic =
                !crashed.isEmpty() && image.topics().stream().anyMatch(TopicImage::isUnreadable);
        for (BrokerRegistration broker : unhandled) {
            if (!hasCrashed(broker.id()) || markDoubtful(builder, image, broker.id(), hasUnreadableTopic)) {
                entries.put(broker.id(), new KnownBrokers.Entry(broker.epoch(), KnownBrokers.UNKNOWN_MIN_ISR));
            }
        }
        entries.keySet().removeIf(id -> !image.isRegistered(id) && !image.hostsAny(id));
        builder.setKnownBrokers(entries);
    }

    /**
     * Marks the broker as doubtful in each of its ISRs. Returns false if an unreadable znode may hide a replica; the
     * term that follows the znode's repair then has to handle the crash.
     */
    private boolean markDoubtful(
            DecisionBuilder builder, ClusterImage image, int brokerId, boolean hasUnreadableTopic) {
        boolean hasRunBefore = known.entry(brokerId).isPresent();
        boolean isHidden = hasUnreadableTopic;
        for (TopicImage topic : image.topicsOf(brokerId)) {
            for (int number = 0; number < topic.partitionCount(); number++) {
                PartitionState state = topic.state(number);
                if (!topic.assignment(number).replicas().contains(brokerId)) {
                    continue;
                }
                isHidden |= state.isUnreadable();
                hasRunBefore |= state.exists();
                if (state.isr().contains(brokerId) && !image.isBeingDeleted(topic.name())) {
                    PartitionId partition = new PartitionId(topic.name(), number);
                    LeaderClaims claims = builder.claims(partition);
                    builder.edit()
                            .setClaims(
                                    partition,
                                    new LeaderClaims(
                                            claims.kafkaIsr(), claims.doubtful().union(Replicas.of(brokerId))));
                }
            }
        }
        if (hasRunBefore) {
            builder.restarted(brokerId);
        }
        return !hasRunBefore || !isHidden;
    }
}
