package io.regent.controller;

import io.regent.controller.RuleOutcomes.Outcome;
import io.regent.controller.decision.Reason;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.LeaderClaims;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.IntPredicate;

/**
 * Decides the leader, the ISR and the claims of one partition from the brokers that are live, suspected, restarted or gone. Pure; used
 * once.
 *
 * <p>Suspicion changes a partition only where that lets it serve sooner than under Kafka. A suspected leader is replaced only by a
 * member of the ISR that is known to be complete, and a suspected follower leaves the ISR only if {@code min.insync.replicas} members
 * remain. Everything else follows {@link KafkaIsr}. {@code docs/design/decisions/leader-claims.md} has the reasons.
 */
final class LeaderAndIsrRules {

    private final DecisionBuilder builder;
    private final ClusterImage image;
    private final Restarts restarts;
    private final PartitionId partition;
    private final Replicas replicas;
    private final PartitionState state;
    private final LeaderClaims claims;

    /** The members of the ISR that are still replicas. */
    private final Replicas members;

    /**
     * @param image provides the brokers of this step and the topic's settings. The partition itself is read from the
     *     builder
     */
    LeaderAndIsrRules(DecisionBuilder builder, ClusterImage image, Restarts restarts, PartitionId partition) {
        this.builder = builder;
        this.image = image;
        this.restarts = restarts;
        this.partition = partition;
        this.replicas = builder.assignment(partition).replicas();
        this.state = builder.state(partition);
        this.claims = builder.claims(partition);
        this.members = state.isr().filter(replicas::contains);
    }

    /** Gives the partition its first state, if a replica may lead. Kafka's first ISR would also have the suspected replicas. */
    void create() {
        Replicas ordered = image.marks().leaderOrder(replicas);
        IntPredicate eligible = id -> image.isReplicaEligible(id, partition);
        LeaderElection.first(ordered, eligible).ifPresent(first -> {
            Replicas suspected = ordered.filter(image::isSuspected);
            if (suspected.isEmpty()) {
                builder.elect(partition, first);
                return;
            }
            Replicas kafkaIsr = first.isr().union(suspected);
            Replicas isr = acceptsWritesWith(first.leader(), first.isr()) ? first.isr() : kafkaIsr;
            set(new Outcome(first.leader(), isr, kafkaIsr, first.reason()));
        });
    }

    /** Changes the existing state and the claims where they need it. If no leader is left, a {@link LogElection} has to follow. */
    void apply(RuleOutcomes earlier) {
        Outcome outcome = image.hasFailedLogDirectory() ? decide() : earlier.of(input(), this::decide);
        set(outcome);
        if (state.hasLeader() && outcome.leader() == state.leader()) {
            if (isOnline(state.leader())) {
                fenceLateAddition().ifPresent(reason -> elect(state.leader(), state.isr(), reason));
            } else {
                warnOfSuspectedLeader();
            }
        }
    }

    private RuleOutcomes.Input input() {
        return new RuleOutcomes.Input(
                replicas, state.leader(), state.isr(), claims, MinIsr.ofTopic(partition.topic(), image));
    }

    /**
     * Other partitions reuse the result, so whatever this method reads of the partition or its topic must be in
     * {@link #input}.
     */
    private Outcome decide() {
        boolean mayStay = members.contains(state.leader()) && !claims.doubtful().contains(state.leader());
        if (mayStay && isOnline(state.leader())) {
            return lead(state.leader());
        }
        boolean isOnlySuspected = mayStay && image.isSuspected(state.leader());
        OptionalInt successor = image.marks().leaderOrder(replicas).stream()
                .filter(id -> members.contains(id) && isTrusted(id))
                .filter(id -> !isOnlySuspected || !image.unreachable().contains(id))
                .findFirst();
        if (successor.isPresent()) {
            return lead(successor.getAsInt());
        }
        if (isOnlySuspected) {
            Replicas kafkaIsr = nextKafkaIsr(claims.kafkaIsr(state));
            Replicas isr = members.filter(id -> id == state.leader() || kafkaIsr.contains(id));
            return new Outcome(state.leader(), isr, kafkaIsr, Reason.FOLLOWER_GONE);
        }
        return removeLeader();
    }

    private void warnOfSuspectedLeader() {
        Replicas live = replicas.filter(id -> image.isReplicaEligible(id, partition));
        if (!live.isEmpty()) {
            builder.warnOfPartition("Partition " + partition + " waits for its suspected leader, broker "
                    + state.leader() + ", because the brokers " + live + " may lack records or cannot be reached."
                    + " An unclean election (regent replicas elect --unclean) ends the wait, and may lose records.");
        }
    }

    /** Whether a member of the ISR may take over without a comparison of logs. */
    private boolean isTrusted(int id) {
        return image.isReplicaEligible(id, partition) && !claims.doubtful().contains(id);
    }

    private Outcome lead(int leader) {
        Replicas first = Replicas.of(leader);
        Replicas kafkaIsr = first.union(nextKafkaIsr(first.union(claims.kafkaIsr(state))));
        if (image.isConfirmed(leader)) {
            kafkaIsr = kafkaIsr.filter(id -> id == leader || !isOnline(id) || isTrusted(id));
        }
        Replicas isr = members.filter(kafkaIsr::contains);
        if (isr.stream().anyMatch(image::isSuspected) && acceptsWritesWith(leader, isr.filter(this::isTrusted))) {
            isr = isr.filter(id -> !image.isSuspected(id));
        }
        if (hasLeftKafkaIsr(leader)) {
            kafkaIsr = nextKafkaIsr(claims.kafkaIsr(state));
        }
        if (leader != state.leader()) {
            return new Outcome(leader, isr, kafkaIsr, state.hasLeader() ? Reason.LEADER_GONE : Reason.LEADER_BACK);
        }
        return new Outcome(
                leader, isr, kafkaIsr, members.equals(state.isr()) ? Reason.FOLLOWER_GONE : Reason.ISR_REPAIRED);
    }

    /** Whether the leader still repeats a {@link ControlledShutdown} that Kafka's controller would have granted. */
    private boolean hasLeftKafkaIsr(int leader) {
        Replicas kafkaIsr = claims.kafkaIsr(state);
        return image.isShuttingDown(leader)
                && !kafkaIsr.contains(leader)
                && kafkaIsr.stream().noneMatch(this::isOnline);
    }

    /**
     * Whether the leader would accept {@code acks=all} with this ISR. False if its {@code min.insync.replicas} is
     * unknown, or if it might not learn of the ISR.
     */
    private boolean acceptsWritesWith(int leader, Replicas isr) {
        int size = isr.contains(leader) ? isr.size() : isr.size() + 1;
        OptionalInt minIsr =
                MinIsr.on(leader, partition.topic(), image, builder.edit().knownBrokers());
        return minIsr.isPresent()
                && size >= minIsr.getAsInt()
                && image.isConfirmed(leader)
                && !image.unreachable().contains(leader);
    }

    /** The last leader stays in the ISR, as its first member: it may have acknowledged records that no other replica has. */
    private Outcome removeLeader() {
        if (members.isEmpty()) {
            // Another client has written an ISR that contains none of the replicas. That ISR stays until an unclean
            // election replaces it.
            return new Outcome(PartitionState.NO_LEADER, state.isr(), Replicas.NONE, Reason.NO_ELIGIBLE_REPLICA);
        }
        Replicas kafkaIsr = nextKafkaIsr(claims.kafkaIsr(state));
        int last = members.contains(state.lastLeader()) ? state.lastLeader() : members.get(0);
        Replicas isr = Replicas.of(last).union(members.filter(kafkaIsr::contains));
        return new Outcome(PartitionState.NO_LEADER, isr, kafkaIsr, Reason.NO_ELIGIBLE_REPLICA);
    }

    private Replicas nextKafkaIsr(Replicas before) {
        // A broker that cannot be reached after its restart, as with a wrong address, must not be waited for.
        Replicas assigned = before.filter(id ->
                replicas.contains(id) && !(restarts.hasCrashed(id) && image.isSuspected(id) && !members.contains(id)));
        return new KafkaIsr(
                        this::isOnline,
                        this::continues,
                        id -> isOnline(id) || image.isSuspected(id),
                        claims.doubtful()::contains,
                        restarts::hasBounced,
                        image::isConfirmed)
                .next(assigned.isEmpty() ? members : assigned);
    }

    private boolean isOnline(int id) {
        return image.isReplicaOnline(id, partition);
    }

    private boolean continues(int id) {
        return (isOnline(id) || image.isSuspected(id)) && !restarts.hasCrashed(id);
    }

    private void set(Outcome outcome) {
        if (outcome.leader() != state.leader() || !outcome.isr().equals(state.isr())) {
            elect(outcome.leader(), outcome.isr(), outcome.reason());
        }
        builder.setClaims(partition, LeaderClaims.of(builder.state(partition), outcome.kafkaIsr(), claims.doubtful()));
    }

    private void elect(int leader, Replicas isr, Reason reason) {
        builder.elect(partition, new LeaderElection.Result(leader, isr, state.recovery(), reason));
    }

    /** The reason to raise the leader epoch of an unchanged state, if the leader may be adding a follower that has failed since. */
    private Optional<Reason> fenceLateAddition() {
        if (replicas.size() == state.isr().size() || !builder.state(partition).equals(state)) {
            return Optional.empty();
        }
        Replicas outside = replicas.without(state.isr());
        // Regent's leaders name broker epochs when they add a follower (KIP-903); Kafka's do not in ZooKeeper mode.
        if (!isRegent(state.leader()) && outside.stream().anyMatch(id -> restarts.hasCrashed(id) && isRegent(id))) {
            return Optional.of(Reason.FOLLOWER_RESTARTED);
        }
        // A leader that writes its ISR itself reports that up to a minute later. If it has added the follower, the
        // write of this state fails, and the next term decides on the true ISR.
        boolean hasLostOne = outside.stream()
                .anyMatch(id -> builder.edit().base().isReplicaOnline(id, partition)
                        && (!isOnline(id) || restarts.hasCrashed(id)));
        return hasLostOne && writesIsrItself(state.leader()) ? Optional.of(Reason.ISR_UNCONFIRMED) : Optional.empty();
    }

    private boolean writesIsrItself(int brokerId) {
        return image.broker(brokerId)
                .filter(BrokerRegistration::hasProtocolBefore27)
                .isPresent();
    }

    private boolean isRegent(int brokerId) {
        return image.broker(brokerId).flatMap(BrokerRegistration::mark).isPresent();
    }
}
