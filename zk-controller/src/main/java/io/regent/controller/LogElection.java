package io.regent.controller;

import io.regent.controller.decision.Reason;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.LeaderClaims;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.LogComparison;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.Optional;

/**
 * Elects the leader of a partition whose ISR has no live member that is known to be complete. Pure; one object advances
 * one partition by one step.
 *
 * <p>The election passes these stages, and returns to an earlier one when a broker fails:
 *
 * <ol>
 *   <li>It waits while a suspected replica is one that Kafka would elect. That replica may be alive.
 *   <li>It waits until a member of the ISR is back, which had every acknowledged record, and a member of the ISR that
 *       Kafka would have. Where unclean elections are allowed, any live replica will do.
 *   <li>It waits for the other replicas, which may have what a crash has taken from those members. Only this wait ends
 *       by a timer, since Kafka would have elected by now.
 *   <li>The first live member leads, unless {@link LogContest} shows that another log contains all of its log and more.
 *       A missing right may prevent the comparison. If Kafka might then elect another replica, that replica leads if it
 *       is in the ISR, and otherwise the election waits.
 * </ol>
 *
 * <p>An operator's request for an unclean election skips all waits.
 */
final class LogElection {

    private final DecisionBuilder builder;
    private final ClusterImage image;
    private final ControllerSettings settings;
    private final PartitionId partition;
    private final PartitionState state;
    private final Replicas replicas;
    private final Replicas kafkaIsr;
    private final Replicas live;

    /** The live members of the ISR, the last leader first. All of them are doubtful. */
    private final Replicas members;

    /** The live members of the ISR that Kafka would have. */
    private final Replicas kafkaMembers;

    /**
     * @param image provides the live brokers of this step. The partition, which has no leader, is read from the builder
     */
    LogElection(DecisionBuilder builder, ClusterImage image, ControllerSettings settings, PartitionId partition) {
        this.builder = builder;
        this.image = image;
        this.settings = settings;
        this.partition = partition;
        this.state = builder.state(partition);
        this.replicas = builder.assignment(partition).replicas();
        this.kafkaIsr = builder.claims(partition).kafkaIsr(state);
        this.live = replicas.filter(id -> image.isReplicaEligible(id, partition));
        this.members = state.isr().filter(live::contains);
        this.kafkaMembers = kafkaIsr.filter(live::contains);
    }

    /** @param isRequested whether an operator requests an unclean election in this step */
    void advance(boolean isRequested) {
        Optional<LogComparison> running = builder.edit().comparison(partition);
        boolean ordered = isRequested || running.filter(LogComparison::ordered).isPresent();
        Optional<String> condition = ordered || live.isEmpty() ? Optional.empty() : conditionWithoutTimer();
        if (live.isEmpty() || condition.isPresent()) {
            builder.endComparison(partition);
            condition.ifPresent(this::warnOfWait);
            return;
        }
        LogComparison begun = running.orElseGet(() -> LogComparison.begin(builder.tick()));
        LogContest contest = new LogContest(builder, partition, ordered ? begun.asRequested() : begun);
        Replicas incumbents = incumbents(contest, ordered);
        Optional<Integer> winner =
                contest.winner(incumbents, live.without(incumbents)).map(best -> orKafkasChoice(contest, best));
        Replicas absent = members.isEmpty() ? Replicas.NONE : replicas.without(live);
        Replicas overdue = winner.map(best -> overdue(contest, best)).orElse(Replicas.NONE);

        if (!absent.isEmpty() && !ordered && !builder.edit().ticks().hasExpired(begun.sinceTick())) {
            // Extend the ISR only for a winner that is already in it. Another winner may have diverged, and as a member
            // it would keep a replica with a complete log from being elected.
            winner.filter(incumbents::contains)
                    .ifPresent(best -> addToIsr(live.filter(id -> contest.haveSameLog(id, best))));
            builder.continueComparison(partition, contest.comparison());
            builder.warnOfPartition("Partition " + partition + " has no leader until the replicas " + absent
                    + " are back, or for " + settings.recoveryTimeoutMs() + " ms at most. Brokers " + members
                    + " may lack acknowledged records, as after a crash.");
        } else if (winner.isEmpty()) {
            builder.continueComparison(partition, contest.comparison());
        } else if (!ordered && !overdue.isEmpty()) {
            builder.continueComparison(partition, contest.comparison());
            warnOfWait("broker " + overdue.get(0) + " responds");
        } else if (!ordered && cannotChoose(contest, winner.get())) {
            builder.continueComparison(partition, contest.comparison());
            warnOfWait("the logs of the brokers " + members.union(kafkaMembers)
                    + " can be compared. Grant this node DESCRIBE and READ on the topic, and then restart it");
        } else {
            warnOfUnseen(winner.get(), absent.union(live.filter(contest::hasTimedOut)));
            elect(winner.get(), !state.isr().contains(incumbents.get(0)));
        }
    }

    /**
     * The replicas that lead unless a comparison shows a better one, in the order of preference. A member that does not respond comes after
     * those that do, and gives way to any live replica if an operator has requested the election.
     */
    private Replicas incumbents(LogContest contest, boolean ordered) {
        Replicas responsive = live.filter(id -> !contest.hasTimedOut(id));
        Replicas favourites = members.filter(responsive::contains)
                .union(ordered ? Replicas.NONE : members)
                .union(kafkaMembers.filter(responsive::contains))
                .union(ordered ? Replicas.NONE : kafkaMembers);
        Replicas others = ordered ? responsive.union(live) : live;
        return favourites.isEmpty() ? Replicas.of(others.get(0)) : favourites;
    }

    /**
     * Returns brokers of which at least one must respond before the election. Otherwise the timeout would elect a
     * replica that Kafka would not elect.
     */
    private Replicas overdue(LogContest contest, int winner) {
        if (members.isEmpty() || kafkaIsr.contains(winner)) {
            return Replicas.NONE;
        }
        if (contest.hasTimedOut(winner)) {
            return Replicas.of(winner);
        }
        return kafkaMembers.stream().allMatch(contest::hasTimedOut) ? kafkaMembers : Replicas.NONE;
    }

    /**
     * Whether a missing right hides which choice loses records. The winner may have lost its tail, and a replica that Kafka may elect in
     * its place may lack what the winner has acknowledged.
     */
    private boolean cannotChoose(LogContest contest, int winner) {
        Replicas rivals = kafkaIsr.contains(winner) ? kafkaMembers.without(members) : kafkaMembers;
        return members.contains(winner) && rivals.stream().anyMatch(rival -> contest.mayHaveMore(rival, winner));
    }

    /**
     * Returns the winner, unless a missing right hides whether a member of both Regent's and Kafka's ISR has more
     * records. That member is then preferred: Kafka would elect it, and it has had every acknowledged record.
     */
    private int orKafkasChoice(LogContest contest, int winner) {
        if (kafkaIsr.contains(winner) || !members.contains(winner)) {
            return winner;
        }
        return members.stream()
                .filter(id -> kafkaIsr.contains(id) && contest.mayHaveMore(id, winner))
                .findFirst()
                .orElse(winner);
    }

    /** What the first two stages wait for; empty if they are passed. */
    private Optional<String> conditionWithoutTimer() {
        // Do not wait if Kafka's ISR has a live member outside Regent's ISR: Kafka would have elected that member
        // already.
        Replicas suspects = state.isr().containsAll(kafkaMembers) ? kafkaIsr.filter(image::isSuspected) : Replicas.NONE;
        // A suspected replica that has crashed is no better than the live members, so it is not waited for.
        suspects = kafkaMembers.isEmpty()
                ? suspects
                : suspects.without(builder.claims(partition).doubtful());
        suspects = suspects.union(members.isEmpty() ? state.isr().filter(image::isSuspected) : Replicas.NONE);
        if (!suspects.isEmpty()) {
            return Optional.of("the suspected brokers " + suspects + " respond or their ZooKeeper sessions expire");
        }
        if (UncleanElection.isAllowed(image, partition.topic(), settings)) {
            return Optional.empty();
        }
        if (state.isr().isEmpty()) {
            return Optional.of("its ISR, which is empty, is repaired");
        }
        Replicas awaited = members.isEmpty() ? state.isr() : kafkaMembers.isEmpty() ? kafkaIsr : Replicas.NONE;
        return awaited.isEmpty()
                ? Optional.empty()
                : Optional.of("one of the brokers " + awaited + " is back. They may have acknowledged records that the"
                        + " brokers " + live + " lack");
    }

    /**
     * Adds replicas with a complete log to the ISR. Under Kafka they would be in sync by now, and could lead if the
     * present members failed again during the wait.
     */
    private void addToIsr(Replicas complete) {
        if (!state.isr().containsAll(complete) || !kafkaIsr.containsAll(complete)) {
            Replicas doubtful = builder.claims(partition).doubtful().union(complete);
            builder.elect(
                    partition,
                    new LeaderElection.Result(
                            PartitionState.NO_LEADER,
                            state.isr().union(complete),
                            state.recovery(),
                            Reason.LOG_COMPLETE));
            builder.setClaims(partition, LeaderClaims.of(builder.state(partition), kafkaIsr.union(complete), doubtful));
        }
    }

    private void warnOfWait(String condition) {
        builder.warnOfPartition("Partition " + partition + " has no leader until " + condition
                + ". An unclean election (regent replicas elect --unclean) ends the wait, and may lose records.");
    }

    private void warnOfUnseen(int winner, Replicas unseen) {
        if (unseen.contains(winner)) {
            builder.warnOfPartition("Elected broker " + winner + " as the leader of partition " + partition
                    + " although it has not reported its log. Records that it lacks are lost.");
        }
        if (!unseen.without(winner).isEmpty()) {
            builder.warnOfPartition("Elected broker " + winner + " as the leader of partition " + partition
                    + " without the logs of the replicas " + unseen.without(winner)
                    + ". Records that exist only on those replicas are lost.");
        }
    }

    private void elect(int winner, boolean isUnclean) {
        LeaderRecovery recovery = !isUnclean
                ? state.recovery()
                : builder.edit().base().protocol().hasLeaderRecovery()
                        ? LeaderRecovery.RECOVERING
                        : LeaderRecovery.RECOVERED;
        Replicas isr = Replicas.of(winner);
        builder.elect(
                partition,
                new LeaderElection.Result(winner, isr, recovery, isUnclean ? Reason.UNCLEAN : Reason.LOGS_COMPARED));
        builder.setClaims(
                partition,
                LeaderClaims.of(
                        builder.state(partition), isr.union(kafkaIsr.filter(image::isRegistered)), Replicas.NONE));
    }
}
