package io.regent.controller.search;

import static io.regent.controller.search.RegentTerm.PARTITION;

import io.regent.controller.Term;
import io.regent.controller.decision.BrokerQuery;
import io.regent.controller.event.ControllerRequests;
import io.regent.controller.event.Event;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.LogEnd;
import io.regent.metadata.PartitionState;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The owner of {@code /controller} in a {@link Cluster}, and the znodes that it writes. It passes what happens in the cluster to a {@link
 * RegentTerm} or to the {@link KafkaController}, depending on the owner. Mutable; each cluster has its own.
 */
final class ActiveController {

    private static final int NOBODY = 0;

    private final Cluster cluster;
    private PartitionState state;
    private RegentZnodes znodes = RegentZnodes.NONE;
    private int owner = NOBODY;
    private int epoch;

    /** Present while the owner is a Regent node. */
    private Optional<RegentTerm> term = Optional.empty();

    /** Whether the present or the last owner is a Regent node. */
    private boolean wasLastRegents;

    /** How often the partition has got another leader, or none. */
    private int leaderChanges;

    ActiveController(Cluster cluster, PartitionState first) {
        this.cluster = cluster;
        this.state = first;
    }

    private ActiveController(Cluster cluster, ActiveController other) {
        this.cluster = cluster;
        this.state = other.state;
        this.znodes = other.znodes;
        this.owner = other.owner;
        this.epoch = other.epoch;
        this.term = other.term;
        this.wasLastRegents = other.wasLastRegents;
        this.leaderChanges = other.leaderChanges;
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
        wasLastRegents = node.isRegent();
        if (node.isRegent()) {
            Map<String, String> config = RegentTerm.topicConfig(cluster.setup(), cluster.minIsr());
            Set<Integer> unconfirmed = Set.copyOf(cluster.setup()
                    .replicas()
                    .filter(id -> id != node.id && !node.hasSeenAlive(cluster.node(id)))
                    .toList());
            decided(RegentTerm.begin(
                    cluster.setup(), new Term(owner, epoch, epoch), observe(node), unconfirmed, state, config, znodes));
        } else {
            term = Optional.empty();
            // Regent's next term finds that the series of its terms is broken.
            znodes = RegentZnodes.NONE;
            cluster.nodes().forEach(each -> each.epochAtKafkasController = registeredEpoch(each));
            Replicas gone = cluster.setup().replicas().without(registered());
            write(kafka().takeOver(state, inArbitraryOrder(gone, choices), registered()));
        }
    }

    /** Lets Kafka's controller continue the term on the same node, or on any running broker if Kafka's cluster lacks that node. */
    void continueAsKafka(Choices choices) {
        if (term.isPresent()) {
            term = Optional.empty();
            cluster.nodes().forEach(each -> each.epochAtKafkasController = registeredEpoch(each));
            if (!cluster.setup().mayBeController(owner)) {
                List<Node> running = cluster.replicaNodes().stream()
                        .filter(node -> node.runs() && !node.isCut)
                        .toList();
                owner = running.isEmpty() ? NOBODY : running.get(choices.pick(running.size())).id;
            }
        }
    }

    /** Regent's nodes come first: they do not wait for the session of a controller that they suspect. */
    private Optional<Node> successor() {
        Optional<Node> kafka = Optional.empty();
        for (Node node : cluster.nodes()) {
            if (node.runs() && !node.isCut && cluster.setup().mayBeController(node.id)) {
                if (node.isRegent() && (owner == NOBODY || suspects(node, cluster.node(owner)))) {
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
        return observed || announce() || term.filter(this::query).isPresent();
    }

    private boolean announce() {
        boolean changed = false;
        for (Node node : cluster.nodes()) {
            if (cluster.node(owner).reaches(node) && !node.role.equals(state)) {
                node.role = state;
                changed = true;
            }
        }
        return changed;
    }

    private void write(PartitionState next) {
        if (!next.equals(state)) {
            leaderChanges += next.leader() == state.leader() ? 0 : 1;
            if (isUnclean(next)) {
                cluster.electedUncleanly();
            }
            state = next;
        }
    }

    /** Regent's controller also elects outside the ISR after it has compared the logs with that of a live member. */
    private boolean isUnclean(PartitionState next) {
        return cluster.setup().unclean()
                && next.hasLeader()
                && !state.isr().contains(next.leader())
                && (term.isEmpty()
                        || state.isr().stream().noneMatch(id -> cluster.node(id).runs()));
    }

    // ---- Regent's controller ----

    private void decided(RegentTerm next) {
        term = Optional.of(next);
        write(next.image().state(PARTITION));
        znodes = RegentZnodes.writtenFrom(next.image());
    }

    private void step(Event event) {
        decided(term.orElseThrow().step(event));
    }

    /** A node finds a death by its connections only if it had any to that process. */
    boolean suspects(Node observer, Node node) {
        return node != observer
                && node.hasSession()
                && (node.isDeregistered || cluster.isSilent(node) || hasSeenDie(observer, node));
    }

    private static boolean hasSeenDie(Node observer, Node node) {
        return node.isDown() && observer.hasHeard(node);
    }

    private boolean deregisters(Node observer, Node node) {
        boolean sharesIsr = state.isr().size() > 1 && state.isr().contains(node.id);
        return node.isRegent() && hasSeenDie(observer, node) && !(observer.knowsKafkaBroker && sharesIsr);
    }

    private Event.BrokersObserved observe(Node observer) {
        List<BrokerRegistration> live = new ArrayList<>();
        Set<Integer> suspected = new TreeSet<>();
        List<BrokerRegistration> suspectedRegistrations = new ArrayList<>();
        for (Node node : cluster.nodes()) {
            if (suspects(observer, node)) {
                suspected.add(node.id);
                node.isDeregistered |= deregisters(observer, node);
                if (node.isRegistered()) {
                    suspectedRegistrations.add(node.registration());
                }
            } else if (node.hasSession()) {
                live.add(node.registration());
            }
        }
        return new Event.BrokersObserved(live, suspected, suspectedRegistrations, unreachable());
    }

    private Set<Integer> unreachable() {
        Set<Integer> ids = new TreeSet<>();
        cluster.replicaNodes().stream().filter(cluster::isUnreachable).forEach(node -> ids.add(node.id));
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
     * A leader has written its ISR itself, and reports that seconds later. So the controller learns of the brokers first. If it then writes
     * the state that it knows, the write fails and a new term begins.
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
            boolean isSuspected = suspects(cluster.node(owner), node);
            if (running.image().isSuspected(node.id) != isSuspected
                    || !running.knowsRegistration(node)
                    || running.image().unreachable().contains(node.id) != cluster.isUnreachable(node)
                    || (isSuspected && !node.isDeregistered && deregisters(cluster.node(owner), node))) {
                return false;
            }
        }
        return true;
    }

    private boolean query(RegentTerm running) {
        for (BrokerQuery query : running.queries()) {
            Node node = cluster.node(query.brokerId());
            if (cluster.node(owner).reaches(node)) {
                decided(running.responded(query, response(node, query)));
                return true;
            }
        }
        return false;
    }

    private Event response(Node node, BrokerQuery query) {
        boolean hasRights = cluster.setup().variant() != Setup.Variant.NO_RIGHTS;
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

    private Replicas registered() {
        return cluster.setup().replicas().filter(id -> cluster.node(id).isRegistered());
    }

    private boolean observeAsKafka(Choices choices) {
        Replicas changed = cluster.setup()
                .replicas()
                .filter(id -> cluster.node(id).epochAtKafkasController != registeredEpoch(cluster.node(id)));
        if (changed.isEmpty()) {
            return false;
        }
        Replicas gone = changed.filter(id -> cluster.node(id).epochAtKafkasController != Node.NO_SESSION);
        write(kafka().brokersGone(
                        state, inArbitraryOrder(gone, choices), registered().without(gone)));
        write(kafka().brokerStarted(state, registered()));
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
        } else if (isReachedBy(leader) && term.isPresent()) {
            ControllerRequests.PartitionChange change = new ControllerRequests.PartitionChange(
                    ControllerRequests.TopicRef.of(RegentTerm.TOPIC_ID),
                    PARTITION.partition(),
                    state.leaderEpoch(),
                    state.version(),
                    isr,
                    LeaderRecovery.RECOVERED,
                    Map.of());
            step(new ControllerRequests.AlterPartition(leader.id, leader.epoch, List.of(change)));
        } else if (isReachedBy(leader)) {
            write(kafka().alterIsr(state, isr, registered()));
        }
        if (state.leaderEpoch() == before.leaderEpoch()) {
            leader.role = state;
        }
        return !state.equals(before);
    }

    void shutDown(Node node) {
        if (isReachedBy(node) && term.isPresent()) {
            step(new ControllerRequests.Shutdown(node.id, node.epoch));
        } else if (isReachedBy(node)) {
            write(kafka().shutDown(state, node.id, registered()));
        }
    }

    void electPreferred() {
        if (isRunning() && term.isPresent()) {
            step(new ControllerRequests.ElectLeaders(ControllerRequests.ElectionType.PREFERRED, Optional.empty()));
        } else if (isRunning()) {
            write(kafka().electPreferred(state, registered()));
        }
    }

    /** An operator requests an unclean election from Regent's controller. */
    void electUnclean() {
        step(new ControllerRequests.ElectLeaders(ControllerRequests.ElectionType.UNCLEAN, Optional.empty()));
    }

    // ---- What others see ----

    PartitionState state() {
        return state;
    }

    int owner() {
        return owner;
    }

    int leaderChanges() {
        return leaderChanges;
    }

    Optional<RegentTerm> term() {
        return term;
    }

    /** Whether the next term, if it is Regent's, knows the registrations that earlier ones have handled. */
    boolean hasRecord() {
        return znodes.known().isKept();
    }

    boolean wasLastRegents() {
        return wasLastRegents;
    }

    boolean isKafkas() {
        return owner != NOBODY && term.isEmpty();
    }

    boolean isRunning() {
        return owner != NOBODY && cluster.node(owner).runs();
    }

    private boolean isReachedBy(Node node) {
        return owner != NOBODY && node.reaches(cluster.node(owner));
    }

    /** Whether clients that ask another broker learn the address of this one. */
    boolean isInMetadata(Node node) {
        return term.map(running -> running.image().brokersInMetadata().containsKey(node.id))
                .orElse(true);
    }

    void addTo(Fingerprint print) {
        print.add(owner)
                .add(state.leader())
                .add(state.hasLeader() ? cluster.setup().replicas().filter(state.isr()::contains) : state.isr());
        term.ifPresent(running -> running.addTo(print, cluster.replicaNodes()));
        if (cluster.setup().hasRegent()) {
            print.add(wasLastRegents);
            znodes.addTo(print, cluster.replicaNodes());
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
        return owner == NOBODY
                ? "no controller"
                : "controller " + owner
                        + (term.isPresent() && !znodes.claims().isEmpty() ? ", " + znodes.claims() : "");
    }
}
