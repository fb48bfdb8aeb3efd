package io.regent.controller.search;

import io.regent.metadata.LogEnd;
import io.regent.metadata.LogQuestion;
import io.regent.metadata.PartitionState;
import io.regent.metadata.RegistrationMark;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The nodes of a cluster with one partition, their sessions and their logs, and what each {@link Step} does to them. {@link
 * ActiveController} adds the controllers. Mutable: a step is applied to a copy.
 */
final class Cluster {

    /** Reactions to one step that do not end within so many rounds never do. */
    private static final int MAX_ROUNDS = 30;

    private static final Set<Step.Kind> INTERRUPTIONS =
            EnumSet.of(Step.Kind.KILL, Step.Kind.STOP, Step.Kind.PAUSE, Step.Kind.CUT_POWER, Step.Kind.STOP_ALL);

    /** What clients can do with the partition, in ascending order. */
    enum Service {
        NONE,
        READS_AND_ACKS_1,
        ACKS_ALL
    }

    private final Setup setup;
    private final List<Node> nodes = new ArrayList<>();
    private final ActiveController controller;

    /** The leader epoch in which each record was written. */
    private List<Integer> recordEpochs;

    private int minIsr;
    private long lastZxid;
    private int stepCount;

    /** Whether followers that have caught up join the ISR during the present step. It holds in each new copy. */
    private boolean expandsIsr = true;

    /** The records that were acknowledged with acks=all, at once or as a retried duplicate, and that some disk still has. */
    private int acknowledged;

    /** The records that a consumer has read. */
    private int read;

    /** Whether a replica has led that may lack acknowledged records, because it was damaged or was elected uncleanly. */
    private boolean mayHaveLost;

    /** Whether the last step was a change of the controller that took the leader from a partition that served. */
    private boolean hasDeposedHealthyLeader;

    /** A cluster whose replicas all have the acknowledged record 0. */
    Cluster(Setup setup, Choices choices) {
        this.setup = setup;
        this.minIsr = setup.minIsr();
        this.recordEpochs = List.of(0);
        for (int id = 1; id <= setup.nodes().size(); id++) {
            Node node = new Node(id, setup.rulesOf(id));
            node.log = id <= setup.replicaCount() ? 1 : 0;
            nodes.add(node);
            register(node);
        }
        this.controller = new ActiveController(this, PartitionState.first(1, setup.replicas(), 0));
        controller.elect(nodes.getLast(), choices);
        settle(choices);
    }

    private Cluster(Cluster other, Setup setup) {
        this.setup = setup;
        other.nodes.forEach(node -> nodes.add(node.copyWith(setup.rulesOf(node.id))));
        this.controller = other.controller.copyFor(this);
        this.recordEpochs = other.recordEpochs;
        this.minIsr = other.minIsr;
        this.lastZxid = other.lastZxid;
        this.stepCount = other.stepCount;
        this.acknowledged = other.acknowledged;
        this.read = other.read;
        this.mayHaveLost = other.mayHaveLost;
    }

    /** The states that an action can take a copy of this cluster to. */
    List<Cluster> outcomes(BiConsumer<Cluster, Choices> action) {
        return Choices.outcomes(choices -> {
            Cluster copy = new Cluster(this, setup);
            action.accept(copy, choices);
            return copy;
        });
    }

    /** A copy with Kafka's brokers in the places of Regent's. */
    Cluster withoutRegent(Choices choices) {
        Cluster kafka = new Cluster(this, setup.withoutRegent());
        kafka.controller.continueAsKafka(choices);
        return kafka;
    }

    /** Applies a step, and lets the cluster react to it. */
    void apply(Step step, Choices choices) {
        int now = ++stepCount;
        Node node = step.node() == 0 ? nodes.getFirst() : node(step.node());
        if (node.isStarting && step.node() > 0 && step.kind() != Step.Kind.END_SESSION) {
            if (INTERRUPTIONS.contains(step.kind()) && mayInterruptStart(node, choices)) {
                return;
            }
            finishSlowStarts(slow -> slow == node, choices);
        }
        if (step.kind() != Step.Kind.START) {
            boolean concernsAll = step.node() == 0 && step.kind().isFault();
            if (concernsAll && INTERRUPTIONS.contains(step.kind())) {
                nodes.forEach(each -> mayInterruptStart(each, choices));
            }
            finishSlowStarts(slow -> concernsAll || !slow.hasSession(), choices);
        }
        switch (step.kind()) {
            case WRITE -> write();
            case FETCH -> fetch(node);
            case START -> startOrDelay(node, choices);
            case RESUME -> {
                if (node.isDown()) {
                    startOrDelay(node, choices);
                } else {
                    resume(node);
                }
            }
            case CUT -> node.isCut = true;
            case RECONNECT -> node.isCut = false;
            case KILL -> end(node, Node.Status.KILLED, now);
            case STOP -> stop(node, now, choices);
            case PAUSE -> pause(node, now);
            case LOSE_TAIL -> damage(node, Logs.withoutLast(node.log));
            case EMPTY_DISK -> damage(node, 0);
            case END_SESSION -> endSessionsUpTo(node.silentSince, choices);
            case WAIT -> waitLong(choices);
            case MOVE_CONTROLLER -> moveController(node, choices);
            case ELECT_PREFERRED -> controller.electPreferred();
            case CHANGE_MIN_ISR -> minIsr = minIsr == 1 ? 2 : 1;
            case CUT_POWER -> endAll(Node.Status.KILLED, now);
            case STOP_ALL -> endAll(Node.Status.STOPPED, now);
            case STALL_ZOOKEEPER -> stallZooKeeper(choices);
        }
        settle(choices);
    }

    /** Applies a step during which no follower joins the ISR. */
    void applyWithoutJoining(Step step, Choices choices) {
        expandsIsr = false;
        apply(step, choices);
    }

    /** Makes a node the controller unless it is already. If it is waiting for its old session, only that session ends. */
    void ensureController(int id, Choices choices) {
        Node node = node(id);
        if (node.isStarting) {
            node.isStarting = false;
            endSession(node);
            settle(choices);
            start(node, choices);
            settle(choices);
        }
        if (controller.owner() != id) {
            moveController(node, choices);
        }
    }

    private void moveController(Node node, Choices choices) {
        if (!setup.mayBeController(node.id)) {
            return;
        }
        boolean serves = controller.isRunning()
                && leader().filter(leader -> !leader.isCut).isPresent();
        int changes = controller.leaderChanges();
        controller.elect(node, choices);
        settle(choices);
        hasDeposedHealthyLeader = serves && controller.leaderChanges() != changes && setup.hasRegent();
    }

    // ---- Processes and sessions ----

    private void register(Node node) {
        node.epoch = ++lastZxid;
        node.previousEpoch = node.lastCleanEpoch;
        node.lastCleanEpoch = node.epoch;
        node.isDeregistered = false;
        node.silentSince = 0;
        if (!node.isRegent() || node.previousEpoch == RegistrationMark.UNCLEAN) {
            nodes.forEach(other -> other.crashed |= other.isReported ? 1 << node.id : 0);
        }
    }

    /**
     * Kafka's broker waits for its old session, and the next steps may come before that ends. Brokers that are started one after the other
     * also race, which matters while none of them leads.
     */
    private void startOrDelay(Node node, Choices choices) {
        boolean mayBeOvertaken =
                !setup.hasRegent() && (node.hasSession() || (node.id <= setup.replicaCount() && !hasLeader()));
        if (mayBeOvertaken && choices.pick(2) == 1) {
            node.isStarting = true;
        } else {
            start(node, choices);
        }
    }

    /** Returns whether the fault finds Kafka's broker still waiting for its old session, so that it has never registered. */
    private static boolean mayInterruptStart(Node node, Choices choices) {
        boolean interrupts = node.isStarting && node.hasSession() && choices.pick(2) == 1;
        node.isStarting &= !interrupts;
        return interrupts;
    }

    private void finishSlowStarts(Predicate<Node> isDue, Choices choices) {
        for (Node node : nodes) {
            if (node.isStarting && isDue.test(node)) {
                node.isStarting = false;
                start(node, choices);
                settle(choices);
            }
        }
    }

    private void start(Node node, Choices choices) {
        if (node.hasSession() && !mayRegisterEarly(node)) {
            endSessionsUpTo(node.silentSince, choices);
        }
        mayOutlastController(choices);
        endSession(node);
        node.status = Node.Status.RUNNING;
        node.wasPaused = false;
        for (Node other : nodes) {
            other.heard &= ~(1 << node.id);
            other.seenAlive &= ~(1 << node.id);
        }
    }

    /** A start of Kafka's broker takes seconds, and its controlled shutdown is retried. A failed controller's session may end meanwhile. */
    private void mayOutlastController(Choices choices) {
        int owner = controller.owner();
        if (!setup.hasRegent() && owner > 0 && node(owner).silentSince > 0 && choices.pick(2) == 1) {
            endSessionsUpTo(node(owner).silentSince, choices);
        }
    }

    /** A Regent broker does not wait for its old session if the controller that handles its restart is sure to be Regent's. */
    private boolean mayRegisterEarly(Node node) {
        return node.isRegent()
                && (setup.isControllerOnly(node.id)
                        || (!hasKafkaBroker() && controller.hasRecord())
                        || (node.isDeregistered && controller.term().isPresent()));
    }

    private boolean hasKafkaBroker() {
        return nodes.stream().anyMatch(node -> !node.isRegent() && node.hasSession());
    }

    private void pause(Node node, int now) {
        node.status = Node.Status.PAUSED;
        node.wasPaused = true;
        node.silentSince = now;
    }

    private static void resume(Node node) {
        node.status = Node.Status.RUNNING;
        node.wasPaused = false;
        node.silentSince = 0;
    }

    private void stop(Node node, int now, Choices choices) {
        mayOutlastController(choices);
        controller.shutDown(node);
        end(node, Node.Status.STOPPED, now);
        endSession(node);
    }

    private void end(Node node, Node.Status how, int now) {
        if (node.runs()) {
            node.silentSince = now;
        }
        if (how == Node.Status.KILLED) {
            node.lastCleanEpoch = RegistrationMark.UNCLEAN;
        }
        if (node.isCut) {
            // No connection to it closes.
            nodes.forEach(other -> other.heard &= ~(1 << node.id));
        }
        node.status = how;
        node.role = PartitionState.NONE;
        node.heard = 0;
        node.knowsKafkaBroker = false;
        node.seenAlive = 0;
        node.successors = 0;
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

    /** The nodes register again within moments of each other, so Kafka's next controller may miss one of them at first. */
    private void stallZooKeeper(Choices choices) {
        nodes.forEach(this::endSession);
        int late = setup.hasRegent() ? 0 : choices.pick(setup.replicaCount() + 1);
        if (late > 0 && node(late).runs()) {
            pause(node(late), 0);
            settle(choices);
            resume(node(late));
        }
    }

    private void endSession(Node node) {
        node.epoch = Node.NO_SESSION;
        node.isDeregistered = false;
        node.silentSince = 0;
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
        dropLaggingFollowers(choices);
        for (int round = 0; controller.fireTimers(); round++) {
            requireEnd(round);
            settle(choices);
        }
    }

    /** Waits longer than any timer, while all followers fetch that can. */
    void recover(Choices choices) {
        finishSlowStarts(slow -> true, choices);
        settle(choices);
        fetchAll(choices);
        waitLong(choices);
        fetchAll(choices);
    }

    /** Lets the controller and the brokers react until nothing changes. */
    void settle(Choices choices) {
        boolean changed = true;
        for (int round = 0; changed; round++) {
            requireEnd(round);
            nodes.forEach(this::keepRegistered);
            changed = controller.react(choices);
            leader().ifPresent(this::commit);
            changed |= expandsIsr && expandIsr();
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
        for (Node other : nodes) {
            node.heard |= node.reaches(other) ? 1 << other.id : 0;
            node.successors |= other.isRegistered()
                            && !isSilent(other)
                            && !isUnreachable(other)
                            && other != node
                            && (node.crashed & (1 << other.id)) == 0
                    ? 1 << other.id
                    : 0;
        }
        node.seenAlive |= node.heard;
        node.knowsKafkaBroker |= node.runs() && hasKafkaBroker();
        node.successors = node.isReported && node.runs() ? node.successors : 0;
        node.crashed = node.isReported && node.runs() ? node.crashed : 0;
    }

    /** Whether the witnesses have a verdict of silence on which the controller acts. Kafka's brokers get none behind a cut. */
    boolean isSilent(Node node) {
        return setup.variant() != Setup.Variant.NO_WITNESSES
                && (node.isCut ? node.isRegent() : node.wasPaused && node.hasSession());
    }

    /** Whether the witnesses have a verdict on a Kafka broker behind a cut, which keeps its leaders. */
    boolean isUnreachable(Node node) {
        return setup.variant() != Setup.Variant.NO_WITNESSES && node.isCut && !node.isRegent() && node.hasSession();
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

    Service service() {
        return leader().filter(leader -> controller.isInMetadata(leader) && !isFenced(leader))
                .map(leader -> state().isr().size() >= minIsr
                                && state().isr().stream().allMatch(id -> id == leader.id || follows(node(id)))
                        ? Service.ACKS_ALL
                        : Service.READS_AND_ACKS_1)
                .orElse(Service.NONE);
    }

    boolean isFenced(Node leader) {
        return leader.successors != 0
                && leader.role.isr().stream().anyMatch(id -> (leader.successors & (1 << id)) != 0);
    }

    /** A record that no leader accepts still gets its number, which is the same in all clusters of a trial. */
    private void write() {
        int record = 1 << recordEpochs.size();
        List<Integer> epochs = new ArrayList<>(recordEpochs);
        epochs.add(state().leaderEpoch());
        recordEpochs = epochs;
        if (service() != Service.NONE) {
            leader().orElseThrow().log |= record;
        }
    }

    /** Whether the node is a follower that fetches from the leader. */
    boolean follows(Node node) {
        PartitionState state = state();
        return node.id <= setup.replicaCount()
                && node.id != state.leader()
                && node.role.leaderEpoch() == state.leaderEpoch()
                && hasLeader()
                && node.reaches(node(state.leader()));
    }

    boolean hasCaughtUp(Node node) {
        return follows(node) && node.log == node(state().leader()).log;
    }

    private void fetch(Node node) {
        if (follows(node)) {
            node.log = leader().orElseThrow().log;
        }
    }

    void fetchAll(Choices choices) {
        if (nodes.stream().anyMatch(node -> follows(node) && !hasCaughtUp(node))) {
            nodes.forEach(this::fetch);
            settle(choices);
        }
    }

    private void damage(Node node, int remainingLog) {
        node.log = remainingLog;
        node.isDamaged = true;
        node.lastCleanEpoch = RegistrationMark.UNCLEAN;
        acknowledged &= nodes.stream().mapToInt(each -> each.log).reduce(0, (first, second) -> first | second);
    }

    /**
     * Raises the high watermark. Consumers read up to it. Producers retry until they have a response, so a record below it is
     * acknowledged whichever leader has appended it.
     */
    private void commit(Node leader) {
        mayHaveLost |= leader.isDamaged;
        int committed = leader.log;
        for (Node node : nodes) {
            node.isDamaged &= !hasCaughtUp(node);
            if (node != leader && state().isr().contains(node.id)) {
                committed &= follows(node) && Logs.isPrefix(node.log, leader.log) ? node.log : 0;
            }
        }
        boolean hasMinIsr = state().isr().size() >= minIsr;
        acknowledged |= hasMinIsr ? committed : 0;
        read |= hasMinIsr || !leader.rules.holdsHighWatermarkBelowMinIsr() ? committed : 0;
    }

    private boolean expandIsr() {
        for (Node node : nodes) {
            if (!state().isr().contains(node.id)
                    && hasCaughtUp(node)
                    && controller.alterIsr(leader().orElseThrow(), state().isr().union(Replicas.of(node.id)))) {
                return true;
            }
        }
        return false;
    }

    /** A leader keeps a follower that has its whole log, also one that does not fetch. */
    private void dropLaggingFollowers(Choices choices) {
        leader().ifPresent(leader -> {
            Replicas isr = state().isr().filter(id -> node(id).log == leader.log);
            if (!isr.equals(state().isr()) && controller.alterIsr(leader, isr)) {
                settle(choices);
            }
        });
    }

    /** The response of a broker to the controller's query. */
    LogEnd logEnd(Node node, LogQuestion question) {
        int log = Logs.firstRecords(node.log, question.limit());
        return new LogEnd(log == 0 ? LogEnd.NO_EPOCH : recordEpochs.get(Logs.last(log)), Integer.bitCount(log));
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

    /** The records that all members of the ISR have. */
    int replicated() {
        return state().isr().stream().map(id -> node(id).log).reduce(-1, (first, second) -> first & second);
    }

    int recordCount() {
        return recordEpochs.size();
    }

    int acknowledged() {
        return acknowledged;
    }

    int read() {
        return read;
    }

    boolean mayHaveLost() {
        return mayHaveLost;
    }

    /** Whether a damaged replica is registered and in the ISR, because no controller has noticed its restart. */
    boolean hasMissedDamage() {
        return replicaNodes().stream()
                .anyMatch(node ->
                        node.isDamaged && !node.isDown() && state().isr().contains(node.id));
    }

    void electedUncleanly() {
        mayHaveLost = true;
    }

    /** Whether all nodes run, and the partition {@link #isInSync}. */
    boolean isHealthy() {
        return isInSync() && nodes.stream().allMatch(node -> node.runs() && !node.isCut);
    }

    /** Whether all replicas are in the ISR, run, and have the same log. */
    boolean isInSync() {
        return state().isr().size() == setup.replicaCount()
                && replicaNodes().stream().allMatch(node -> node.id == state().leader() || hasCaughtUp(node));
    }

    boolean hasDeposedHealthyLeader() {
        return hasDeposedHealthyLeader;
    }

    /** The records that the leader lacks. Followers truncate them, so they are lost from the moment at which it leads. */
    int lost() {
        return leader().map(leader -> ~leader.log).orElse(0);
    }

    /**
     * Stops checking the lost records, since their loss was found to be no worse than Kafka's. In a healthy cluster, earlier damage and
     * unclean elections can cause no further loss.
     */
    void forgetChecked() {
        acknowledged &= ~lost();
        read &= ~lost();
        if (isHealthy()) {
            mayHaveLost = false;
            nodes.forEach(node -> node.isDamaged = false);
        }
    }

    /** Epochs and times count only by their order, so that histories of different lengths can reach the same state. */
    long fingerprint() {
        Fingerprint print = new Fingerprint()
                .add(setup.hasRegent())
                .add(hasDeposedHealthyLeader)
                .add(minIsr)
                .add(acknowledged)
                .add(mayHaveLost)
                .add(recordCount());
        // Nothing depends on what consumers of the yardstick have read, or on the epochs of its records.
        for (int record = 0; setup.hasRegent() && record < recordCount(); record++) {
            int next = record + 1 < recordCount() ? recordEpochs.get(record + 1) : state().leaderEpoch();
            print.add(recordEpochs.get(record) == next).add(read);
        }
        for (Node node : nodes) {
            node.addTo(print, state(), node.id <= setup.replicaCount());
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
        List<String> logs = new ArrayList<>();
        for (Node node : replicaNodes()) {
            logs.add(BitSet.valueOf(new long[] {node.log}).toString());
        }
        return "leader " + state().leader() + ", ISR " + state().isr() + ", logs " + String.join(" ", logs) + ", "
                + controller;
    }
}
