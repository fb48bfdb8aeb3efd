package io.regent.controller;

import io.regent.controller.decision.BrokerQuery;
import io.regent.controller.decision.Decision;
import io.regent.controller.event.Event;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LogComparison;
import io.regent.metadata.LogEnd;
import io.regent.metadata.PartitionId;
import java.util.Optional;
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
                        .flatMap(comparison -> responded(comparison, event, end, builder))
                        .ifPresent(comparison -> {
                            builder.continueComparison(partition, comparison);
                            decider.decide(partition);
                        }));
        return builder.build();
    }

    /** Empty if the response is to an earlier query. */
    private static Optional<LogComparison> responded(
            LogComparison comparison, Event.LogEndsReceived event, LogEnd end, DecisionBuilder builder) {
        return comparison
                .probe(event.brokerId())
                .filter(probe -> probe.brokerEpoch() == event.brokerEpoch() && probe.queryTick() == event.number())
                .map(probe -> comparison.with(event.brokerId(), probe.responded(end, builder.tick())));
    }

    Decision timedOut(ClusterImage now, Event.ComparisonsTimedOut event) {
        DecisionBuilder builder = new DecisionBuilder(now, term);
        builder.edit().setComparisons(now.comparisons().expiredUpTo(event.tick()));
        now.comparisons().partitions().forEach(new PartitionStateDecider(builder, settings)::decide);
        return builder.build();
    }

    /** Stores the broker's settings. The response also shows that the broker is alive as the leader of its partitions. */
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
        for (PartitionId partition : now.partitionsWithClaims()) {
            if (now.state(partition).leader() == event.brokerId()) {
                builder.edit()
                        .setClaims(partition, ClaimRules.afterLeaderResponded(now.claims(partition), now::isSuspected));
            }
        }
        return builder.build();
    }
}
