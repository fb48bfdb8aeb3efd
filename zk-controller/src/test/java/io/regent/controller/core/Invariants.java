package io.regent.controller.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionCheck;
import io.regent.controller.core.decision.Reason;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.LogComparison;
import io.regent.metadata.LogQuestion;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;

/** Checks that must hold after every step of the controller. */
final class Invariants {

    private Invariants() {}

    static void check(ClusterImage before, Decision decision, boolean uncleanAllowed) {
        assertThat(DecisionCheck.violations(decision)).isEmpty();
        ClusterImage after = decision.image();
        PartitionSet.ofAll(after).forEach(partition -> {
            PartitionState is = after.state(partition);
            boolean wasFoundEmpty =
                    is.isr().isEmpty() && is.equals(decision.delta().before().state(partition));
            if (is.exists() && !wasFoundEmpty) {
                checkState(partition, is, after.assignment(partition).replicas());
                PartitionState was = stateBefore(before, after, partition);
                checkChange(partition, was, is);
                if (!wasAltered(decision, partition)) {
                    checkElection(decision, partition, was, uncleanAllowed);
                    checkNoMemberAdded(partition, was, is);
                }
            }
        });
        decision.delta().partitions().forEach(partition -> {
            PartitionState is = after.state(partition);
            boolean decided = is.exists() && !after.isBeingDeleted(partition.topic());
            if (decided && is.hasLeader() && !is.equals(before.state(partition))) {
                boolean hadLeader = before.state(partition).hasLeader();
                assertThat(after.isLive(is.leader()) || (after.isSuspected(is.leader()) && hadLeader))
                        .as("the leader of %s is live, or is suspected and follows a leader: %s", partition, is)
                        .isTrue();
            }
        });
    }

    /** A topic with another id has none of the states of the former topic with its name. */
    private static PartitionState stateBefore(ClusterImage before, ClusterImage after, PartitionId partition) {
        TopicId idBefore = before.topic(partition.topic()).map(TopicImage::id).orElse(TopicId.NONE);
        TopicId idAfter = after.topic(partition.topic()).map(TopicImage::id).orElse(TopicId.NONE);
        boolean isAnother = idBefore.isPresent() && !idBefore.equals(idAfter);
        return isAnother ? PartitionState.NONE : before.state(partition);
    }

    /** Whether the leader changed the ISR in this step. A replica that it added may become the leader cleanly. */
    private static boolean wasAltered(Decision decision, PartitionId partition) {
        return decision.changes().contains(new Decision.Change(partition, Reason.ISR_CHANGED));
    }

    private static void checkState(PartitionId partition, PartitionState is, Replicas replicas) {
        assertThat(is.isr().isEmpty()).as("%s has an ISR", partition).isFalse();
        assertThat(replicas.containsAll(is.isr()))
                .as("the ISR of %s is among its replicas %s: %s", partition, replicas, is)
                .isTrue();
        assertThat(!is.hasLeader() || is.isr().contains(is.leader()))
                .as("the leader of %s is in its ISR: %s", partition, is)
                .isTrue();
    }

    private static void checkChange(PartitionId partition, PartitionState was, PartitionState is) {
        if (!was.exists() || was.equals(is)) {
            return;
        }
        assertThat(is.version()).as("%s is written once", partition).isEqualTo(was.version() + 1);
        assertThat(is.leaderEpoch())
                .as("the leader epoch of %s only rises", partition)
                .isBetween(was.leaderEpoch(), was.leaderEpoch() + 1);
        if (is.leader() != was.leader()) {
            assertThat(is.leaderEpoch()).as("%s has another leader", partition).isGreaterThan(was.leaderEpoch());
        }
    }

    /** Only a leader adds a member. A leader from outside the ISR starts a new one. */
    private static void checkNoMemberAdded(PartitionId partition, PartitionState was, PartitionState is) {
        if (was.exists() && !was.isr().containsAll(is.isr())) {
            assertThat(is.isr()).as("the ISR of %s after %s", partition, was).isEqualTo(Replicas.of(is.leader()));
        }
    }

    /** A leader from outside the ISR won a comparison of logs, or was elected uncleanly. */
    private static void checkElection(
            Decision decision, PartitionId partition, PartitionState was, boolean uncleanAllowed) {
        ClusterImage before = decision.delta().before();
        ClusterImage after = decision.image();
        PartitionState is = after.state(partition);
        if (!was.exists() || !is.hasLeader() || was.isr().contains(is.leader())) {
            return;
        }
        String election = partition + " went from " + was + " to " + is;
        Replicas members = was.isr().filter(after.assignment(partition).replicas()::contains);
        boolean wasRequested = decision.response().isPresent()
                || before.comparisons()
                        .of(partition)
                        .filter(LogComparison::ordered)
                        .isPresent();
        assertThat(members.filter(id -> after.isSuspected(id) && !wasRequested))
                .as("suspected when %s", election)
                .isEqualTo(Replicas.NONE);
        if (decision.changes().contains(new Decision.Change(partition, Reason.LOGS_COMPARED))) {
            LogComparison.Subject wholeLog = new LogComparison.Subject(is.leader(), LogQuestion.NO_LIMIT);
            assertThat(before.comparisons().of(partition).flatMap(each -> each.probe(wholeLog)))
                    .as("compared when %s", election)
                    .isPresent();
        } else {
            assertThat(uncleanAllowed)
                    .as("unclean election allowed when %s", election)
                    .isTrue();
            assertThat(is.recovery())
                    .isEqualTo(
                            before.protocol().hasLeaderRecovery()
                                    ? LeaderRecovery.RECOVERING
                                    : LeaderRecovery.RECOVERED);
        }
    }
}
