package io.regent.controller;

import io.regent.controller.decision.Reason;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.LeaderClaims;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.LogComparison;
import io.regent.metadata.LogComparison.Probe;
import io.regent.metadata.LogEnd;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * Elects the leader of a partition whose ISR has no live member that is known to be complete. It queries the live replicas, waits
 * for those that may have more, and takes the longest log. Pure; one object advances one partition's {@link LogComparison} by one
 * step.
 */
final class LongestLogElection {

    private static final LogEnd UNKNOWN = new LogEnd(-1, -1);

    private final DecisionBuilder builder;
    private final ClusterImage image;
    private final ControllerSettings settings;
    private final PartitionId partition;
    private final PartitionState state;
    private final LeaderClaims claims;
    private final Replicas replicas;
    private final Replicas live;

    /** The live replicas that are known to have every record that was acknowledged with acks=all. */
    private final Replicas complete;

    /** The live replicas that may lead without an unclean election: the complete ones, then the doubtful ones. */
    private final Replicas entitled;

    /** @param image has the step's live brokers; the partition, which has no leader, is read from the builder */
    LongestLogElection(
            DecisionBuilder builder, ClusterImage image, ControllerSettings settings, PartitionId partition) {
        this.builder = builder;
        this.image = image;
        this.settings = settings;
        this.partition = partition;
        this.state = builder.state(partition);
        this.claims = builder.claims(partition);
        this.replicas = builder.assignment(partition).replicas();
        this.live = replicas.filter(id -> image.isReplicaEligible(id, partition));
        this.complete = live.filter(claims.eligible()::contains);
        this.entitled = complete.union(live.filter(claims.doubtful()::contains));
    }

    /**
     * The suspected replicas that are known to be complete, and that no live replica can stand in for. They may be alive, so
     * nothing is elected outside the ISR until they respond or their sessions end.
     */
    Replicas suspects() {
        Replicas better = complete.isEmpty() ? state.isr().union(claims.eligible()) : state.isr();
        return better.without(claims.doubtful()).filter(image::isSuspected);
    }

    /** @param isRequested whether an operator requests an unclean election in this step */
    void advance(boolean isRequested) {
        Optional<LogComparison> running = builder.edit().comparisons().of(partition);
        boolean ordered = isRequested || running.filter(LogComparison::ordered).isPresent();
        boolean mayBeUnclean = ordered || UncleanElection.isAllowed(image, partition.topic(), settings);
        if (live.isEmpty() || (entitled.isEmpty() && !mayBeUnclean)) {
            builder.endComparison(partition);
            return;
        }
        LogComparison begun = running.orElseGet(() -> LogComparison.begin(builder.tick()));
        Replicas contenders = complete.isEmpty() ? live : entitled;
        LogComparison comparison = query(ordered ? begun.asRequested() : begun, contenders);
        Replicas absent =
                complete.isEmpty() && !entitled.isEmpty() && !ordered ? replicas.without(live) : Replicas.NONE;
        Replicas suspects = suspects();
        if (!suspects.isEmpty()) {
            waitFor(comparison, "the suspected brokers " + suspects + " respond or their ZooKeeper sessions expire");
        } else if (!absent.isEmpty() && !hasExpired(comparison.sinceTick())) {
            waitFor(
                    comparison,
                    "the replicas " + absent + " are back, or for " + settings.recoveryTimeoutMs()
                            + " ms at most. Brokers " + entitled + " may lack acknowledged records, as after a crash");
        } else if (contenders.stream().anyMatch(id -> isPending(comparison, id))) {
            builder.continueComparison(partition, comparison);
        } else {
            conclude(comparison, contenders, absent, mayBeUnclean);
        }
    }

    /** A single contender has nothing to be compared with. */
    private LogComparison query(LogComparison comparison, Replicas contenders) {
        Replicas unqueried = contenders.filter(
                id -> contenders.size() > 1 && probe(comparison, id).isEmpty());
        return queryAgain(comparison, unqueried);
    }

    private LogComparison queryAgain(LogComparison comparison, Replicas brokers) {
        LogComparison next = comparison;
        for (int id : brokers.toList()) {
            next = next.with(id, Probe.queried(epochOf(id), builder.tick()));
            builder.queryLogEnd(id, partition);
        }
        return next;
    }

    /** The query to the broker's current registration. */
    private Optional<Probe> probe(LogComparison comparison, int brokerId) {
        return comparison.probe(brokerId).filter(probe -> probe.brokerEpoch() == epochOf(brokerId));
    }

    private long epochOf(int brokerId) {
        return image.broker(brokerId).orElseThrow().epoch();
    }

    private boolean isPending(LogComparison comparison, int brokerId) {
        return probe(comparison, brokerId)
                .filter(probe -> probe.end().isEmpty() && !hasExpired(probe.queryTick()))
                .isPresent();
    }

    private boolean hasExpired(long sinceTick) {
        return builder.edit().comparisons().hasExpired(sinceTick);
    }

    private Optional<LogEnd> end(LogComparison comparison, int brokerId) {
        return probe(comparison, brokerId).flatMap(Probe::end);
    }

    private void waitFor(LogComparison comparison, String condition) {
        builder.continueComparison(partition, comparison);
        builder.warnOfPartition("Partition " + partition + " has no leader until " + condition + ".");
    }

    private void conclude(LogComparison comparison, Replicas contenders, Replicas absent, boolean mayBeUnclean) {
        // Any other replica leads only if its log is shown to be longer than that of an entitled one.
        boolean isOpen = entitled.isEmpty()
                || mayBeUnclean
                || entitled.stream().anyMatch(id -> end(comparison, id).isPresent());
        int winner = longest(
                comparison, isOpen && !lacksEpochs(comparison, contenders) ? entitled.union(contenders) : entitled);
        Replicas outdated = outdatedMembers(comparison, winner, contenders);
        if (!outdated.isEmpty()) {
            builder.continueComparison(partition, queryAgain(comparison, outdated));
            return;
        }
        Replicas unseen = absent.union(
                contenders.filter(id -> id != winner && end(comparison, id).isEmpty()));
        if (!unseen.isEmpty()) {
            builder.warnOfPartition(
                    "Elected broker " + winner + " as the leader of partition " + partition + " after waiting "
                            + settings.recoveryTimeoutMs() + " ms for the replicas " + unseen
                            + ". Records that exist only on those replicas are lost.");
        }
        builder.elect(partition, result(winner));
        builder.edit()
                .setClaims(partition, ClaimRules.afterLeaderResponded(builder.claims(partition), image::isSuspected));
    }

    /**
     * Whether an entitled replica has records that another log could beat only by its offset, because a broker does not report
     * epochs. The higher offset may be that of a former leader, with records that were never committed.
     */
    private boolean lacksEpochs(LogComparison comparison, Replicas contenders) {
        IntPredicate hasRecords = id -> end(comparison, id).orElse(UNKNOWN).offset() > 0;
        return entitled.stream().anyMatch(hasRecords)
                && contenders.stream()
                        .filter(hasRecords)
                        .anyMatch(id -> end(comparison, id).orElseThrow().epoch() == LogEnd.EPOCH_NOT_REPORTED);
    }

    /**
     * Of equal logs the first wins. Logs without an epoch are compared last, since such a log in between would let one with a lower
     * epoch win by its offset.
     */
    private int longest(LogComparison comparison, Replicas brokers) {
        return brokers.stream()
                .boxed()
                .sorted(Comparator.comparing(
                        id -> end(comparison, id).orElse(UNKNOWN).epoch() < 0))
                .reduce((best, id) -> end(comparison, id)
                                .orElse(UNKNOWN)
                                .isLongerThan(end(comparison, best).orElse(UNKNOWN))
                        ? id
                        : best)
                .orElseThrow();
    }

    /**
     * The members of the ISR that responded before a winner from outside it did. A Kafka broker whose session has expired continues
     * to lead, so its log may have grown since, and the winner may only have copied a part of that.
     */
    private Replicas outdatedMembers(LogComparison comparison, int winner, Replicas contenders) {
        Optional<Probe> best =
                probe(comparison, winner).filter(probe -> probe.end().isPresent());
        if (best.isEmpty() || state.isr().contains(winner)) {
            return Replicas.NONE;
        }
        return contenders.filter(id -> state.isr().contains(id)
                && probe(comparison, id)
                        .filter(probe -> probe.end().isPresent()
                                && probe.queryTick() < best.get().responseTick())
                        .isPresent());
    }

    private LeaderElection.Result result(int winner) {
        if (entitled.isEmpty()) {
            LeaderRecovery recovery = builder.edit().base().protocol().hasLeaderRecovery()
                    ? LeaderRecovery.RECOVERING
                    : LeaderRecovery.RECOVERED;
            return new LeaderElection.Result(winner, Replicas.of(winner), recovery, Reason.UNCLEAN);
        }
        Reason reason = complete.contains(winner) ? Reason.ELIGIBLE_REPLICA : Reason.LONGEST_LOG;
        return new LeaderElection.Result(winner, Replicas.of(winner), state.recovery(), reason);
    }
}
