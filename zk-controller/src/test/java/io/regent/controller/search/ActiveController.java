package io.regent.controller.search;

import static io.regent.controller.search.RegentTerm.PARTITION;

import io.regent.controller.core.decision.BrokerQuery;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.Event;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.LogEnd;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import io.regent.metadata.RollCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The owner of {@code /controller} in a {@link Cluster}, and the znodes that it writes. It passes what happens in the
 * cluster to a {@link RegentTerm} or to the {@link KafkaController}, depending on the owner. Mutable; each cluster has
 * its own.
 */
final class ActiveController {

    private static final int NOBODY = 0;

    private final Cluster cluster;
    private PartitionState state;
    private KnownBrokers known = KnownBrokers.NONE;
    private int owner = NOBODY;
    private int epoch;

    /** Present while the owner is a Regent node. */
    private Optional<RegentTerm> term = Optional.empty();

    /** Whether the present or the last owner is a Regent node. */
    private boolean wasLastRegents;

    /** The replicas whose failed log directory Kafka's controller has learned of in its term. */
    private Replicas offline = Replicas.NONE;

    ActiveController(Cluster cluster, PartitionState first) {
        this.cluster = cluster;
        this.state = first;
    }

    private ActiveController(Cluster cluster, ActiveController other) {
        this.cluster = cluster;
        this.state = other.state;
        this.known = other.known;
        this.owner = other.owner;
        this.epoch = other.epoch;
        this.term = other.term;
        this.wasLastRegents = other.wasLastRegents;
        this.offline = other.offline;
    }

    ActiveController copyFor(Cluster copy) {
        return new ActiveController(copy, this);
    }

    // ---- Elections of the controller ----

    void sessionEnded(Node node) {
        if (owner == node.id) {
            owner = NOBODY;
            term = Optional.empty();
        }
    }

    /** Begins a term of this node. */
    void elect(Node node, Choices choices) {
        owner = node.id;
        epoch++;
        offline = Replicas.NONE;
        wasLastRegents = node.isRegent();
        if (node.isRegent()) {
            Map<String, String> config = RegentTerm.topicConfig(cluster.setup(), cluster.minIsr());
            decided(RegentTerm.begin(
                    cluster.setup(), new Term(owner, epoch, epoch), observe(node), state, config, known));
        } else {
            term = Optional.empty();
            // Regent's next term finds that the series of its terms is broken.
            known = KnownBrokers.NONE;
            cluster.nodes().forEach(each -> each.epochAtKafkasController = registeredEpoch(each));
            Replicas gone = cluster.setup().replicas().without(online());
            write(kafka().takeOver(state, inArbitraryOrder(gone, choices), online()));
        }
    }

    /** Regent's nodes come first: they do not wait for the session of a controller that they suspect. */
    private Optional<Node> successor() {
        Optional<Node> kafka = Optional.empty();
        for (Node node : cluster.nodes()) {
            if (node.runs() && !node.isCut && cluster.setup().mayBeController(node.id)) {
                if (node.isRegent() && (owner == NOBODY || cluster.node(owner).isIn(node.verdicts))) {
                    return Optional.of(node);
                }
                kafka = kafka.isEmpty() && owner == NOBODY ? Optional.of(node) : kafka;
            }
        }
        return kafka;
    }

    /** Does the next thing that is due, and returns whether there was one. */
    boolean react(Choices choices) {
        Optional<Node> successor = isRunning() ? Optional.empty() : successor();
        if (successor.isPresent()) {
            elect(successor.get(), choices);
            return true;
        }
        if (!isRunning()) {
            return false;
        }
        boolean observed = term.isPresent() ? observeAsRegent(term.get(), choices) : observeAsKafka(choices);
        return observed
                || announce()
                || reportFailedDirectory()
                || term.filter(this::query).isPresent();
    }

    /** Kafka's leader ignores a LeaderAndIsr request that names no leader, and so continues to lead. */
    private boolean announce() {
        boolean changed = false;
        for (Node node : cluster.replicaNodes()) {
            boolean ignores = node.hasFailedDirectory || (!node.isRegent() && node.leads() && !state.hasLeader());
            if (isReachedBy(node) && !ignores && !node.role.equals(state)) {
                node.role = state;
                changed = true;
            }
        }
        return changed;
    }

    /** Each term learns of a failed log directory only from the response to a LeaderAndIsr request. */
    private boolean reportFailedDirectory() {
        for (Node node : cluster.replicaNodes()) {
            if (!node.hasFailedDirectory || !isReachedBy(node)) {
                continue;
            }
            if (term.isPresent() && term.get().image().isReplicaOnline(node.id, PARTITION)) {
                step(new Event.LeaderAndIsrResponseReceived(
                        node.id, node.epoch, PartitionSet.EMPTY, PartitionSet.of(PARTITION), PartitionSet.EMPTY));
                return true;
            }
            if (term.isEmpty() && !offline.contains(node.id)) {
                offline = offline.union(Replicas.of(node.id));
                write(kafka().brokersGone(state, Replicas.of(node.id), online()));
                return true;
            }
        }
        return false;
    }

    /** An election outside the ISR is clean if Regent's controller has compared the log with that of a live member. */
    private void write(PartitionState next) {
        if (cluster.setup().unclean()
                && next.hasLeader()
                && !state.isr().contains(next.leader())
                && term.filter(running -> state.isr().stream()
                                .anyMatch(id -> running.image().isReplicaOnline(id, PARTITION)))
                        .isEmpty()) {
            cluster.electedUncleanly();
        }
        state = next;
    }

    // ---- Regent's controller ----

    private void decided(RegentTerm next) {
        decided(next, Transition.Request.NONE);
    }

    private void decided(RegentTerm next, Transition.Request request) {
        new Transition(cluster, known, next.image(), request).check();
        term = Optional.of(next);
        write(next.image().state(PARTITION));
        known = next.image().knownBrokers();
    }

    private void step(Event event) {
        decided(term.orElseThrow().step(event));
    }

    private boolean deregisters(Node observer, Node node) {
        boolean sharesIsr = state.isr().size() > 1 && state.isr().contains(node.id);
        // A running broker would register again at once.
        return node.isRegent()
                && !node.runs()
                && observer.hasSeenDie(node)
                && !(observer.knowsKafkaBroker && sharesIsr);
    }

    private Event.BrokersObserved observe(Node observer) {
        List<BrokerRegistration> live = new ArrayList<>();
        Set<Integer> suspected = new TreeSet<>();
        List<BrokerRegistration> suspectedRegistrations = new ArrayList<>();
        for (Node node : cluster.nodes()) {
            if (node.isIn(observer.verdicts)) {
                suspected.add(node.id);
                node.isDeregistered |= deregisters(observer, node);
                if (node.isRegistered()) {
                    suspectedRegistrations.add(node.registration());
                }
            } else if (node.hasSession()) {
                live.add(node.registration());
            }
        }
        return new Event.BrokersObserved(
                live, suspected, suspectedRegistrations, ids(cluster::isUnreachable), rollCall(observer));
    }

    private RollCall rollCall(Node observer) {
        return new RollCall(
                ids(node -> node.isIn(observer.verdicts) && observer.hasSeenDie(node)),
                ids(node -> node.isIn(observer.answered)));
    }

    private Set<Integer> ids(Predicate<Node> condition) {
        Set<Integer> ids = new TreeSet<>();
        for (Node node : cluster.nodes()) {
            if (condition.test(node)) {
                ids.add(node.id);
            }
        }
        return ids;
    }

    private boolean observeAsRegent(RegentTerm running, Choices choices) {
        Map<String, String> config = RegentTerm.topicConfig(cluster.setup(), cluster.minIsr());
        if (running.image().state(PARTITION).version() < state.version()) {
            observeIsr(running, choices);
        } else if (!running.topicConfig().equals(config)) {
            step(new Event.TopicConfigsObserved(new TreeMap<>(Map.of(PARTITION.topic(), config))));
        } else if (!knowsBrokers(running)) {
            step(observe(cluster.node(owner)));
        } else {
            return false;
        }
        return true;
    }

    /**
     * A leader has written its ISR itself, and reports that seconds later. So the controller learns of the brokers
     * first. If it then writes the state that it knows, the write fails and a new term begins.
     */
    private void observeIsr(RegentTerm running, Choices choices) {
        RegentTerm informed = knowsBrokers(running) ? running : running.step(observe(cluster.node(owner)));
        if (informed.image().state(PARTITION).equals(running.image().state(PARTITION))) {
            decided(informed.step(new Event.IsrChangesObserved(List.of(), new TreeMap<>(Map.of(PARTITION, state)))));
        } else {
            elect(cluster.node(owner), choices);
        }
    }

    private boolean knowsBrokers(RegentTerm running) {
        for (Node node : cluster.nodes()) {
            boolean isSuspected = node.isIn(cluster.node(owner).verdicts);
            if (running.image().isSuspected(node.id) != isSuspected
                    || !running.knowsRegistration(node)
                    || running.image().unreachable().contains(node.id) != cluster.isUnreachable(node)
                    || (isSuspected && !node.isDeregistered && deregisters(cluster.node(owner), node))) {
                return false;
            }
        }
        return running.image().rollCall().equals(rollCall(cluster.node(owner)));
    }

    private boolean query(RegentTerm running) {
        for (BrokerQuery query : running.queries()) {
            Node node = cluster.node(query.brokerId());
            if (isReachedBy(node) && !(node.hasFailedDirectory && query instanceof BrokerQuery.LogEnds)) {
                decided(running.responded(query, response(node, query)));
                return true;
            }
        }
        return false;
    }

    private Event response(Node node, BrokerQuery query) {
        boolean hasRights = cluster.setup().hasRights();
        return switch (query) {
            case BrokerQuery.Settings settings ->
                new Event.SettingsReceived(
                        node.id, settings.brokerEpoch(), hasRights ? 1 : KnownBrokers.UNKNOWN_MIN_ISR);
            case BrokerQuery.LogEnds asked -> {
                LogEnd end = hasRights ? cluster.logEnd(node, asked.questions().get(PARTITION)) : LogEnd.DENIED;
                yield new Event.LogEndsReceived(
                        node.id, asked.brokerEpoch(), asked.number(), new TreeMap<>(Map.of(PARTITION, end)));
            }
        };
    }

    /** Returns whether a timer was running. */
    boolean fireTimers() {
        boolean fires = isRunning()
                && term.filter(each -> each.timeoutTick().isPresent()).isPresent();
        if (fires) {
            decided(term.orElseThrow().timersFired());
        }
        return fires;
    }

    // ---- Kafka's controller ----

    private KafkaController kafka() {
        return new KafkaController(
                epoch, cluster.setup().replicas(), cluster.setup().unclean());
    }

    private static long registeredEpoch(Node node) {
        return node.isRegistered() ? node.epoch : Node.NO_SESSION;
    }

    private Replicas online() {
        return cluster.setup().replicas().filter(id -> cluster.node(id).isRegistered() && !offline.contains(id));
    }

    private boolean observeAsKafka(Choices choices) {
        Replicas changed = cluster.setup()
                .replicas()
                .filter(id -> cluster.node(id).epochAtKafkasController != registeredEpoch(cluster.node(id)));
        if (changed.isEmpty()) {
            return false;
        }
        offline = offline.without(changed);
        Replicas gone = changed.filter(id -> cluster.node(id).epochAtKafkasController != Node.NO_SESSION);
        write(kafka().brokersGone(state, inArbitraryOrder(gone, choices), online().without(gone)));
        write(kafka().brokerStarted(state, online()));
        cluster.nodes().forEach(each -> each.epochAtKafkasController = registeredEpoch(each));
        return true;
    }

    /** The order matters only if all members of the ISR are gone: the last one stays in it. */
    private Replicas inArbitraryOrder(Replicas gone, Choices choices) {
        if (state.isr().size() == 1 || !gone.containsAll(state.isr())) {
            return gone;
        }
        int last = state.isr().get(choices.pick(state.isr().size()));
        return gone.without(last).union(Replicas.of(last));
    }

    // ---- Requests ----

    /** Returns whether the ISR has changed. */
    boolean alterIsr(Node leader, Replicas isr) {
        PartitionState before = state;
        if (leader.rules.writesIsrItself()) {
            write(state.withIsr(isr, LeaderRecovery.RECOVERED, state.controllerEpoch()));
        } else if (isReachedBy(leader)) {
            ControllerRequests.PartitionChange change = new ControllerRequests.PartitionChange(
                    ControllerRequests.TopicRef.of(RegentTerm.TOPIC_ID),
                    PARTITION.partition(),
                    state.leaderEpoch(),
                    state.version(),
                    isr,
                    LeaderRecovery.RECOVERED,
                    Map.of());
            request(
                    new ControllerRequests.AlterPartition(leader.id, leader.epoch, List.of(change)),
                    (now, live) -> kafka().alterIsr(now, isr, live));
        }
        if (state.leaderEpoch() == before.leaderEpoch()) {
            leader.role = state;
        }
        return !state.equals(before);
    }

    void shutDown(Node node) {
        if (isReachedBy(node)) {
            request(
                    new ControllerRequests.Shutdown(node.id, node.epoch),
                    (now, live) -> kafka().shutDown(now, node.id, live));
        }
    }

    void electPreferred() {
        if (isRunning()) {
            request(
                    new ControllerRequests.ElectLeaders(
                            ControllerRequests.ElectionType.PREFERRED, Optional.empty(), /* timeoutMs= */ 60_000),
                    kafka()::electPreferred);
        }
    }

    private void request(Event.Request toRegent, Transition.Request toKafka) {
        if (term.isPresent()) {
            decided(term.get().step(toRegent), toKafka);
        } else {
            write(toKafka.apply(state, online()));
        }
    }

    // ---- What others see ----

    PartitionState state() {
        return state;
    }

    int owner() {
        return owner;
    }

    Optional<RegentTerm> term() {
        return term;
    }

    /** Whether the next term, if it is Regent's, knows the registrations that earlier ones have handled. */
    boolean hasRecord() {
        return known.isKept();
    }

    boolean wasLastRegents() {
        return wasLastRegents;
    }

    private boolean isKafkas() {
        return owner != NOBODY && term.isEmpty();
    }

    private boolean isRunning() {
        return owner != NOBODY && cluster.node(owner).runs();
    }

    private boolean isReachedBy(Node node) {
        return owner != NOBODY && node.reaches(cluster.node(owner));
    }

    void addTo(Fingerprint print) {
        print.add(owner)
                .add(state.leader())
                .add(state.isr())
                .add(offline)
                .add(wasLastRegents)
                .add(known.isKept());
        term.ifPresent(running -> running.addTo(print, cluster.replicaNodes()));
        for (Node node : cluster.replicaNodes()) {
            print.add(known.entry(node.id).isPresent())
                    .add(known.has(node.id, node.epoch))
                    .add(known.entry(node.id)
                            .flatMap(KnownBrokers.Entry::crashed)
                            .orElse(false))
                    .add(node.isRegent() && node.hasSession() && known.has(node.id, node.previousEpoch))
                    .add(node.isRegent() && known.has(node.id, node.lastCleanEpoch));
        }
        if (isKafkas()) {
            for (Node node : cluster.replicaNodes()) {
                print.add(node.epochAtKafkasController == Node.NO_SESSION)
                        .add(node.epochAtKafkasController == registeredEpoch(node));
            }
        }
    }

    @Override
    public String toString() {
        return owner == NOBODY ? "no controller" : "controller " + owner;
    }
}
