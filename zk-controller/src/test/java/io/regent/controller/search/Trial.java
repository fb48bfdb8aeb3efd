package io.regent.controller.search;

import io.regent.controller.search.Step.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * A state of the search: Regent's cluster after a history of steps, and the yardstick after the same steps. Immutable.
 *
 * @param shadow Kafka after the same steps, but with its controller wherever Regent's is. Which node has that role is chance, and decides
 *     in which order Kafka handles failures. A loss is compared with it only under Kafka's controller
 * @param passedOver the replicas outside the ISR without which Regent's leader could accept records, as bits by id
 * @param returned the replicas that have come back while another was away, with a shorter log, or to a refused election, as bits by id
 * @param acksOne while all stops have been clean, the records that both clusters have appended under the same leader and ISR; else empty
 * @param hasDamage whether a log was damaged
 * @param hasHiddenFailure whether a node has failed behind a cut, where no other node could see when
 */
record Trial(
        SharedCluster state,
        Yardstick kafka,
        Yardstick shadow,
        int passedOver,
        int returned,
        OptionalInt acksOne,
        boolean hasDamage,
        boolean hasHiddenFailure,
        History history) {

    /** A list of steps that shares its beginning with others. */
    record History(Optional<History> before, Step step, int length, int faults) {

        static final History EMPTY = new History(Optional.empty(), new Step(Kind.WAIT, 0), 0, 0);

        History then(Step next) {
            return new History(
                    Optional.of(this), next, length + 1, faults + (next.kind().isFault() ? 1 : 0));
        }

        List<Step> steps() {
            List<Step> steps = new ArrayList<>();
            for (History each = this; each.before.isPresent(); each = each.before.get()) {
                steps.addFirst(each.step);
            }
            return steps;
        }
    }

    static Trial first(Setup setup) {
        return afresh(SharedCluster.first(setup), History.EMPTY);
    }

    /** Compares a healthy cluster with one of Kafka that has the same leader. */
    private static Trial afresh(SharedCluster healthy, History history) {
        OptionalInt acksOne = OptionalInt.of(healthy.cluster().replicated());
        Yardstick kafka = Yardstick.like(healthy);
        return new Trial(healthy, kafka, kafka, 0, 0, acksOne, false, false, history);
    }

    Cluster regent() {
        return state.cluster();
    }

    /** Whether the step can happen now, and makes a difference. */
    boolean allows(Step step, int maxRecords) {
        Node node = regent().node(Math.max(1, step.node()));
        boolean isReplica = node.id <= regent().setup().replicaCount();
        return switch (step.kind()) {
            case WRITE -> regent().recordCount() < maxRecords && regent().service() != Cluster.Service.NONE;
            case FETCH -> regent().follows(node) && !regent().hasCaughtUp(node);
            case START -> node.isDown();
            case RESUME -> node.status == Node.Status.PAUSED;
            case RECONNECT -> node.isCut && node.runs();
            case KILL -> !node.isDown();
            case STOP, PAUSE -> node.runs();
            case CUT ->
                isReplica
                        && (node.runs() || !node.hasSession())
                        && regent().setup().variant() != Setup.Variant.NO_WITNESSES
                        && !node.isCut
                        && everywhere(each -> each.controller().owner() != node.id);
            case LOSE_TAIL -> node.status == Node.Status.KILLED && node.log != 0;
            case EMPTY_DISK -> node.isDown() && node.log != 0;
            case END_SESSION -> node.silentSince > 0;
            case WAIT -> true;
            case MOVE_CONTROLLER ->
                node.runs() && !node.isCut && regent().setup().mayBeController(node.id);
            case ELECT_PREFERRED ->
                regent().state().leader() != 1 && regent().state().isr().contains(1);
            case CHANGE_MIN_ISR -> regent().setup().variant() != Setup.Variant.NO_RIGHTS;
            case CUT_POWER -> !regent().nodes().stream().allMatch(Node::isDown);
            case STOP_ALL, STALL_ZOOKEEPER ->
                regent().nodes().stream().anyMatch(Node::runs)
                        && regent().nodes().stream().allMatch(each -> each.runs() || each.isDown());
        };
    }

    private boolean everywhere(Predicate<Cluster> condition) {
        return condition.test(regent()) && kafka.clusters().stream().allMatch(condition);
    }

    /** The trials that the step can lead to. */
    List<Trial> after(Step step) {
        History longer = history.then(step);
        List<Trial> next = new ArrayList<>(1);
        for (SharedCluster outcome : state.after(step)) {
            Cluster cluster = outcome.cluster();
            next.add(new Trial(
                    outcome,
                    yardstickAfter(step, outcome),
                    shadowAfter(step, cluster),
                    passedOverIn(cluster),
                    returnedAfter(step, cluster),
                    acksOneAfter(step),
                    hasDamage || step.kind() == Kind.LOSE_TAIL || step.kind() == Kind.EMPTY_DISK,
                    hasHiddenFailure || cluster.nodes().stream().anyMatch(node -> node.isCut && node.silentSince > 0),
                    longer));
        }
        return next;
    }

    /**
     * This trial as the search continues it, after its properties were checked. Records whose loss Kafka shares are not checked again.
     * When Regent's cluster is healthy, the comparison starts afresh from Kafka with the same leader.
     */
    Trial checked() {
        return regent().isHealthy()
                ? afresh(state.checked(), history)
                : new Trial(
                        state.checked(),
                        kafka,
                        shadow,
                        passedOver,
                        returned,
                        acksOne,
                        hasDamage,
                        hasHiddenFailure,
                        history);
    }

    private int returnedAfter(Step step, Cluster regentAfter) {
        if (regent().controller()
                .term()
                .filter(RegentTerm::refusesWithoutRights)
                .isPresent()) {
            return returned | (1 << step.node());
        }
        boolean comesBack = step.kind() == Kind.START || step.kind() == Kind.RESUME || step.kind() == Kind.RECONNECT;
        boolean isAlone = regent().replicaNodes().stream()
                .anyMatch(other -> other.id != step.node() && (!other.runs() || other.isCut));
        boolean isBehind = !regentAfter.state().isr().contains(step.node());
        return comesBack
                        && (isAlone || isBehind)
                        && step.node() <= regent().setup().replicaCount()
                ? returned | (1 << step.node())
                : returned;
    }

    private OptionalInt acksOneAfter(Step step) {
        if (acksOne.isEmpty()) {
            return acksOne;
        }
        return switch (step.kind()) {
            case KILL, PAUSE, CUT, LOSE_TAIL, EMPTY_DISK, CUT_POWER -> OptionalInt.empty();
            case WRITE ->
                everywhere(this::hasSameLeaderAndIsr)
                        ? OptionalInt.of(acksOne.getAsInt() | (1 << regent().recordCount()))
                        : acksOne;
            // Whichever member of the ISR starts first leads in Kafka, and brokers that start together race.
            case STOP_ALL -> OptionalInt.of(acksOne.getAsInt() & regent().replicated());
            default -> acksOne;
        };
    }

    private boolean hasSameLeaderAndIsr(Cluster other) {
        return other.state().leader() == regent().state().leader()
                && other.state().isr().hasSameIds(regent().state().isr());
    }

    /**
     * Regent removes a failed replica from the ISR before Kafka does, which is the point of a fast failover. Twice that leaves Kafka's
     * run with nothing to compare: when Regent acknowledges a record for which Kafka is still waiting, and when Kafka's controller takes
     * that ISR over without Regent's claims. The yardstick then also includes a run of Kafka whose ISR has shrunk as early.
     */
    private Yardstick yardstickAfter(Step step, SharedCluster outcome) {
        Cluster regentAfter = outcome.cluster();
        // What a cut does depends on the roles that the brokers have at that moment, so it also meets Kafka with
        // Regent's.
        boolean meetsOtherRoles = step.kind() == Kind.CUT && !everywhere(this::hasSameLeaderAndIsr);
        // A lost tail takes another record if the last write has gone to another leader.
        boolean meetsOtherLog = step.kind() == Kind.LOSE_TAIL
                && kafka.clusters().stream()
                        .noneMatch(each -> each.node(step.node()).log == regent().node(step.node()).log);
        Yardstick before = meetsOtherRoles || meetsOtherLog ? kafka.with(state) : kafka;
        // Kafka's broker starts only when the old sessions have ended. That time has not passed while Regent waits for
        // a controller.
        Yardstick next = regentAfter.controller().isRunning() ? before.after(step) : before.afterWithoutJoining(step);
        int newlyAcknowledged = regentAfter.acknowledged() & ~regent().acknowledged();
        boolean isAhead = newlyAcknowledged != 0
                && next.clusters().stream()
                        .anyMatch(each -> (newlyAcknowledged & ~each.acknowledged()) != 0
                                || each.state().leader() != regentAfter.state().leader());
        boolean servesFirst = regentAfter
                .leader()
                .filter(leader -> next.clusters().stream()
                        .noneMatch(each -> each.state().isr().contains(leader.id)))
                .filter(leader -> !regentAfter.mayHaveLost()
                        && next.clusters().stream()
                                .noneMatch(each -> each.leader().isPresent()))
                .isPresent();
        boolean seesSessionEndFirst = step.kind() == Kind.END_SESSION
                && regent().controller().isRunning()
                && kafka.clusters().stream().noneMatch(each -> each.controller().isRunning());
        boolean handsOver = regentAfter.controller().isKafkas()
                && !regent().controller().isKafkas()
                && kafka.clusters().stream().noneMatch(this::hasSameLeaderAndIsr);
        // Later faults hit other roles if Regent's leader is another one, although the partition has recovered.
        boolean hasOtherLeader = regentAfter.isInSync()
                && next.clusters().stream()
                        .noneMatch(each ->
                                each.state().leader() == regentAfter.state().leader());
        boolean hasDiverged = isAhead || servesFirst || seesSessionEndFirst || handsOver || hasOtherLeader;
        // A run of Kafka that continues from Regent's state would share its loss, and so excuse it.
        boolean losesAlone =
                next.keepsAnyOf(regentAfter.lost() & acksOneAfter(step).orElse(0));
        return hasDiverged && !losesAlone ? next.with(outcome) : next;
    }

    /** The shadow's controller moves to the node of Regent's, and a registration that Regent's removes ends there too. */
    private Yardstick shadowAfter(Step step, Cluster regentAfter) {
        Yardstick next = shadow.after(step);
        for (Node node : regentAfter.replicaNodes()) {
            if (node.isDeregistered
                    && !regent().node(node.id).isDeregistered
                    && !regentAfter.nodes().stream().allMatch(Node::isRegent)) {
                next = next.orAfter(new Step(Kind.END_SESSION, node.id));
            }
        }
        return regentAfter.controller().isRunning()
                ? next.withControllerOn(regentAfter.controller().owner())
                : next;
    }

    private int passedOverIn(Cluster cluster) {
        int passed = passedOver;
        boolean hasMinIsr = cluster.state().isr().size() >= cluster.minIsr();
        for (Node node : cluster.replicaNodes()) {
            if (cluster.state().isr().contains(node.id)) {
                passed &= ~(1 << node.id);
            } else if (cluster.leader()
                    .filter(leader -> hasMinIsr || node.isCut || leader.log != node.log)
                    .isPresent()) {
                passed |= 1 << node.id;
            }
        }
        return passed;
    }

    long fingerprint() {
        return new Fingerprint()
                .add(state.fingerprint())
                .add(kafka.fingerprint())
                .add(shadow.fingerprint())
                .add(passedOver)
                .add(returned)
                .add(acksOne.orElse(-1))
                .add(hasDamage)
                .add(hasHiddenFailure)
                .value();
    }
}
