package io.regent.controller.zk.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.Write;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.metadata.znode.TermCountZnode;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.client.ZooKeeperSession;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class ZkStoreElectionTest {

    private ZkFixture zk;

    private record Node(ZooKeeperSession session, ZkStore store, StoreProbe probe) {}

    @BeforeEach
    void start() throws Exception {
        zk = new ZkFixture().withRoots();
    }

    @AfterEach
    void stop() throws Exception {
        zk.close();
    }

    private Node node(int id) {
        return node(id, false);
    }

    private Node node(int id, boolean idIsOurs) {
        ZooKeeperSession session = zk.session("node-" + id);
        ZkStore store = zk.own(new ZkStore(session, id, () -> idIsOurs));
        StoreProbe probe = new StoreProbe();
        store.start(probe);
        probe.awaitEvent(StoreEvent.SessionStarted.class);
        return new Node(session, store, probe);
    }

    private static Term win(Node node) {
        node.store().runForController();
        return node.probe().awaitEvent(StoreEvent.Loaded.class).term();
    }

    @Test
    void oneOfSeveralCandidatesIsElected() {
        List<Node> nodes = new ArrayList<>();
        for (int id = 1; id <= 5; id++) {
            nodes.add(node(id));
        }
        nodes.forEach(node -> node.store().runForController());

        StoreEvent.ElectionLost lost = null;
        int winners = 0;
        for (Node node : nodes) {
            StoreEvent outcome = node.probe()
                    .awaitEvent(
                            StoreEvent.class,
                            event -> event instanceof StoreEvent.Elected || event instanceof StoreEvent.ElectionLost);
            if (outcome instanceof StoreEvent.ElectionLost one) {
                lost = one;
            } else {
                winners++;
            }
        }
        assertThat(winners).isEqualTo(1);
        assertThat(lost.owner()).isPresent();
    }

    @Test
    void theControllerEpochStartsAtOneAndRisesWithEachTerm() throws Exception {
        Node first = node(1);
        Term term = win(first);
        assertThat(term).isEqualTo(new Term(1, 1, 1));
        assertThat(zk.read("/controller_epoch")).isEqualTo("1");
        assertThat(zk.stat("/controller").getEphemeralOwner()).isNotZero();
        assertThat(zk.read("/controller"))
                .matches("\\{\"version\":2,\"brokerid\":1,\"timestamp\":\"\\d+\",\"kraftControllerEpoch\":-1}");

        Node second = node(2);
        second.store().runForController();
        assertThat(second.probe().awaitEvent(StoreEvent.ElectionLost.class).owner())
                .isEqualTo(OptionalInt.of(1));

        first.store().resign(term);
        second.probe().awaitEvent(StoreEvent.ControllerObserved.class, event -> !event.exists());
        assertThat(win(second)).isEqualTo(new Term(2, 2, 2));
        second.probe().awaitEvent(StoreEvent.EpochObserved.class, event -> event.epoch() == 2);
    }

    /**
     * KIP-866: not even one with this broker's id, which would be stale if it were not from a KRaft controller, nor one
     * found dead.
     */
    @Test
    void aKraftControllerIsNotReplaced() throws Exception {
        String kraft = "{\"version\":2,\"brokerid\":1,\"timestamp\":\"1\",\"kraftControllerEpoch\":5}";
        zk.create("/controller", kraft);
        StoreProbe probe = new StoreProbe();
        ZkStore store = zk.own(new ZkStore(zk.session("zk-node"), 1, () -> true));
        store.start(probe);
        probe.awaitEvent(StoreEvent.SessionStarted.class);
        assertThat(probe.awaitEvent(StoreEvent.KRaftControllerObserved.class).controllerId())
                .isEqualTo(1);
        store.removeDeadController(1);
        List<Runnable> elections =
                List.of(store::runForController, () -> store.takeOverFrom(1), () -> store.replaceDeadController(1));
        for (Runnable election : elections) {
            probe.forget();
            election.run();
            assertThat(probe.awaitEvent(StoreEvent.ElectionLost.class).owner()).isEmpty();
        }
        assertThat(zk.read("/controller")).isEqualTo(kraft);
    }

    @Test
    void aPreferredNodeReplacesTheControllerInOneStep() throws Exception {
        Node first = node(1);
        Term old = win(first);
        Node preferred = node(9);

        preferred.store().takeOverFrom(1);

        Term term = preferred.probe().awaitEvent(StoreEvent.Loaded.class).term();
        assertThat(term).isEqualTo(new Term(9, 2, 2));
        assertThat(zk.read("/controller")).contains("\"brokerid\":9");
        first.probe()
                .awaitEvent(
                        StoreEvent.ControllerObserved.class,
                        event -> event.owner().equals(OptionalInt.of(9)) && !event.ours());
        first.store().commit(old, 1, List.of(new Write.Create("/brokers/topics/ghost", ZkFixture.bytes("{}"))));
        first.probe().awaitEvent(StoreEvent.CommitFailed.class);
    }

    @Test
    void onlyTheNamedControllerIsReplaced() throws Exception {
        win(node(2));
        Node preferred = node(9);

        preferred.store().takeOverFrom(1);

        assertThat(preferred.probe().awaitEvent(StoreEvent.ElectionLost.class).owner())
                .isEqualTo(OptionalInt.of(2));
        assertThat(zk.read("/controller_epoch")).isEqualTo("1");
        assertThat(zk.read("/controller")).contains("\"brokerid\":2");
    }

    // KAFKA-6082
    @Test
    void aDeposedControllerWritesNothing() throws Exception {
        Node deposed = node(1);
        Term old = win(deposed);
        zk.delete("/controller");
        Term term = win(node(2));

        deposed.store().commit(old, 7, List.of(new Write.Create("/brokers/topics/ghost", ZkFixture.bytes("{}"))));

        StoreEvent.CommitFailed failed = deposed.probe().awaitEvent(StoreEvent.CommitFailed.class);
        assertThat(failed.ticket()).isEqualTo(7);
        assertThat(failed.reason()).contains("fenced");
        assertThat(zk.exists("/brokers/topics/ghost")).isFalse();
        assertThat(term.epoch()).isEqualTo(2);
    }

    @Test
    void aDeposedControllerDoesNotResignForItsSuccessor() throws Exception {
        Node deposed = node(1);
        Term old = win(deposed);
        zk.delete("/controller");
        win(node(2));
        long successor = zk.stat("/controller").getCzxid();

        deposed.store().resign(old);
        // Calls of a session are served in order, so the resignation is done when this election ends.
        deposed.store().runForController();
        deposed.probe().awaitEvent(StoreEvent.ElectionLost.class);

        assertThat(zk.stat("/controller").getCzxid()).isEqualTo(successor);
    }

    // KAFKA-13407
    @Test
    void aStaleControllerZnodeOfThisSessionIsReplaced() throws Exception {
        Node node = node(1);
        win(node);
        node.probe().forget();

        // The loop runs for controller only while it has no term.
        assertThat(win(node)).isEqualTo(new Term(1, 2, 2));
        assertThat(zk.read("/controller_epoch")).isEqualTo("2");
    }

    @Test
    void aControllerZnodeOfAnEarlierProcessIsReplacedOnceThisNodeIsRegistered() throws Exception {
        zk.createEphemeral("/controller", new String(ControllerZnode.encode(1, 0), StandardCharsets.UTF_8));
        zk.create("/controller_epoch", "4");

        Node notYet = node(1, false);
        notYet.store().runForController();
        assertThat(notYet.probe().awaitEvent(StoreEvent.ElectionLost.class).owner())
                .isEqualTo(OptionalInt.of(1));

        assertThat(win(node(1, true)).epoch()).isEqualTo(5);
    }

    @Test
    void aNodeThatMayNotCountItsTermIsElected() throws Exception {
        Node node = node(1);
        win(node);
        node.probe().forget();
        zk.admin.setACL(TermCountZnode.PATH, ZooDefs.Ids.READ_ACL_UNSAFE, -1);

        assertThat(win(node).epoch()).isEqualTo(2);
        assertThat(zk.stat(TermCountZnode.PATH).getVersion()).isZero();
    }

    @Test
    void anInvalidControllerEpochFailsTheElectionUntilRepaired() throws Exception {
        zk.create("/controller_epoch", "garbage");
        Node node = node(1);
        node.store().runForController();
        assertThat(node.probe().awaitEvent(StoreEvent.ElectionFailed.class).reason())
                .contains("/controller_epoch")
                .contains("garbage");

        zk.set("/controller_epoch", "17");
        node.probe().awaitEvent(StoreEvent.EpochObserved.class, event -> event.epoch() == 17);
        assertThat(win(node).epoch()).isEqualTo(18);
    }

    @Test
    void anInvalidControllerZnodeIsNotReplaced() throws Exception {
        zk.create("/controller", "garbage");
        Node node = node(1);
        node.store().runForController();
        assertThat(node.probe().awaitEvent(StoreEvent.ElectionLost.class).owner())
                .isEmpty();

        zk.delete("/controller");
        node.probe().awaitEvent(StoreEvent.ControllerObserved.class, event -> !event.exists());
        assertThat(win(node).epoch()).isEqualTo(1);
    }

    @Test
    void aSessionThatExpiredIsANewLife() throws Exception {
        Node node = node(1);
        win(node);
        node.probe().forget();

        zk.expire(node.session());

        node.probe().awaitEvent(StoreEvent.SessionExpired.class);
        node.probe().awaitEvent(StoreEvent.SessionStarted.class);
        assertThat(win(node).epoch()).isEqualTo(2);
    }
}
