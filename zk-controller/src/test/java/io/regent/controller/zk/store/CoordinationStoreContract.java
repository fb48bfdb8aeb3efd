package io.regent.controller.zk.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.Write;
import io.regent.controller.core.event.Event;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.port.StoreEvent;
import io.regent.controller.zk.registry.BrokerRegistrar;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.MinIsrOverrides;
import io.regent.metadata.PartitionId;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.KnownBrokersZnode;
import io.regent.metadata.znode.RegistrationTagZnode;
import io.regent.metadata.znode.TermCountZnode;
import io.regent.zk.client.ZkEnvironment;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSession;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What {@code CoordinationStore} guarantees, over a real ZooKeeper and a simulated one. */
abstract class CoordinationStoreContract {

    private static final String TOPIC =
            "{\"partitions\":{\"0\":[1,2]},\"topic_id\":\"WdYo0njZQ7q8V4Qbzl5IYA\",\"adding_replicas\":{},"
                    + "\"removing_replicas\":{},\"version\":3}";
    private static final String STATE =
            "{\"controller_epoch\":1,\"leader\":1,\"version\":1,\"leader_epoch\":4,\"isr\":[1,2]}";

    private final List<ZkStore> stores = new ArrayList<>();
    private ZkEnvironment zk;
    private ZkHandle tool;

    abstract ZkEnvironment open();

    @BeforeEach
    void start() {
        zk = open();
        tool = zk.handle(zk.session("tool"));
    }

    @AfterEach
    void stop() {
        stores.forEach(ZkStore::close);
        zk.close();
    }

    /** A node, and the events of its store. */
    private final class Node {
        private final ZkSession session;
        private final ZkStore store;
        private final List<StoreEvent> events = new CopyOnWriteArrayList<>();

        Node(int id) {
            session = zk.session("node-" + id);
            store = new ZkStore(session, id, () -> false);
            stores.add(store);
            store.start(events::add);
            await(StoreEvent.SessionStarted.class, began -> true);
        }

        <T extends StoreEvent> T await(Class<T> type, Predicate<T> wanted) {
            zk.await(() -> all(type).stream().anyMatch(wanted));
            return all(type).stream().filter(wanted).findFirst().orElseThrow();
        }

        <T extends StoreEvent> List<T> all(Class<T> type) {
            return events.stream().filter(type::isInstance).map(type::cast).toList();
        }

        StoreEvent.Loaded load() {
            events.clear();
            store.runForController();
            return await(StoreEvent.Loaded.class, loaded -> true);
        }

        Term win() {
            return load().term();
        }

        void commit(Term term, long ticket, Write... writes) {
            store.commit(term, ticket, List.of(writes));
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static Write create(String path) {
        return new Write.Create(path, bytes("x"));
    }

    private void make(String path, String data) {
        zk.get(tool.create(path, bytes(data), CreateMode.PERSISTENT));
    }

    private void set(String path, String data) {
        zk.get(tool.set(path, bytes(data), -1));
    }

    private void delete(String path) {
        zk.get(tool.multi(List.of(Op.delete(path, -1))));
    }

    private void makeTopic(String name, String state) {
        make("/brokers/topics/" + name, TOPIC);
        make("/brokers/topics/" + name + "/partitions", "");
        make("/brokers/topics/" + name + "/partitions/0", "");
        make("/brokers/topics/" + name + "/partitions/0/state", state);
    }

    private boolean exists(String path) {
        zk.get(tool.sync(path));
        return zk.get(tool.read(path)).isPresent();
    }

    @Test
    void aTopicOfThisTermThatIsGoneBeforeItWasReadIsReportedWithItsId() {
        Node node = new Node(1);
        String path = "/brokers/topics/brief";

        // In one multi, so that no read comes in between.
        node.commit(node.win(), 1, new Write.Create(path, bytes(TOPIC)), new Write.Delete(path, 0));

        StoreEvent.Observed report =
                node.await(StoreEvent.Observed.class, each -> each.event() instanceof Event.TopicsObserved);
        assertThat(((Event.TopicsObserved) report.event()).topics())
                .singleElement()
                .satisfies(topic -> {
                    assertThat(topic.found()).isEmpty();
                    assertThat(topic.idBefore()).hasToString("WdYo0njZQ7q8V4Qbzl5IYA");
                });
    }

    @Test
    void oneCandidateWinsAndEachTermHasAHigherEpoch() {
        Node one = new Node(1);
        Node other = new Node(2);
        Term first = one.win();
        assertThat(first).isEqualTo(new Term(1, 1, 1));
        other.store.runForController();
        assertThat(other.await(StoreEvent.ElectionLost.class, lost -> true).owner())
                .isEqualTo(OptionalInt.of(1));

        other.events.clear();
        one.store.resign(first);
        other.await(StoreEvent.ControllerObserved.class, seen -> !seen.exists());
        assertThat(other.win()).isEqualTo(new Term(2, 2, 2));
    }

    @Test
    void aNewEpochIsHigherThanAnySeenEvenIfTheStoredOneIsLower() {
        make("/controller_epoch", "20");
        Node node = new Node(1);
        node.await(StoreEvent.EpochObserved.class, seen -> seen.epoch() == 20);
        set("/controller_epoch", "11");
        node.await(StoreEvent.EpochObserved.class, seen -> seen.epoch() == 11);
        assertThat(node.win()).isEqualTo(new Term(1, 21, 2));
    }

    // KAFKA-6082
    @Test
    void aReplacedControllerWritesNothingAndConfirmsNothing() {
        Node deposed = new Node(1);
        Term old = deposed.win();
        delete("/controller");
        new Node(2).win();

        deposed.commit(old, 7);
        deposed.commit(old, 8, create("/brokers/topics/ghost"));

        assertThat(deposed.await(StoreEvent.CommitFailed.class, failed -> failed.ticket() == 7)
                        .reason())
                .contains("fenced");
        // Calls of a session are served in order, so the write is done when this returns.
        zk.get(zk.handle(deposed.session).sync("/"));
        assertThat(deposed.all(StoreEvent.Committed.class)).isEmpty();
        assertThat(exists("/brokers/topics/ghost")).isFalse();
    }

    @Test
    void commitsAreAtomicAndConfirmedInOrder() {
        Node node = new Node(1);
        Term term = node.win();
        for (int ticket = 0; ticket < 20; ticket++) {
            node.commit(
                    term,
                    ticket,
                    create("/brokers/topics/t" + ticket),
                    new Write.Ensure("/brokers/topics/t" + ticket + "/partitions"));
        }
        node.commit(term, 20, new Write.DeleteTree("/brokers/topics/t0"));
        node.commit(term, 21);
        node.await(StoreEvent.Committed.class, done -> done.ticket() == 21);
        assertThat(node.all(StoreEvent.Committed.class))
                .extracting(StoreEvent.Committed::ticket)
                .isSorted()
                .hasSize(22);
        assertThat(exists("/brokers/topics/t19/partitions")).isTrue();
        assertThat(exists("/brokers/topics/t0")).isFalse();
    }

    @Test
    void aFailedCommitWritesNothingAndNoLaterOneSucceeds() {
        make("/brokers/topics/t", TOPIC);
        Node node = new Node(1);
        Term term = node.win();
        node.commit(term, 0, create("/brokers/topics/u"), new Write.Set("/brokers/topics/t", bytes("y"), 7));
        for (int ticket = 1; ticket < 20; ticket++) {
            node.commit(term, ticket, create("/brokers/topics/t" + ticket));
        }
        assertThat(node.await(StoreEvent.CommitCollided.class, collided -> collided.ticket() == 0)
                        .reason())
                .contains("BADVERSION")
                .contains("/brokers/topics/t");
        node.await(StoreEvent.CommitFailed.class, failed -> failed.ticket() == 19);
        assertThat(node.all(StoreEvent.Committed.class)).isEmpty();
        assertThat(exists("/brokers/topics/u")).isFalse();
    }

    @Test
    void aLostConnectionDoesNotEndTheTerm() {
        Node node = new Node(1);
        Term term = node.win();
        List<ZkHandle> again = new CopyOnWriteArrayList<>();
        node.session.addListener(new ZkSession.Listener() {
            @Override
            public void began(ZkHandle handle) {}

            @Override
            public void reconnected(ZkHandle handle) {
                again.add(handle);
            }
        });
        zk.withoutConnection(node.session, () -> {});
        zk.await(() -> !again.isEmpty());
        node.commit(term, 0, create("/brokers/topics/t"));
        node.await(StoreEvent.Committed.class, done -> done.ticket() == 0);
        assertThat(node.all(StoreEvent.SessionExpired.class)).isEmpty();
    }

    @Test
    void anExpiredSessionEndsTheTermAndTheNextOneCanWinAgain() {
        Node node = new Node(1);
        Term term = node.win();
        zk.expire(node.session);
        node.await(StoreEvent.SessionExpired.class, expired -> true);
        node.await(StoreEvent.SessionStarted.class, began -> true);
        node.commit(term, 3, create("/brokers/topics/ghost"));
        node.await(StoreEvent.CommitFailed.class, failed -> failed.ticket() == 3);
        assertThat(node.win().epoch()).isEqualTo(2);
        assertThat(exists("/brokers/topics/ghost")).isFalse();
    }

    @Test
    void aClusterIsLoadedWithItsInvalidZnodesFlagged() {
        makeTopic("good", STATE);
        makeTopic("bad", "garbage");
        make("/brokers/topics/worse", "garbage");
        make("/admin/delete_topics/doomed", "");
        StoreEvent.Loaded loaded = new Node(1).load();
        assertThat(loaded.image().state(new PartitionId("good", 0)).leaderEpoch())
                .isEqualTo(4);
        assertThat(loaded.image().state(new PartitionId("bad", 0)).isUnreadable())
                .isTrue();
        assertThat(loaded.image().topic("worse").orElseThrow().isUnreadable()).isTrue();
        assertThat(loaded.image().deletions()).containsOnlyKeys("doomed");
        assertThat(loaded.unreadable()).hasSize(2);
    }

    // Events missed during a disconnect are not replayed, so the store must read the znodes again.
    @Test
    void requestsAndRepairsDuringADisconnectAreReported() {
        makeTopic("bad", "garbage");
        Node node = new Node(1);
        Term term = node.win();
        zk.withoutConnection(node.session, () -> {
            make("/admin/delete_topics/missed", "");
            set("/brokers/topics/bad/partitions/0/state", STATE);
        });
        node.await(
                StoreEvent.Observed.class,
                seen -> seen.event() instanceof Event.DeletionsObserved observed
                        && observed.topics().contains("missed"));
        node.await(StoreEvent.ImageStale.class, stale -> stale.reason().contains("/brokers/topics/bad"));
        node.commit(term, 0);
        node.await(StoreEvent.Committed.class, done -> done.ticket() == 0);
    }

    private static boolean isAbout(Event event, String topic) {
        return switch (event) {
            case Event.DeletionsObserved deletions -> deletions.topics().contains(topic);
            case Event.TopicsObserved topics ->
                topics.topics().stream().anyMatch(seen -> seen.name().equals(topic));
            default -> false;
        };
    }

    @Test
    void aDeletionMarkerIsReportedAfterItsTopic() {
        Node node = new Node(1);
        node.win();
        for (int i = 0; i < 10; i++) {
            String topic = "t" + i;
            zk.get(tool.create("/brokers/topics/" + topic, bytes(TOPIC), CreateMode.PERSISTENT)
                    .thenCombine(
                            tool.create("/admin/delete_topics/" + topic, bytes(""), CreateMode.PERSISTENT),
                            (one, other) -> true));
            node.await(
                    StoreEvent.Observed.class,
                    seen -> seen.event() instanceof Event.DeletionsObserved observed
                            && observed.topics().contains(topic));
            List<Event> events = node.all(StoreEvent.Observed.class).stream()
                    .map(StoreEvent.Observed::event)
                    .filter(event -> isAbout(event, topic))
                    .toList();
            assertThat(events.get(0)).as("what comes first of %s", topic).isInstanceOf(Event.TopicsObserved.class);
        }
    }

    @Test
    void onlyTheDeadNodeIsRemoved() {
        BrokerRegistrar registrar = new BrokerRegistrar(zk.session("broker"), BrokerZnode.PARENT, epoch -> {});
        long epoch = zk.get(registrar.register(GivenBrokers.broker(2, -1)));
        Node active = new Node(1);
        Term term = active.win();
        Node standby = new Node(3);
        standby.await(StoreEvent.ControllerObserved.class, StoreEvent.ControllerObserved::exists);
        standby.await(StoreEvent.EpochObserved.class, seen -> seen.epoch() == term.epoch());

        active.store.deregisterDeadBroker(term, 2, epoch - 1);
        standby.store.removeDeadController(7);
        standby.store.runForController();
        standby.await(StoreEvent.ElectionLost.class, lost -> true);
        active.commit(term, 0);
        active.await(StoreEvent.Committed.class, done -> done.ticket() == 0);
        assertThat(exists("/brokers/ids/2")).isTrue();

        active.store.deregisterDeadBroker(term, 2, epoch);
        zk.await(() -> registrar.epoch() > epoch);
        standby.store.removeDeadController(1);
        standby.await(StoreEvent.ControllerObserved.class, seen -> !seen.exists());
    }

    @Test
    void aStandbyReplacesADeadControllerInOneStepAndFencesItIfItIsAlive() {
        Node active = new Node(1);
        Term old = active.win();
        Node standby = new Node(3);
        standby.await(StoreEvent.ControllerObserved.class, StoreEvent.ControllerObserved::exists);
        standby.await(StoreEvent.EpochObserved.class, seen -> seen.epoch() == old.epoch());

        standby.store.replaceDeadController(1);

        Term next = standby.await(StoreEvent.Loaded.class, loaded -> true).term();
        assertThat(next).isEqualTo(new Term(3, old.epoch() + 1, old.epochVersion() + 1));
        active.commit(old, 0, create("/brokers/topics/ghost"));
        active.await(StoreEvent.CommitFailed.class, failed -> failed.ticket() == 0);
    }

    @Test
    void anInactiveControllerIsNotReplaced() {
        Node active = new Node(1);
        Term term = active.win();
        Node standby = new Node(3);
        standby.await(StoreEvent.ControllerObserved.class, StoreEvent.ControllerObserved::exists);

        standby.store.replaceDeadController(7);

        standby.await(StoreEvent.ElectionLost.class, lost -> lost.owner().equals(OptionalInt.of(1)));
        active.commit(term, 0);
        active.await(StoreEvent.Committed.class, done -> done.ticket() == 0);
    }

    @Test
    void aBrokerWithATagAndNoRegistrationIsDeregisteredUntilTheTagIsGone() {
        make("/regent", "");
        make(RegistrationTagZnode.PARENT, "");
        make(RegistrationTagZnode.sequencePath(7) + "0", "{\"version\":2}");
        Node node = new Node(1);
        node.await(
                StoreEvent.BrokersObserved.class,
                observed -> observed.deregistered().equals(Set.of(7)));

        node.events.clear();
        delete(RegistrationTagZnode.sequencePath(7) + "0");

        node.await(
                StoreEvent.BrokersObserved.class,
                observed -> observed.deregistered().isEmpty());
    }

    /** Begins a term that records broker 5. */
    private Term recordBroker(Node node) {
        StoreEvent.Loaded loaded = node.load();
        KnownBrokers known = loaded.history()
                .knownBrokers()
                .keptBy(loaded.term().epoch(), new TreeMap<>(Map.of(5, new KnownBrokers.Entry(50, 2))));
        node.commit(
                loaded.term(),
                0,
                new Write.Set(KnownBrokersZnode.PATH, KnownBrokersZnode.encode(known), Write.ANY_VERSION));
        node.await(StoreEvent.Committed.class, done -> done.ticket() == 0);
        return loaded.term();
    }

    private void kafkaHasATermAfter(Term last) {
        delete("/controller");
        zk.get(tool.set("/controller_epoch", bytes(Integer.toString(last.epoch() + 1)), -1));
    }

    @Test
    void knownBrokersOutliveRegentsTermsThatWroteNothing() {
        Node first = new Node(1);
        recordBroker(first);
        first.win();
        Term last = first.win();
        Node standby = new Node(3);
        standby.await(StoreEvent.ControllerObserved.class, StoreEvent.ControllerObserved::exists);
        standby.await(StoreEvent.EpochObserved.class, seen -> seen.epoch() == last.epoch());

        standby.store.replaceDeadController(1);

        StoredHistory history =
                standby.await(StoreEvent.Loaded.class, loaded -> true).history();
        assertThat(history.knownBrokers().has(5, 50)).isTrue();
    }

    @Test
    void knownBrokersAreForgottenAfterATermOfKafkasUntilTheyAreWrittenAgain() {
        Node node = new Node(1);
        kafkaHasATermAfter(recordBroker(node));

        for (int term = 0; term < 2; term++) {
            KnownBrokers known = node.load().history().knownBrokers();
            assertThat(known.isKept()).isFalse();
            assertThat(known.brokers()).isEmpty();
        }

        recordBroker(node);
        node.win();
        assertThat(node.load().history().knownBrokers().has(5, 50)).isTrue();
    }

    @Test
    void knownBrokersWithoutACountHoldOnlyInTheNextTerm() {
        make("/controller_epoch", "7");
        make("/regent", "");
        make(KnownBrokersZnode.PATH, "{\"controller_epoch\":7,\"brokers\":[{\"id\":5,\"epoch\":50}]}");
        Node node = new Node(1);

        assertThat(node.load().history().knownBrokers().has(5, 50)).isTrue();
        assertThat(node.load().history().knownBrokers().isKept()).isFalse();
    }

    @Test
    void aDeadControllerIsReplacedThoughTheCountOfTermsIsMissing() {
        Term old = new Node(1).win();
        Node standby = new Node(3);
        standby.await(StoreEvent.ControllerObserved.class, StoreEvent.ControllerObserved::exists);
        standby.await(StoreEvent.EpochObserved.class, seen -> seen.epoch() == old.epoch());
        delete(TermCountZnode.PATH);

        standby.store.replaceDeadController(1);

        assertThat(standby.await(StoreEvent.Loaded.class, loaded -> true).term().epoch())
                .isEqualTo(old.epoch() + 1);
    }

    @Test
    void aTermBeginsThoughItsHistoryIsGarbage() {
        make("/regent", "");
        make(KnownBrokersZnode.PATH, "garbage");

        StoredHistory history = new Node(1).load().history();

        assertThat(history.isWritable()).isTrue();
        assertThat(history.knownBrokers().isKept()).isFalse();
    }

    @Test
    void aTermKnowsTheMinimumIsrThatEachBrokerIsGiven() {
        make("/config/brokers/<default>", "{\"version\":1,\"config\":{\"min.insync.replicas\":\"2\"}}");
        make("/config/brokers/5", "{\"version\":1,\"config\":{\"min.insync.replicas\":\"1\"}}");

        MinIsrOverrides overrides = new Node(1).load().image().minIsrOverrides();

        assertThat(overrides.on(4)).hasValue(2);
        assertThat(overrides.on(5)).hasValue(1);
    }
}
