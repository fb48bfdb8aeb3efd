package io.regent.controller.search;

import io.regent.controller.search.Cluster.Service;
import io.regent.metadata.PartitionState;
import java.util.List;
import java.util.Optional;

/** What must hold after every step of a {@link Trial}. {@code docs/reference/guarantees.md} promises the same to users. */
enum Property {
    KEEPS_COMMITTED_RECORDS(
            "a record that was acknowledged with acks=all or read is lost, without damage or an unclean election") {
        @Override
        boolean isViolated(Trial before, Trial now) {
            Cluster regent = now.regent();
            return !now.hasDamage()
                    && !regent.mayHaveLost()
                    && (lost(regent) & (regent.acknowledged() | regent.read())) != 0;
        }
    },

    KEEPS_ACKS_1_THROUGH_CLEAN_STOPS("an acks=1 record that Kafka keeps is lost, although all stops were clean") {
        @Override
        boolean isViolated(Trial before, Trial now) {
            int lost = lost(now.regent()) & now.acksOne().orElse(0);
            return lost != 0 && now.kafka().recovered().stream().allMatch(kafka -> (lost & kafka.replicated()) != 0);
        }
    },

    LOSES_ONLY_WHERE_KAFKA_CAN("a record that was acknowledged with acks=all is lost, where Kafka can lose none") {
        @Override
        boolean isViolated(Trial before, Trial now) {
            return (lost(now.regent()) & now.regent().acknowledged()) != 0
                    && !now.kafka().canLose()
                    && !isDamagedUnseen(now.regent());
        }
    },

    SERVES_WHERE_KAFKA_DOES("Kafka serves the partition, and Regent does not after its wait") {
        @Override
        boolean isViolated(Trial before, Trial now) {
            List<Cluster> kafka = now.kafka().recovered();
            Service present = now.regent().service();
            // Nobody can tell the order of failures behind a cut, and Regent then waits rather than guesses.
            if (now.hasHiddenFailure() || kafka.stream().anyMatch(each -> present.compareTo(each.service()) >= 0)) {
                return false;
            }
            return now.regent().outcomes(Cluster::recover).stream()
                    .anyMatch(regent -> kafka.stream()
                            .allMatch(each ->
                                    regent.service().compareTo(each.service()) < 0 && !mayWait(now, regent, each)));
        }
    },

    LEAVES_HEALTHY_LEADERS("a change of the controller takes the leader from a partition that serves") {
        @Override
        boolean isViolated(Trial before, Trial now) {
            Cluster healthy = before.regent();
            return now.history().step().kind() == Step.Kind.MOVE_CONTROLLER
                    && healthy.leader().filter(leader -> !leader.isCut).isPresent()
                    && healthy.controller().isRunning()
                    && now.regent().controller().leaderChanges()
                            != healthy.controller().leaderChanges();
        }
    };

    private final String violation;

    Property(String violation) {
        this.violation = violation;
    }

    /** @param before the trial before the last step of {@code now} */
    abstract boolean isViolated(Trial before, Trial now);

    String violation() {
        return violation;
    }

    /** The records that the leader lacks. Followers truncate them, so they are lost from the moment at which it leads. */
    static int lost(Cluster cluster) {
        return cluster.leader().map(leader -> ~leader.log).orElse(0);
    }

    /** Without rights to compare logs, the last leader wins among the members of the ISR. Kafka does the same if they start together. */
    private static boolean isDamagedUnseen(Cluster regent) {
        return regent.setup().variant() == Setup.Variant.NO_RIGHTS && regent.mayHaveLost();
    }

    /**
     * The one exception: Regent's leader could accept records without the replica that leads in Kafka, while Kafka's waited for that
     * replica. Regent's controller then has to name the broker that it waits for, and an unclean election has to end the wait.
     */
    private static boolean mayWait(Trial now, Cluster regent, Cluster kafka) {
        Node kafkasLeader = regent.node(kafka.state().leader());
        if (regent.state().hasLeader()
                && regent.node(regent.state().leader()).isCut
                && isDoubtful(regent, kafkasLeader)) {
            // Kafka's controller elects the same broker if it notices the crash.
            return true;
        }
        if (kafkasLeader.isCut) {
            return hasMissedDecision(kafkasLeader, regent.state());
        }
        boolean isPassedOver = (now.passedOver() & (1 << kafkasLeader.id)) != 0;
        Optional<RegentTerm> term = regent.controller().term();
        return (isPassedOver || awaitsBrokerBehindCut(regent) || awaitsRelapsedBroker(now, regent))
                && (term.isEmpty()
                        || regent.service() != Service.NONE
                        || (namesAwaitedBroker(regent, term.get())
                                && regent.outcomes(Property::electUnclean).stream()
                                        .allMatch(each -> each.service() != Service.NONE)));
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

    /** Kafka's controller, if one is running, elects such a member of its ISR, and then serves no better. */
    private static boolean awaitsBrokerBehindCut(Cluster regent) {
        return regent.controller()
                .term()
                .filter(term -> term.image().claims(RegentTerm.PARTITION).kafkaIsr(regent.state()).stream()
                        .anyMatch(id -> regent.node(id).isCut))
                .isPresent();
    }

    private static boolean isDoubtful(Cluster regent, Node node) {
        return regent.controller()
                .term()
                .filter(term ->
                        term.image().claims(RegentTerm.PARTITION).doubtful().contains(node.id))
                .isPresent();
    }

    /**
     * Whether the controller waits for a replica that came back while the others were away, and then failed again. Kafka elects that replica
     * too, and waits for it, unless the old sessions end in another order.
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
