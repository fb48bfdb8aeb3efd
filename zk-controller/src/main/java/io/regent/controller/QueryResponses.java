package io.regent.controller;

import io.regent.controller.decision.BrokerQuery;
import io.regent.controller.decision.Decision;
import io.regent.controller.event.Event;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LeaderClaims;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** What follows when brokers respond to a {@link BrokerQuery}, or do not in time. Pure. */
record QueryResponses(ControllerSettings settings, Term term) {

    Decision logEnds(ClusterImage now, Event.LogEndsReceived event) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        PartitionStateDecider decider = new PartitionStateDecider(builder, settings);
        event.ends()
                .forEach((partition, end) -> now.comparisons()
                        .of(partition)
                        .flatMap(comparison -> comparison.responded(
                                event.brokerId(), event.brokerEpoch(), event.number(), end, builder.tick()))
                        .ifPresent(comparison -> {
                            builder.continueComparison(partition, comparison);
                            decider.decide(partition);
                        }));
        return builder.build();
    }

    /**
     * Ends the waits of comparisons. It also drops the claims of live replicas that are still outside an ISR: they lag, so Kafka's
     * leader would have removed them by now. A suspected replica may have the leader's whole log, and Kafka keeps such a one.
     */
    Decision timedOut(ClusterImage now, Event.ComparisonsTimedOut event) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        builder.edit().setTicks(now.comparisons().ticks().expiredUpTo(event.tick()));
        if (now.comparisons().ticks().lagWait() != builder.edit().ticks().lagWait()) {
            for (PartitionId partition : now.partitionsWithClaims()) {
                PartitionState state = now.state(partition);
                if (now.isLive(state.leader())
                        && now.isConfirmed(state.leader())
                        && !now.isShuttingDown(state.leader())) {
                    LeaderClaims claims = now.claims(partition);
                    Replicas kept =
                            claims.kafkaIsr(state).filter(id -> state.isr().contains(id) || now.isSuspected(id));
                    builder.edit().setClaims(partition, LeaderClaims.of(state, kept, claims.doubtful()));
                }
            }
        }
        now.comparisons().partitions().forEach(new PartitionStateDecider(builder, settings)::decide);
        return builder.build();
    }

    /** Stores the broker's settings. The response also confirms that the broker is alive. */
    Decision settings(ClusterImage now, Event.SettingsReceived event) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        if (!now.isLive(event.brokerId(), event.brokerEpoch())) {
            return builder.build();
        }
        if (now.knownBrokers().has(event.brokerId(), event.brokerEpoch())) {
            SortedMap<Integer, KnownBrokers.Entry> entries =
                    new TreeMap<>(now.knownBrokers().brokers());
            entries.put(event.brokerId(), new KnownBrokers.Entry(event.brokerEpoch(), event.minIsr()));
            builder.setKnownBrokers(entries);
        }
        Set<Integer> unconfirmed = now.unconfirmed();
        if (unconfirmed.remove(event.brokerId()) || !now.suspected().isEmpty()) {
            builder.edit().setUnconfirmed(unconfirmed);
            new PartitionStateDecider(builder, settings).decideAllOf(Set.of(event.brokerId()));
        }
        return builder.build();
    }
}
