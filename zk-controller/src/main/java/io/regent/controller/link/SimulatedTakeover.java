package io.regent.controller.link;

import static com.google.common.base.Preconditions.checkState;

import io.regent.controller.core.Controller;
import io.regent.controller.core.decision.Commit;
import io.regent.controller.core.decision.ControllerSettings;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.DecisionCheck;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.Write;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerRequests.PartitionChange;
import io.regent.controller.core.event.ControllerRequests.TopicRef;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.Outcome;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.link.transport.Body;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.port.LinkEvent;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Endpoint;
import io.regent.metadata.EpochFloors;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.Operations;
import io.regent.metadata.PartitionState;
import io.regent.metadata.RegistrationTag;
import io.regent.metadata.Replicas;
import io.regent.metadata.RollCall;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Simulates a takeover from a dead controller, a broker's failure and return, and the most frequent requests, so that
 * the JIT has compiled that code before a real cluster needs it.
 *
 * <p>It decides, encodes what ZooKeeper would hold, writes the requests to the brokers that are left, and reads their
 * responses. It touches no ZooKeeper session, connection or metric, and logs at DEBUG at most. One thread.
 */
public final class SimulatedTakeover {

    private static final int REPLICAS = 3;
    private static final int PORT = 9092;

    /** 2^64 divided by the golden ratio. */
    private static final long SCATTER = 0x9E3779B97F4A7C15L;

    /**
     * Rare branches are taken once in this many partitions, so that the JIT compiles them too. Otherwise it omits them
     * or, if the class archive's profile has them, postpones compiling until they are taken.
     */
    static final int RARE = 100;

    private final ControllerSettings controller;
    private final LinkSettings link;
    private final Consumer<List<Write>> store;

    /**
     * @param controller this node's controller settings
     * @param link its settings for requests to brokers
     * @param store receives the writes of each commit
     */
    public SimulatedTakeover(ControllerSettings controller, LinkSettings link, Consumer<List<Write>> store) {
        this.controller = controller;
        this.link = link;
        this.store = store;
    }

    /** A simulated cluster whose broker with the highest id has died. At least three brokers. */
    public record Cluster(int brokers, int topics, int partitionsPerTopic) {

        private ClusterImage image(String listener) {
            List<BrokerRegistration> live = new ArrayList<>();
            for (int id = 1; id < brokers; id++) {
                live.add(broker(id, id, listener));
            }
            List<TopicImage> made = new ArrayList<>();
            for (int number = 0; number < topics; number++) {
                made.add(topic(number));
            }
            return ClusterImage.of(live, made, Set.of());
        }

        private static BrokerRegistration broker(int id, long epoch, String listener) {
            Endpoint at = new Endpoint(listener, SecurityProtocol.PLAINTEXT.name, "127.0.0.1", PORT + id);
            return new BrokerRegistration(id, epoch, List.of(at), Optional.empty(), -1, Map.of(), 0, 5)
                    .withTag(new RegistrationTag(RegistrationTag.UNCLEAN));
        }

        private TopicImage topic(int number) {
            Assignment[] assignments = new Assignment[partitionsPerTopic];
            PartitionState[] states = new PartitionState[partitionsPerTopic];
            for (int partition = 0; partition < partitionsPerTopic; partition++) {
                int[] ids = new int[REPLICAS];
                for (int i = 0; i < REPLICAS; i++) {
                    ids[i] = (number + partition + i) % brokers + 1;
                }
                Replicas replicas = Replicas.of(ids);
                int rare = (number * partitionsPerTopic + partition) % RARE;
                LeaderRecovery recovery = rare == 0 ? LeaderRecovery.RECOVERING : LeaderRecovery.RECOVERED;
                assignments[partition] = Assignment.of(replicas);
                // Leave only the dead broker in the ISR, to exercise the check for an unclean election.
                states[partition] = rare == 1 && replicas.contains(brokers)
                        ? new PartitionState(brokers, 0, Replicas.of(brokers), recovery, 0, 0)
                        : new PartitionState(ids[0], 0, replicas, recovery, 0, 0);
            }
            return TopicImage.of("simulated-" + number, scattered(number), Map.of(), 0, assignments, states);
        }

        /** Scatters ids like real ones. Sequential ids would never collide in a hash table. */
        private static TopicId scattered(int number) {
            return new TopicId(SCATTER * (number + 1), number);
        }
    }

    /**
     * Runs the simulation once, and passes each request for a broker to {@code onRequest}.
     *
     * @param epoch if it is even, dead brokers are suspected before their sessions end
     */
    public void run(Cluster cluster, int epoch, Consumer<Body> onRequest) {
        new Run(cluster, epoch, onRequest).run();
    }

    private final class Run {
        private final Cluster cluster;
        private final int epoch;
        private final Controller core;
        private final TermContext context;
        private final Consumer<Body> onRequest;
        private final Deque<Event> responses = new ArrayDeque<>();
        private final List<SimulatedBroker> brokers = new ArrayList<>();
        private ClusterImage image = ClusterImage.EMPTY;

        Run(Cluster cluster, int epoch, Consumer<Body> onRequest) {
            Term term = new Term(link.nodeId(), epoch, epoch);
            this.cluster = cluster;
            this.epoch = epoch;
            this.context = new TermContext(term, link, this::onLinkEvent);
            this.core = new Controller(controller, term, OptionalInt.empty());
            this.onRequest = onRequest;
        }

        private void onLinkEvent(LinkEvent event) {
            if (event instanceof LinkEvent.ResponseReceived responded) {
                responses.add(responded.response());
            }
        }

        void run() {
            ClusterImage found = cluster.image(link.listenerName());
            found.brokers().values().forEach(this::addBroker);
            process(isSuspicion() ? withSuspectedController(found) : new Event.ClusterLoaded(found, new TreeMap<>()));
            int victim = cluster.brokers() - 1;
            brokers.removeIf(broker -> broker.registration().id() == victim);
            if (isSuspicion()) {
                Set<Integer> dead = Set.of(victim, cluster.brokers());
                process(new Event.BrokersObserved(live(), dead, List.of(), Set.of(), rollCall(dead)));
            }
            observeBrokers();
            startBroker(victim);
            rejoinIsr(victim);
            startBroker(cluster.brokers() + 1);
            createTopic();
        }

        private boolean isSuspicion() {
            return epoch % 2 == 0;
        }

        /** The dead controller is still registered, and its term has stored what it knew of the brokers. */
        private Event withSuspectedController(ClusterImage found) {
            BrokerRegistration dead = Cluster.broker(cluster.brokers(), cluster.brokers(), link.listenerName());
            SortedMap<Integer, KnownBrokers.Entry> known = new TreeMap<>();
            for (int id = 1; id <= cluster.brokers(); id++) {
                known.put(id, new KnownBrokers.Entry(id, 1));
            }
            return new Event.ClusterLoaded(
                    found.edit()
                            .setSuspected(Set.of(dead.id()), List.of(dead))
                            .setRollCall(rollCall(Set.of(dead.id())))
                            .image(),
                    new TreeMap<>(),
                    new StoredHistory(new KnownBrokers(epoch - 1, 0, known), Operations.NONE, EpochFloors.NONE, true),
                    Optional.empty());
        }

        private RollCall rollCall(Set<Integer> dead) {
            return new RollCall(
                    dead, live().stream().map(BrokerRegistration::id).collect(Collectors.toSet()));
        }

        private void addBroker(BrokerRegistration broker) {
            brokers.add(new SimulatedBroker(broker, context, link.maxRequestBytes()));
        }

        private void startBroker(int brokerId) {
            addBroker(Cluster.broker(brokerId, cluster.brokers() + brokerId, link.listenerName()));
            observeBrokers();
        }

        private void observeBrokers() {
            process(new Event.BrokersObserved(live()));
        }

        private List<BrokerRegistration> live() {
            return brokers.stream().map(SimulatedBroker::registration).toList();
        }

        /** Has the leader of one partition add the broker to the ISR again. */
        private void rejoinIsr(int brokerId) {
            TopicImage topic = image.topics().iterator().next();
            for (int number = 0; number < topic.partitionCount(); number++) {
                PartitionState state = topic.state(number);
                if (state.hasLeader()
                        && state.recovery() == LeaderRecovery.RECOVERED
                        && topic.assignment(number).replicas().contains(brokerId)) {
                    PartitionChange change = new PartitionChange(
                            TopicRef.of(topic.id()),
                            number,
                            state.leaderEpoch(),
                            state.version(),
                            state.isr().union(Replicas.of(brokerId)),
                            state.recovery(),
                            Map.of(brokerId, epochOf(brokerId)));
                    process(new ControllerRequests.AlterPartition(
                            state.leader(), epochOf(state.leader()), List.of(change)));
                    return;
                }
            }
        }

        private long epochOf(int brokerId) {
            return image.broker(brokerId).orElseThrow().epoch();
        }

        private void createTopic() {
            ControllerRequests.NewTopic topic = new ControllerRequests.NewTopic(
                    "simulated",
                    1,
                    (short) brokers.size(),
                    new TreeMap<>(),
                    Map.of(),
                    Outcome.OK,
                    new ControllerRequests.RandomValues(new TopicId(2, epoch), epoch));
            process(new ControllerRequests.CreateTopics(List.of(topic), false));
        }

        private void process(Event event) {
            decide(event);
            while (!responses.isEmpty()) {
                decide(responses.remove());
            }
        }

        private void decide(Event event) {
            Decision decision = core.step(image, event);
            checkState(DecisionCheck.violations(decision).isEmpty(), "the decision on %s is invalid", event);
            image = decision.image();
            Iterator<Commit> commits = core.commits(decision);
            while (commits.hasNext()) {
                Commit commit = commits.next();
                store.accept(commit.writes());
                brokers.forEach(broker -> broker.send(commit.announcements(), onRequest));
            }
        }
    }
}
