package io.regent.controller.search;

import io.regent.controller.search.Cluster.Service;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What must hold after every step of a {@link Trial}. {@code docs/reference/guarantees.md} promises the same to users. */
enum Property {
    KEEPS_COMMITTED_RECORDS(
            "a record that was acknowledged with acks=all or read is lost, without damage or an unclean election") {
        @Override
        boolean isViolated(Trial now) {
            Cluster regent = now.regent();
            return !now.hasDamage()
                    && !regent.mayHaveLost()
                    && (regent.lost() & (regent.acknowledged() | regent.read())) != 0;
        }
    },

    KEEPS_ACKS_1_THROUGH_CLEAN_STOPS("an acks=1 record that Kafka keeps is lost, although all stops were clean") {
        @Override
        boolean isViolated(Trial now) {
            return now.kafka().keepsAnyOf(now.regent().lost() & now.acksOne().orElse(0));
        }
    },

    LOSES_ONLY_WHERE_KAFKA_CAN("a record that was acknowledged with acks=all is lost, where Kafka can lose none") {
        @Override
        boolean isViolated(Trial now) {
            return (now.regent().lost() & now.regent().acknowledged()) != 0
                    && !now.kafka().canLose()
                    && !(now.regent().controller().isKafkas() && now.shadow().canLose())
                    && !isDamagedUnseen(now.regent());
        }
    },

    SERVES_WHERE_KAFKA_DOES("Kafka serves the partition, and Regent does not after its wait") {
        @Override
        boolean isViolated(Trial now) {
            if (now.regent().setup().variant() == Setup.Variant.KAFKA_PAIR) {
                return false;
            }
            List<Cluster> kafka = new ArrayList<>(now.kafka().recovered());
            kafka.addAll(now.shadow().recovered());
            Service present = now.regent().service();
            // Nobody can tell the order of failures behind a cut, and Regent then waits rather than guesses.
            if (now.hasHiddenFailure() || kafka.stream().anyMatch(each -> present.compareTo(each.service()) >= 0)) {
                return false;
            }
            return now.state().recovered().stream()
                    .map(SharedCluster::cluster)
                    .anyMatch(regent -> kafka.stream()
                            .allMatch(each ->
                                    regent.service().compareTo(each.service()) < 0 && !mayWait(now, regent, each)));
        }
    },

    LEAVES_HEALTHY_LEADERS("a change of the controller takes the leader from a partition that serves") {
        @Override
        boolean isViolated(Trial now) {
            return now.regent().hasDeposedHealthyLeader();
        }
    };

    private final String violation;

    Property(String violation) {
        this.violation = violation;
    }

    abstract boolean isViolated(Trial now);

    String violation() {
        return violation;
    }

    /**
     * Without the right to compare logs, the last ISR wins as in Kafka, where it may be on another broker. That never excuses passing
     * over a running replica that has a claim. A minimum of 2 is unknown without rights, so no suspicion leaves a claim then.
     */
    private static boolean isDamagedUnseen(Cluster regent) {
        if (regent.setup().variant() != Setup.Variant.NO_RIGHTS || !regent.mayHaveLost()) {
            return false;
        }
        Replicas claimants = regent.controller()
                .term()
                .map(term -> term.image().claims(RegentTerm.PARTITION).kafkaIsr(regent.state()))
                .orElse(Replicas.NONE)
                .without(regent.state().isr());
        return regent.minIsr() > 1
                || claimants.stream().noneMatch(id -> regent.node(id).runs());
    }

    /**
     * The exceptions that the guarantees list. The main one is that Regent's leader could accept records without the replica that leads in Kafka, while Kafka's waited for that
     * replica. Regent's controller then has to name the broker that it waits for, and an unclean election has to end the wait.
     */
    private static boolean mayWait(Trial now, Cluster regent, Cluster kafka) {
        Node kafkasLeader = regent.node(kafka.state().leader());
        if (regent.state().hasLeader()
                && isStrandedBehindCut(regent, regent.node(regent.state().leader()))) {
            return true;
        }
        if (kafkasLeader.isCut) {
            return hasMissedDecision(kafkasLeader, regent.state());
        }
        boolean isPassedOver = (now.passedOver() & (1 << kafkasLeader.id)) != 0;
        Optional<RegentTerm> term = regent.controller().term();
        return (isPassedOver
                        || term.filter(RegentTerm::refusesWithoutRights).isPresent()
                        || awaitsStoppedLeader(regent)
                        || awaitsBrokerBehindCut(regent)
                        || awaitsRelapsedBroker(now, regent))
                && (term.isEmpty()
                        || regent.service() != Service.NONE
                        || (namesAwaitedBroker(regent, term.get())
                                && regent.outcomes(Property::electUnclean).stream()
                                        .allMatch(each -> each.service() != Service.NONE)));
    }

    /**
     * Whether the leader is behind a cut, and a further failure keeps it there: no controller of Regent's is left, its successor has
     * crashed, or it has restarted and was preferred to an unclean election. That never excuses a closed fence under Kafka's controller.
     */
    private static boolean isStrandedBehindCut(Cluster regent, Node leader) {
        return leader.isCut
                && !(regent.controller().isKafkas() && regent.isFenced(leader))
                && (regent.controller().term().isEmpty()
                        || hasDoubtfulReplica(regent)
                        || (regent.setup().unclean() && !leader.role.exists()));
    }

    /**
     * A broker behind a cut cannot learn of a decision that Regent has made earlier than Kafka, or after its wait. That never excuses
     * taking the partition from such a leader when there is no successor.
     */
    private static boolean hasMissedDecision(Node node, PartitionState state) {
        boolean isDeposedForNobody =
                !state.hasLeader() && state.lastLeader() == node.id && node.role.leader() == node.id;
        return node.role.leaderEpoch() != state.leaderEpoch() && !isDeposedForNobody;
    }

    /**
     * Regent's controller lets a leader accept records until it has stopped, where Kafka's hands the partition to a failed replica. If
     * Kafka's controller follows, it may wait for that leader.
     */
    private static boolean awaitsStoppedLeader(Cluster regent) {
        Node awaited = regent.node(regent.state().isr().get(0));
        return regent.controller().isKafkas() && awaited.isRegent() && awaited.status == Node.Status.STOPPED;
    }

    /** Kafka's controller, if one is running, elects such a member of its ISR, and then serves no better. */
    private static boolean awaitsBrokerBehindCut(Cluster regent) {
        return regent.controller()
                .term()
                .filter(term -> term.image().claims(RegentTerm.PARTITION).kafkaIsr(regent.state()).stream()
                        .anyMatch(id -> regent.node(id).isCut))
                .isPresent();
    }

    private static boolean hasDoubtfulReplica(Cluster regent) {
        return regent.controller()
                .term()
                .filter(term ->
                        !term.image().claims(RegentTerm.PARTITION).doubtful().isEmpty())
                .isPresent();
    }

    /**
     * Whether the controller waits for a replica that came back, and then was the last to fail. Kafka elects that replica too, and waits
     * for it, unless the old sessions end in another order or its leader has removed the replica for its lag. The controller can see
     * neither, and the other logs may have lost their tails.
     */
    private static boolean awaitsRelapsedBroker(Trial now, Cluster regent) {
        return regent.controller()
                .term()
                .map(term -> term.image()
                        .claims(RegentTerm.PARTITION)
                        .kafkaIsr(regent.state())
                        .get(0))
                .filter(id ->
                        (now.returned() & (1 << id)) != 0 && !regent.node(id).runs())
                .isPresent();
    }

    /** A suspected leader is named by the verdict on it. */
    private static boolean namesAwaitedBroker(Cluster regent, RegentTerm term) {
        return regent.state().hasLeader() || term.warning().contains(" has no leader until ");
    }

    private static void electUnclean(Cluster cluster, Choices choices) {
        cluster.controller().electUnclean();
        cluster.settle(choices);
        cluster.recover(choices);
    }
}
