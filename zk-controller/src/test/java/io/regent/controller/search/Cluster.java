package io.regent.controller.search;

import io.regent.controller.core.leadership.ElectionRules;
import io.regent.controller.status.UnreliablePeers;
import io.regent.metadata.LogEnd;
import io.regent.metadata.LogQuestion;
import io.regent.metadata.PartitionState;
import io.regent.metadata.RegistrationTag;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The nodes of a cluster with one partition, their sessions and their logs, and what each {@link Step} does to them.
 * {@link ActiveController} adds the controllers. Mutable: a step is applied to a copy.
 */
final class Cluster {

    /** Reactions to one step that do not end within so many rounds never do. */
    private static final int MAX_ROUNDS = 30;

    private final Setup setup;
    private final List<Node> nodes = new ArrayList<>();
    private final ActiveController controller;

    /** The leader epoch in which each record was written. */
    private List<Integer> recordEpochs;

    private int minIsr;
    private long lastZxid;
    private int stepCount;

    /** The records that were acknowledged with acks=all or read, as bits by number. */
    private int committed;

    /** The records that a client or retention has deleted, as bits by number. */
    private int deleted;

    /** Whether a log was damaged or an election was unclean, so that the history may lose records. */
    private boolean mayLoseRecords;

    private Cluster(Setup setup, Choices choices) {
        this.setup = setup;
        this.minIsr = setup.minIsr();
        this.recordEpochs = List.of(0);
        for (int id = 1; id <= setup.nodes().size(); id++) {
            Node node = new Node(id, setup.rulesOf(id));
            node.log = id <= setup.replicaCount() ? Log.EMPTY.append(0) : Log.EMPTY;
            nodes.add(node);
            register(node);
        }
        this.controller = new ActiveController(this, PartitionState.first(1, setup.replicas(), 0));
        controller.elect(nodes.getLast(), choices);
        settle(choices);
    }

    private Cluster(Cluster other) {
        this.setup = other.setup;
        other.nodes.forEach(node -> nodes.add(node.copy()));
        this.controller = other.controller.copyFor(this);
        this.recordEpochs = other.recordEpochs;
        this.minIsr = other.minIsr;
        this.lastZxid = other.lastZxid;
        this.stepCount = other.stepCount;
        this.committed = other.committed;
        this.deleted = other.deleted;
        this.mayLoseRecords = other.mayLoseRecords;
    }

    /** A cluster whose replicas all have the acknowledged record 0. */
    static Cluster healthy(Setup setup) {
        return Choices.outcomes(choices -> new Cluster(setup, choices)).getFirst();
    }

    /**
     * The states in which a copy of this cluster can be when it has reacted to a step.
     *
     * @throws IllegalStateException if a {@link Property} is violated on the way
     */
    List<Cluster> after(Step step) {
        return Choices.outcomes(choices -> {
            Cluster copy = new Cluster(this);
            copy.apply(step, choices);
            return copy;
        });
    }

    private void apply(Step step, Choices choices) {
        int now = ++stepCount;
        Node node = node(Math.max(1, step.node()));
        switch (step.kind()) {
            case WRITE -> write(node);
            case FETCH -> node.log = node(node.role.leader()).log;
            case START -> start(node, choices);
            case REPORT -> node.isPauseReported = true;
            case RESUME -> resume(node);
            case CUT -> {
                node.isCut = true;
                node.objectsLate = setup.variant() == Setup.Variant.LATE_OBJECTIONS;
            }
            case CUT_FROM_LEADER -> node.cutFrom = node.role.leader();
            case NOTICE_CUT -> removeCutOffFollower(node);
            case FLAP -> node.isFlapping = true;
            case RECONNECT -> {
                node.isCut = false;
                node.cutFrom = 0;
            }
            case KILL -> end(node, Node.Status.KILLED, now);
            case STOP -> stop(node, now);
            case PAUSE -> pause(node, now);
            case LOSE_TAIL -> damage(node, node.log.truncateTo(node.log.end() - 1));
            case EMPTY_DISK -> damage(node, Log.EMPTY);
            case FAIL_DIRECTORY -> failDirectory(node);
            case DELETE_RECORDS -> deleteRecords(leader().orElseThrow());
            case END_SESSION -> endSessionsUpTo(node.silentSince, choices);
            case WAIT -> waitLong(choices);
            case MOVE_CONTROLLER -> controller.elect(node, choices);
            case ELECT_PREFERRED -> controller.electPreferred();
            case CHANGE_MIN_ISR -> minIsr = minIsr == 1 ? 2 : 1;
            case CUT_POWER -> endAll(Node.Status.KILLED, now);
            case STOP_ALL -> endAll(Node.Status.STOPPED, now);
            case STALL_ZOOKEEPER -> nodes.forEach(this::endSession);
        }
        settle(choices);
    }

    // ---- Processes and sessions ----

    private void register(Node node) {
        node.epoch = ++lastZxid;
        node.previousEpoch = node.lastCleanEpoch;
        node.lastCleanEpoch = node.epoch;
        node.isDeregistered = false;
        node.silentSince = 0;
        for (Node other : nodes) {
            other.verdicts &= ~node.bit();
            other.answered &= ~node.bit();
        }
    }

    /** The time limit of a starting broker's wait is that in which all silent sessions end. */
    private void start(Node node, Choices choices) {
        while (firstSilence() > 0 && waitsToRegister(node)) {
            endSessionsUpTo(firstSilence(), choices);
        }
        endSession(node);
        node.status = Node.Status.RUNNING;
        nodes.forEach(other -> other.heard &= ~node.bit());
    }

    private boolean waitsToRegister(Node node) {
        boolean hasCrashed = node.isRegent() && node.lastCleanEpoch == RegistrationTag.UNCLEAN;
        return (hasCrashed && ElectionRules.delaysRegistration(state(), node.id))
                || (node.hasSession() && !mayRegisterEarly(node));
    }

    /**
     * A Regent broker does not wait for its old session if the controller that handles its restart is sure to be
     * Regent's.
     */
    private boolean mayRegisterEarly(Node node) {
        return node.isRegent()
                && (setup.isControllerOnly(node.id)
                        || (!hasKafkaBroker() && controller.hasRecord())
                        || (node.isDeregistered && controller.term().isPresent()));
    }

    private boolean hasKafkaBroker() {
        return nodes.stream().anyMatch(node -> !node.isRegent() && node.hasSession());
    }

    private static void pause(Node node, int now) {
        node.status = Node.Status.PAUSED;
        node.silentSince = now;
    }

    private static void resume(Node node) {
        node.status = Node.Status.RUNNING;
        node.isPauseReported = false;
        node.silentSince = 0;
    }

    private void stop(Node node, int now) {
        controller.shutDown(node);
        end(node, Node.Status.STOPPED, now);
        endSession(node);
    }

    private void end(Node node, Node.Status how, int now) {
        if (node.runs()) {
            node.silentSince = now;
        }
        if (how == Node.Status.KILLED || node.hasFailedDirectory) {
            node.lastCleanEpoch = RegistrationTag.UNCLEAN;
        }
        if (node.isCut) {
            // No connection to it closes.
            nodes.forEach(other -> other.heard &= ~node.bit());
        }
        node.status = how;
        node.isFlapping = false;
        node.role = PartitionState.NONE;
        node.heard = 0;
        node.knowsKafkaBroker = false;
        node.verdicts = 0;
        node.answered = 0;
        node.hasFailedDirectory = false;
        node.isReported = false;
    }

    /** ZooKeeper gives all sessions their whole timeout again when it starts, so they end together. */
    private void endAll(Node.Status how, int now) {
        for (Node node : nodes) {
            if (!node.isDown()) {
                end(node, how, now);
            }
            node.silentSince = node.hasSession() ? now : 0;
        }
    }

    private void endSession(Node node) {
        node.epoch = Node.NO_SESSION;
        node.isDeregistered = false;
        node.silentSince = 0;
        node.isPauseReported = false;
        controller.sessionEnded(node);
    }

    /** The earliest {@link Node#silentSince}; 0 if no session is about to end. */
    private int firstSilence() {
        int first = 0;
        for (Node node : nodes) {
            if (node.silentSince > 0 && (first == 0 || node.silentSince < first)) {
                first = node.silentSince;
            }
        }
        return first;
    }

    /** Ends the sessions that have been silent since this step or longer, in the order in which they fell silent. */
    private void endSessionsUpTo(int step, Choices choices) {
        for (int first = firstSilence(); first > 0 && first <= step; first = firstSilence()) {
            for (Node node : nodes) {
                if (node.silentSince == first) {
                    endSession(node);
                }
            }
            settle(choices);
        }
    }

    /** Sessions end, the leader drops the followers that lag, and the controller's timers fire. */
    private void waitLong(Choices choices) {
        endSessionsUpTo(Integer.MAX_VALUE, choices);
        nodes.forEach(node -> node.isFlapping = false);
        dropLaggingFollowers(choices);
        for (int round = 0; controller.fireTimers(); round++) {
            requireEnd(round);
            settle(choices);
        }
    }

    /** Lets the controller and the brokers react until nothing changes. */
    private void settle(Choices choices) {
        boolean changed = true;
        for (int round = 0; changed; round++) {
            requireEnd(round);
            nodes.forEach(this::keepRegistered);
            nodes.forEach(this::watchPeers);
            changed = controller.react(choices);
            nodes.forEach(this::commit);
            // Followers truncate what the leader lacks, so it is lost from the moment at which that broker leads.
            leader().ifPresent(leader -> Property.KEEPS_COMMITTED_RECORDS.require(
                    mayLoseRecords || (committed & ~deleted & ~leader.log.records()) == 0, this));
            changed |= expandIsr();
        }
    }

    private static void requireEnd(int round) {
        if (round > MAX_ROUNDS) {
            throw new IllegalStateException("the cluster does not come to rest");
        }
    }

    private void keepRegistered(Node node) {
        boolean wasReported = node.isReported;
        node.isReported = node.isRegent() && !node.isDown() && isSilent(node) && controller.wasLastRegents();
        if (node.runs() && (!node.isRegistered() || (wasReported && !node.isReported && controller.wasLastRegents()))) {
            register(node);
        }
    }

    /** Updates the verdicts of a Regent node. Each new one begins a roll call, which all nodes in reach answer. */
    private void watchPeers(Node node) {
        if (!node.runs() || !node.isRegent()) {
            return;
        }
        int reached = 0;
        int verdicts = 0;
        int sessions = 0;
        for (Node other : nodes) {
            if (other.hasSession()) {
                sessions |= other.bit();
                reached |= node.reaches(other) ? other.bit() : 0;
                verdicts |= other != node && (other.isDeregistered || isSilent(other) || node.hasSeenDie(other))
                        ? other.bit()
                        : 0;
            }
        }
        int earlierAnswers = (verdicts & ~node.verdicts) == 0 ? node.answered & sessions : 0;
        node.answered = verdicts == 0 ? 0 : (earlierAnswers | reached) & setup.replicaBits();
        node.verdicts = verdicts;
        node.heard = (node.heard & sessions) | reached;
        node.knowsKafkaBroker = node.knowsKafkaBroker || hasKafkaBroker();
    }

    /**
     * Whether the witnesses have a verdict of silence on which the controller acts. Kafka's brokers get none behind a
     * cut.
     */
    private boolean isSilent(Node node) {
        return setup.hasWitnesses() && (node.isCut ? node.isRegent() : node.isPauseReported);
    }

    /** Whether the witnesses have a verdict on a Kafka broker behind a cut, which keeps its leaders. */
    boolean isUnreachable(Node node) {
        return setup.hasWitnesses() && node.isCut && !node.isRegent() && node.hasSession();
    }

    // ---- Records ----

    /** The leader that ZooKeeper names, if it runs and knows that it leads. */
    Optional<Node> leader() {
        return hasLeader() ? Optional.of(node(state().leader())) : Optional.empty();
    }

    private boolean hasLeader() {
        PartitionState state = state();
        return state.hasLeader()
                && node(state.leader()).runs()
                && node(state.leader()).role.leaderEpoch() == state.leaderEpoch();
    }

    private void write(Node leader) {
        leader.log = leader.log.append(recordEpochs.size());
        recordEpochs = new ArrayList<>(recordEpochs);
        recordEpochs.add(leader.role.leaderEpoch());
    }

    /** Whether the node fetches from the broker that it knows as the leader. */
    boolean follows(Node node) {
        return node.role.hasLeader() && follows(node, node(node.role.leader()));
    }

    private static boolean follows(Node node, Node leader) {
        return node != leader
                && node.role.leaderEpoch() == leader.role.leaderEpoch()
                && node.reaches(leader)
                && node.cutFrom != leader.id;
    }

    boolean hasCaughtUp(Node node) {
        return follows(node)
                && node.log.records() == node(node.role.leader()).log.records();
    }

    private void damage(Node node, Log remaining) {
        node.log = remaining;
        node.lastCleanEpoch = RegistrationTag.UNCLEAN;
        mayLoseRecords = true;
    }

    private static void failDirectory(Node node) {
        node.hasFailedDirectory = true;
        node.role = PartitionState.NONE;
    }

    private void deleteRecords(Node leader) {
        deleted |= belowHighWatermark(leader);
        int offset = Integer.bitCount(belowHighWatermark(leader));
        for (Node node : nodes) {
            if (node == leader || (follows(node, leader) && node.log.isPrefixOf(leader.log))) {
                node.log = node.log.deleteBefore(offset);
            }
        }
    }

    /** Consumers read up to the high watermark, and producers retry until a record below it is acknowledged. */
    private void commit(Node node) {
        committed |= node.leads() ? belowHighWatermark(node) : 0;
    }

    /** The records that a broker can commit with the ISR that it knows, which may be stale. */
    private int belowHighWatermark(Node leader) {
        Replicas isr = leader.role.isr();
        int records = isr.size() < minIsr && leader.rules.holdsHighWatermarkBelowMinIsr() ? 0 : leader.log.records();
        for (Node node : nodes) {
            if (node != leader && isr.contains(node.id)) {
                records &= follows(node, leader) && node.log.isPrefixOf(leader.log) ? node.log.records() : 0;
            }
        }
        return records;
    }

    private boolean expandIsr() {
        for (Node node : nodes) {
            if (!state().isr().contains(node.id)
                    && node.role.leaderEpoch() == state().leaderEpoch()
                    && hasCaughtUp(node)
                    && !keepsOut(leader().orElseThrow(), node)
                    && controller.alterIsr(leader().orElseThrow(), state().isr().union(Replicas.of(node.id)))) {
                return true;
            }
        }
        return false;
    }

    private boolean keepsOut(Node leader, Node follower) {
        if (!follower.isFlapping || !leader.isRegent()) {
            return false;
        }
        Replicas alive = state().isr().filter(id -> node(id).hasSession() && !node(id).isIn(leader.verdicts));
        boolean keepsOut = new UnreliablePeers(Set.of(), Set.of(follower.id), Set.of(), Set.of())
                .keepsOut(follower.id, state().isr().toList(), minIsr, alive::contains);
        Property.LEAVES_ENOUGH_MEMBERS.require(!keepsOut || alive.size() >= Math.max(2, minIsr), this);
        return keepsOut;
    }

    private void removeCutOffFollower(Node follower) {
        Node leader = leader().orElseThrow();
        Replicas fetching = state().isr().filter(id -> id == leader.id || follows(node(id), leader));
        Set<Integer> leaving = new UnreliablePeers(Set.of(follower.id), Set.of(), Set.of(), Set.of())
                .removable(
                        state().isr().toList(),
                        minIsr,
                        fetching::contains,
                        id -> node(id).log.end() < leader.log.end());
        if (!leaving.isEmpty() && controller.alterIsr(leader, state().isr().filter(id -> !leaving.contains(id)))) {
            Property.LEAVES_ENOUGH_MEMBERS.require(fetching.size() >= Math.max(2, minIsr), this);
        }
    }

    /** A leader keeps a follower that has its whole log, also one that does not fetch. */
    private void dropLaggingFollowers(Choices choices) {
        leader().ifPresent(leader -> {
            Replicas isr = state().isr().filter(id -> node(id).log.records() == leader.log.records());
            if (!isr.equals(state().isr()) && controller.alterIsr(leader, isr)) {
                settle(choices);
            }
        });
    }

    /** The response of a broker to the controller's query. */
    LogEnd logEnd(Node node, LogQuestion question) {
        Log log = node.log.truncateTo(question.limit());
        int epoch = log.isEmpty() ? LogEnd.NO_EPOCH : recordEpochs.get(log.lastRecord());
        return question.hasLimit()
                ? new LogEnd(epoch, log.end(), log.isEmpty() ? OptionalLong.empty() : OptionalLong.of(log.lastRecord()))
                : new LogEnd(epoch, log.end()).startingAt(log.start());
    }

    // ---- What others see ----

    Setup setup() {
        return setup;
    }

    List<Node> nodes() {
        return nodes;
    }

    List<Node> replicaNodes() {
        return nodes.subList(0, setup.replicaCount());
    }

    Node node(int id) {
        return nodes.get(id - 1);
    }

    ActiveController controller() {
        return controller;
    }

    PartitionState state() {
        return controller.state();
    }

    int minIsr() {
        return minIsr;
    }

    int recordCount() {
        return recordEpochs.size();
    }

    void electedUncleanly() {
        mayLoseRecords = true;
    }

    /**
     * Epochs and times count only by their order, so that histories of different lengths can reach the same state.
     *
     * @param mayWrite whether another record may follow. Otherwise the epochs of records matter only to each other
     */
    long fingerprint(boolean mayWrite) {
        Fingerprint print = new Fingerprint()
                .add(minIsr)
                .add(mayLoseRecords ? -1 : committed)
                .add(recordCount());
        print.add(mayLoseRecords ? 0 : deleted);
        BitSet epochs = new BitSet();
        epochs.set(state().leaderEpoch());
        if (mayWrite) {
            recordEpochs.forEach(epochs::set);
        }
        for (Node node : nodes) {
            if (node.role.hasLeader()) {
                epochs.set(node.role.leaderEpoch());
            }
        }
        print.add(epochs.cardinality());
        for (int epoch : recordEpochs) {
            recordEpochs.forEach(other -> print.add(epoch < other));
            print.add(mayWrite ? epochs.get(0, epoch).cardinality() : 0);
        }
        for (Node node : nodes) {
            node.addTo(print, node.id <= setup.replicaCount());
            print.add(
                    node.role.hasLeader()
                            ? epochs.get(0, node.role.leaderEpoch()).cardinality()
                            : -1);
            int earlier = 0;
            for (Node other : nodes) {
                earlier += other.silentSince < node.silentSince ? 1 : 0;
            }
            print.add(earlier);
        }
        controller.addTo(print);
        return print.value();
    }

    @Override
    public String toString() {
        List<Log> logs = replicaNodes().stream().map(node -> node.log).toList();
        return "leader " + state().leader() + ", ISR " + state().isr() + ", logs " + logs + ", " + controller;
    }
}
