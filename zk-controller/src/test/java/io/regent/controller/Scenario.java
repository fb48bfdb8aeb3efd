package io.regent.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import io.regent.controller.ControllerRequests.ElectionType;
import io.regent.controller.ControllerRequests.MorePartitions;
import io.regent.controller.ControllerRequests.NewTopic;
import io.regent.controller.ControllerRequests.PartitionChange;
import io.regent.controller.ControllerRequests.RandomValues;
import io.regent.controller.ControllerRequests.TopicRef;
import io.regent.metadata.Assignment;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.LeaderRecovery;
import io.regent.metadata.MinIsrOverrides;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import io.regent.metadata.PartitionState;
import io.regent.metadata.ReassignmentOrders;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import io.regent.metadata.znode.IsrChangeZnode;
import io.regent.metadata.znode.LogDirEventZnode;
import io.regent.metadata.znode.PreferredElectionZnode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Runs one scenario of a file: the initial cluster, then events, each with its expected results. After each event the
 * invariants must hold, and a new controller must load from ZooKeeper the same image that this one has.
 *
 * <p>After a {@code when} line, a partition's line checks the fields that it names, and {@code answer} the whole response to
 * a request. {@code write} lines list all writes to ZooKeeper in order, and {@code send} lines all requests to brokers;
 * without such lines they are not checked. {@code write nothing} and {@code send nothing} expect none.
 */
final class Scenario {

    static final Term TERM = new Term(1, 7, 70);

    private final GivenCluster given = new GivenCluster();
    private ModelZooKeeper zooKeeper;
    private ClusterImage image;
    private Controller controller;
    private Decision decision;
    private List<Commit> commits = List.of();
    private final List<String> writes = new ArrayList<>();
    private final List<String> requests = new ArrayList<>();

    void play(List<String> lines) {
        for (String line : lines) {
            Words words = new Words(line);
            if (words.first().equals("when")) {
                checkOutput();
                begin();
                Words event = new Words(line.trim().substring("when ".length()));
                step(event(event), event.first().equals("seen"));
            } else if (image == null) {
                given.accept(words);
            } else {
                expect(line.trim(), words);
            }
        }
        checkOutput();
    }

    private void begin() {
        if (image == null) {
            image = given.image();
            controller = new Controller(given.settings(), TERM, given.unregistered());
            zooKeeper = ModelZooKeeper.holding(image);
        }
    }

    /**
     * @param isOld whether ZooKeeper has newer data than the event
     */
    private void step(Event event, boolean isOld) {
        if (event instanceof Event.DeletionsObserved observed) {
            observed.topics().forEach(zooKeeper::mark);
        }
        if (event instanceof Event.TopicsObserved observed && !isOld) {
            observed.topics().forEach(zooKeeper::rewrite);
        }
        if (event instanceof Event.ReassignmentsObserved observed
                && observed.orders().isNewerThan(image.reassignmentZnode())) {
            zooKeeper.writeReassignments(observed.orders());
        }
        zooKeeper.writeObserved(event);
        decision = controller.step(image, event);
        commits = ImmutableList.copyOf(controller.commits(decision));
        // What the controller has just read from ZooKeeper is not a change that it decided.
        Invariants.check(decision.delta().before(), decision, true);
        commits.forEach(commit -> zooKeeper.apply(commit.writes()));
        image = decision.image();
        ClusterImage loaded = zooKeeper.load(image.brokers().values());
        for (String name : loaded.topicNames()) {
            assertThat(ModelZooKeeper.stored(image.topic(name)))
                    .as("topic %s as loaded", name)
                    .isEqualTo(loaded.topic(name));
        }
        assertThat(image.topicNames()).as("topics as loaded").isEqualTo(loaded.topicNames());
        assertThat(image.reassignmentOrders()).as("orders as loaded").isEqualTo(loaded.reassignmentOrders());
        assertThat(image.producerIds()).as("producer ids as loaded").isEqualTo(loaded.producerIds());
        assertThat(image.features()).as("features as loaded").isEqualTo(loaded.features());
        if (!zooKeeper.markers().isEmpty() || image.deletions().isEmpty()) {
            assertThat(image.deletions().keySet()).containsAll(zooKeeper.markers());
        }
        writes.clear();
        requests.clear();
    }

    private void expect(String line, Words words) {
        switch (words.first()) {
            case "answer" ->
                assertThat(Rendering.answer(decision.response().orElseThrow()))
                        .isEqualTo(line.substring("answer".length()).trim());
            case "write" -> writes.add(line.substring("write ".length()));
            case "send" -> requests.add(line.substring("send ".length()));
            case "because" ->
                assertThat(decision.changes().stream()
                                .map(Decision.Change::reason)
                                .map(Reason::name)
                                .collect(Collectors.toSet()))
                        .contains(words.second());
            case "orders" -> assertThat(image.reassignmentOrders()).contains(words.targets());
            case "warning" ->
                assertThat(decision.followUps().warnings())
                        .anySatisfy(warning -> assertThat(warning).contains(words.rest()));
            case "no-warning" -> assertThat(decision.followUps().warnings()).isEmpty();
            case "features" -> assertThat(image.features()).isEqualTo(GivenCluster.features(words));
            case "no-orders" -> assertThat(image.reassignmentOrders()).isEmpty();
            case "id" ->
                assertThat(image.topic(words.second()).orElseThrow().id())
                        .isEqualTo(GivenCluster.topicId(
                                words.second(), words.rest().get(1)));
            case "topics" -> assertThat(image.topicNames()).isEqualTo(words.rest());
            case "deleting" -> assertThat(image.deletions().keySet()).containsExactlyElementsOf(words.rest());
            default -> expectState(words);
        }
    }

    private void expectState(Words words) {
        PartitionId partition = Words.partition(words.first());
        PartitionState state = image.state(partition);
        if (words.contains("stateless")) {
            assertThat(state).isEqualTo(PartitionState.NONE);
            return;
        }
        if (words.has("leader")) {
            assertThat(state.leader()).as("leader of %s", partition).isEqualTo(words.number("leader", -2));
        }
        if (words.has("epoch")) {
            assertThat(state.leaderEpoch()).as("leader epoch of %s", partition).isEqualTo(words.number("epoch", -2));
        }
        if (words.has("isr")) {
            assertThat(state.isr()).as("ISR of %s", partition).isEqualTo(words.replicas("isr"));
        }
        if (words.has("replicas")) {
            Assignment assignment = image.assignment(partition);
            assertThat(assignment.replicas()).isEqualTo(words.replicas("replicas"));
            assertThat(assignment.adding()).isEqualTo(words.has("adding") ? words.replicas("adding") : Replicas.NONE);
            assertThat(assignment.removing())
                    .isEqualTo(words.has("removing") ? words.replicas("removing") : Replicas.NONE);
        }
        if (words.has("stopping")) {
            assertThat(image.assignment(partition).stopping()).isEqualTo(words.replicas("stopping"));
        }
        assertThat(state.recovery() == LeaderRecovery.RECOVERING)
                .as("%s recovers", partition)
                .isEqualTo(words.contains("recovering"));
    }

    private void checkOutput() {
        if (!writes.isEmpty()) {
            List<String> expected = writes.equals(List.of("nothing")) ? List.of() : writes;
            assertThat(Rendering.writes(commits)).isEqualTo(expected);
        }
        if (!requests.isEmpty()) {
            List<String> expected = requests.equals(List.of("nothing")) ? List.of() : requests;
            assertThat(Rendering.announcements(commits)).isEqualTo(expected);
        }
    }

    private Event event(Words words) {
        return switch (words.first()) {
            case "elected" -> new Event.ClusterLoaded(image, idsForTopicsWithoutOne());
            case "znode", "seen" -> new Event.TopicsObserved(List.of(observedTopic(words.second(), words)));
            case "brokers" ->
                new Event.BrokersObserved(
                        observed(words.rest()),
                        words.has("silent") ? Set.copyOf(Words.ids(words.text("silent"))) : Set.of());
            case "deletions" -> new Event.DeletionsObserved(Set.copyOf(words.rest()));
            case "orders" ->
                new Event.ReassignmentsObserved(
                        words.contains("gone")
                                ? ReassignmentOrders.NONE
                                : ReassignmentOrders.read(
                                        words.targets(), words.number("czxid", 5), words.number("version", 0)));
            case "prefer" ->
                new Event.PreferredElectionsObserved(
                        words.rest().stream().map(Words::partition).toList(),
                        new ReadZnode(PreferredElectionZnode.PATH, 5, 0));
            case "isr-changes" ->
                new Event.IsrChangesObserved(
                        List.of(new ReadZnode(IsrChangeZnode.SEQUENCE_PATH + "0000000001", 5, 0)), states(words));
            case "log-dir-events" ->
                new Event.LogDirEventsObserved(
                        List.of(new ReadZnode(LogDirEventZnode.SEQUENCE_PATH + "0000000001", 5, 0)),
                        words.rest().stream().map(Integer::valueOf).collect(Collectors.toSet()));
            case "topic-config" ->
                new Event.TopicConfigsObserved(new TreeMap<>(Map.of(words.second(), words.others())));
            case "broker-config" ->
                new Event.BrokerConfigObserved(
                        words.others(), new MinIsrOverrides(MinIsrOverrides.in(words.others()), Map.of()));
            case "producer-ids" -> new Event.ProducerIdsObserved(GivenCluster.producerIds(words));
            case "features" -> new Event.FeaturesObserved(GivenCluster.features(words));
            case "rebalance" -> new Event.RebalanceDue();
            case "stopped" ->
                new Event.StopReplicaAnswered(
                        Integer.parseInt(words.second()),
                        words.number("epoch", -1),
                        Words.partitions(words.rest().subList(1, words.rest().size())));
            case "logdirs" ->
                new Event.LeaderAndIsrAnswered(
                        Integer.parseInt(words.second()),
                        words.number("epoch", -1),
                        partitionsOf(words, "well"),
                        partitionsOf(words, "failed"),
                        partitionsOf(words, "refused"));
            default -> request(words);
        };
    }

    private SortedMap<String, TopicId> idsForTopicsWithoutOne() {
        SortedMap<String, TopicId> ids = new TreeMap<>();
        image.topics().stream()
                .filter(topic -> !topic.id().isPresent())
                .forEach(topic -> ids.put(topic.name(), GivenCluster.topicId(topic.name(), "new")));
        return ids;
    }

    /** A topic's znode as it was read: {@code NAME gone}, {@code garbage} or {@code assignment=1,2;2,1 id=none}. */
    private static Event.ObservedTopic observedTopic(String name, Words words) {
        Optional<TopicImage> found = Optional.empty();
        if (words.contains("garbage")) {
            found = Optional.of(TopicImage.unreadable(name, words.number("version", 0)));
        } else if (!words.contains("gone")) {
            Assignment[] assignments = words.lists("assignment").stream()
                    .map(Replicas::of)
                    .map(Assignment::of)
                    .toArray(Assignment[]::new);
            PartitionState[] states = new PartitionState[assignments.length];
            Arrays.fill(states, PartitionState.NONE);
            TopicId id = GivenCluster.topicId(name, words.has("id") ? words.text("id") : "same");
            found = Optional.of(TopicImage.of(name, id, Map.of(), words.number("version", 0), assignments, states));
        }
        TopicId before = GivenCluster.topicId(name, words.has("before") ? words.text("before") : "same");
        TopicId proposed = GivenCluster.topicId(name, words.contains("garbage") ? "none" : "new");
        return new Event.ObservedTopic(name, before, found, proposed);
    }

    private Event request(Words words) {
        return switch (words.first()) {
            case "create" ->
                new ControllerRequests.CreateTopics(
                        words.rest().stream()
                                .filter(word -> !word.equals("validate"))
                                .map(name -> newTopic(name, words))
                                .toList(),
                        words.contains("validate"));
            case "expand" ->
                new ControllerRequests.CreatePartitions(
                        List.of(new MorePartitions(
                                words.second(),
                                words.number("total", 0),
                                words.has("assignment") ? Optional.of(words.lists("assignment")) : Optional.empty())),
                        words.contains("validate"));
            case "delete" ->
                new ControllerRequests.DeleteTopics(words.rest().stream()
                        .filter(word -> !word.equals("by-id"))
                        .map(word -> words.contains("by-id") ? byId(word) : topicRef(word))
                        .toList());
            case "elect" ->
                new ControllerRequests.ElectLeaders(
                        words.second().equals("preferred") ? ElectionType.PREFERRED : ElectionType.UNCLEAN,
                        words.contains("all")
                                ? Optional.empty()
                                : Optional.of(Words.named(
                                        words.rest().subList(1, words.rest().size()))));
            case "reassign" -> {
                SortedMap<PartitionId, Optional<Replicas>> targets = new TreeMap<>();
                words.targets().forEach((partition, target) -> targets.put(partition, Optional.of(target)));
                words.rest().forEach(cancelled -> targets.put(Words.partition(cancelled), Optional.empty()));
                yield new ControllerRequests.AlterReassignments(targets);
            }
            case "reassignments" ->
                new ControllerRequests.ListReassignments(
                        words.rest().isEmpty() ? Optional.empty() : Optional.of(Words.named(words.rest())));
            case "alter" -> alter(words);
            case "allocate" ->
                new ControllerRequests.AllocateProducerIds(Integer.parseInt(words.second()), words.number("epoch", -1));
            case "shutdown" ->
                new ControllerRequests.Shutdown(Integer.parseInt(words.second()), words.number("epoch", -1));
            default -> throw new IllegalArgumentException("no such event: " + words);
        };
    }

    /** States as their leaders wrote them: {@code orders-0=1,2} sets the ISR, and the znode's version rises by one. */
    private SortedMap<PartitionId, PartitionState> states(Words words) {
        SortedMap<PartitionId, PartitionState> states = new TreeMap<>();
        words.targets().forEach((partition, isr) -> {
            PartitionState state = image.state(partition);
            states.put(partition, state.withIsr(isr, state.recovery(), state.controllerEpoch()));
        });
        words.rest().forEach(stale -> states.put(Words.partition(stale), image.state(Words.partition(stale))));
        return states;
    }

    private static TopicRef topicRef(String word) {
        return word.startsWith("id:") ? TopicRef.of(TopicId.parse(word.substring(3))) : TopicRef.of(word);
    }

    private TopicRef byId(String topic) {
        return TopicRef.of(image.topic(topic).orElseThrow().id());
    }

    /** A leader requests the same ISR for one or more partitions. */
    private Event alter(Words words) {
        List<PartitionChange> changes = words.rest().stream()
                .skip(1)
                .filter(word -> !Set.of("by-id", "recovering").contains(word))
                .map(Words::partition)
                .map(partition -> change(words, partition))
                .toList();
        return new ControllerRequests.AlterPartition(
                Integer.parseInt(words.second()), words.number("epoch", -1), changes);
    }

    private PartitionChange change(Words words, PartitionId partition) {
        return new PartitionChange(
                words.contains("by-id") ? byId(partition.topic()) : topicRef(partition.topic()),
                partition.partition(),
                words.number("leaderEpoch", 0),
                words.number("partitionEpoch", 0),
                words.replicas("isr"),
                words.contains("recovering") ? LeaderRecovery.RECOVERING : LeaderRecovery.RECOVERED,
                brokerEpochs(words));
    }

    /** The broker epochs of the ISR's members as the leader knows them: {@code brokerEpochs=1:11,2:12}. */
    private static Map<Integer, Long> brokerEpochs(Words words) {
        Map<Integer, Long> epochs = new TreeMap<>();
        for (String member :
                words.has("brokerEpochs") ? List.of(words.text("brokerEpochs").split(",", -1)) : List.<String>of()) {
            String[] parts = member.split(":", 2);
            epochs.put(Integer.valueOf(parts[0]), Long.valueOf(parts[1]));
        }
        return epochs;
    }

    private static PartitionSet partitionsOf(Words words, String key) {
        return words.has(key) ? Words.partitions(List.of(words.text(key).split(",", -1))) : PartitionSet.EMPTY;
    }

    private static NewTopic newTopic(String name, Words words) {
        SortedMap<Integer, List<Integer>> assignments = new TreeMap<>();
        if (words.has("assignment")) {
            int number = words.number("from", 0);
            for (List<Integer> list : words.lists("assignment")) {
                assignments.put(number++, list);
            }
        }
        Outcome config = words.has("badConfig")
                ? Outcome.refused(ErrorCode.INVALID_CONFIG, words.text("badConfig"))
                : Outcome.OK;
        NewTopic topic = new NewTopic(
                name,
                words.number("partitions", ControllerRequests.DEFAULT),
                (short) words.number("rf", ControllerRequests.DEFAULT),
                assignments,
                Map.of(),
                config,
                new RandomValues(new TopicId(name.hashCode(), 1), words.number("seed", 0)));
        return topic;
    }

    /** The live brokers, {@code id:epoch} each. Their other fields stay as they are in the image. */
    private List<BrokerRegistration> observed(List<String> words) {
        return words.stream()
                .map(word -> {
                    String[] parts = word.split(":", 2);
                    int id = Integer.parseInt(parts[0]);
                    return image.broker(id)
                            .orElseGet(() -> GivenCluster.broker(id, 0, Optional.empty()))
                            .withEpoch(Long.parseLong(parts[1]));
                })
                .toList();
    }
}
