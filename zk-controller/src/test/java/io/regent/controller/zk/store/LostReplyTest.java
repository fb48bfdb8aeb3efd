package io.regent.controller.zk.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.Write;
import io.regent.controller.core.event.Event;
import io.regent.controller.port.StoreEvent;
import io.regent.controller.zk.registry.BrokerRegistrar;
import io.regent.metadata.EpochFloors;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.metadata.znode.CommitCountZnode;
import io.regent.metadata.znode.EpochFloorsZnode;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.client.ZooKeeperSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Calls that took effect although their reply was lost. */
@Tag("thorough")
class LostReplyTest extends LossyStore {

    private Term win() {
        store.runForController();
        return probe.awaitEvent(StoreEvent.Loaded.class).term();
    }

    @Test
    void anElectionWonWithALostReplyIsWon() throws Exception {
        zk.create("/controller_epoch", "6");
        proxy.loseNextMulti();

        Term term = win();

        assertThat(proxy.losses()).isEqualTo(1);
        assertThat(term).isEqualTo(new Term(1, 7, 1));
        assertThat(zk.read("/controller_epoch")).isEqualTo("7");
        store.commit(term, 0, List.of(new Write.Create("/brokers/topics/t", ZkFixture.bytes("{}"))));
        probe.awaitEvent(StoreEvent.Committed.class);
    }

    @Test
    void anElectionOutlastsManyLostConnections() throws Exception {
        zk.create("/controller_epoch", "6");
        proxy.loseNext(OpCode.multiRead, 12);

        assertThat(win()).isEqualTo(new Term(1, 7, 1));
        assertThat(proxy.losses()).isEqualTo(12);
    }

    /** Wins, and waits until the term writes without further preparation. */
    private Term winAndWrite() {
        Term term = win();
        store.commit(term, -1, List.of());
        probe.awaitEvent(StoreEvent.Committed.class);
        probe.forget();
        return term;
    }

    private static List<Write> create(String name) {
        return List.of(new Write.Create("/" + name, ZkFixture.bytes("{}")));
    }

    @Test
    void aCommitWhoseReplyIsLostIsConfirmedAndNotAppliedTwice() throws Exception {
        zk.create("/t", "old");
        Term term = winAndWrite();
        proxy.loseNextMulti();

        store.commit(term, 3, List.of(new Write.Set("/t", ZkFixture.bytes("new"), Write.ANY_VERSION)));

        assertThat(probe.awaitEvent(StoreEvent.Committed.class).ticket()).isEqualTo(3);
        assertThat(proxy.losses()).isEqualTo(1);
        assertThat(zk.stat("/t").getVersion()).isEqualTo(1);
    }

    @Test
    void commitsAreConfirmedInOrderAlthoughEachConnectionLosesAReply() throws Exception {
        Term term = winAndWrite();
        proxy.loseNext(OpCode.multi, 3);

        for (int ticket = 0; ticket < 60; ticket++) {
            String path = "/t" + ticket;
            store.commit(term, ticket, ticket % 7 == 3 ? List.of(new Write.Ensure(path)) : create("t" + ticket));
        }

        probe.awaitEvent(StoreEvent.Committed.class, committed -> committed.ticket() == 59);
        assertThat(proxy.losses()).isEqualTo(3);
        assertThat(probe.all(StoreEvent.Committed.class))
                .extracting(StoreEvent.Committed::ticket)
                .isEqualTo(LongStream.range(0, 60).boxed().toList());
        assertThat(zk.admin.getChildren("/", false))
                .filteredOn(name -> name.startsWith("t"))
                .hasSize(60);
    }

    @Test
    void aCommitThatNeverArrivedIsSentAgain() throws Exception {
        Term term = winAndWrite();
        proxy.partition();
        store.commit(term, 0, create("t"));
        await().until(() -> session.state() == ZooKeeperSession.State.CONNECTING);
        proxy.restore();

        probe.awaitEvent(StoreEvent.Committed.class);
        assertThat(zk.exists("/t")).isTrue();
    }

    @Test
    void aRefusalWhoseReplyIsLostIsNotTakenForSuccess() throws Exception {
        zk.create("/t", "another");
        Term term = winAndWrite();
        proxy.loseNextMulti();

        store.commit(term, 0, create("t"));
        store.commit(term, 1, create("u"));

        assertThat(probe.awaitEvent(StoreEvent.CommitCollided.class).ticket()).isZero();
        assertThat(probe.all(StoreEvent.Committed.class)).isEmpty();
        assertThat(zk.exists("/u")).isFalse();
    }

    @Test
    void theNextControllersCommitIsNotTakenForTheLostOne() throws Exception {
        Term term = winAndWrite();
        proxy.partition();
        store.commit(term, 0, create("t"));
        zk.set("/controller_epoch", "2");
        zk.admin.setData(CommitCountZnode.PATH, CommitCountZnode.encode(2, 2), -1);
        proxy.restore();

        probe.awaitEvent(StoreEvent.CommitFailed.class);
        assertThat(probe.all(StoreEvent.Committed.class)).isEmpty();
        assertThat(zk.exists("/t")).isFalse();
    }

    @Test
    void aCommitThatBreaksEachConnectionFails() {
        Term term = winAndWrite();

        store.commit(term, 0, List.of(new Write.Create("/huge", new byte[2 << 20])));

        assertThat(probe.awaitEvent(StoreEvent.CommitFailed.class).reason()).contains("outcome is unknown");
    }

    @Test
    void aTermThatMayNotCountItsCommitsWritesButFailsOnALostReply() throws Exception {
        zk.create("/regent", null);
        zk.admin.setACL("/regent", ZooDefs.Ids.READ_ACL_UNSAFE, -1);
        Term term = winAndWrite();
        proxy.loseNextMulti();

        store.commit(term, 0, create("t"));

        assertThat(probe.awaitEvent(StoreEvent.CommitFailed.class).reason()).contains("outcome is unknown");
    }

    @Test
    void aTermThatMayOnlyReadTheCounterWritesEachCommitOnce() throws Exception {
        zk.create("/t", "old");
        zk.create("/regent", null);
        zk.create(CommitCountZnode.PATH, null);
        zk.admin.setACL(CommitCountZnode.PATH, ZooDefs.Ids.READ_ACL_UNSAFE, -1);
        Term term = win();

        store.commit(term, 0, List.of(new Write.Set("/t", ZkFixture.bytes("new"), Write.ANY_VERSION)));
        store.commit(term, 1, create("u"));
        store.commit(term, 2, List.of(new Write.Ensure("/u"), new Write.Ensure("/v")));

        probe.awaitEvent(StoreEvent.Committed.class, committed -> committed.ticket() == 2);
        assertThat(probe.all(StoreEvent.Committed.class))
                .extracting(StoreEvent.Committed::ticket)
                .containsExactly(0L, 1L, 2L);
        assertThat(zk.stat("/t").getVersion()).isEqualTo(1);
        assertThat(zk.exists("/v")).isTrue();
    }

    @Test
    void aTermThatMayOnlyReadTheEpochFloorsWritesAllElseOnce() throws Exception {
        zk.create("/t", "old");
        zk.create("/regent", null);
        zk.create(EpochFloorsZnode.PATH, null);
        zk.admin.setACL(EpochFloorsZnode.PATH, ZooDefs.Ids.READ_ACL_UNSAFE, -1);
        Term term = win();
        List<Write> floors = List.of(new Write.Put(EpochFloorsZnode.PATH, ZkFixture.bytes("new")));

        store.commit(term, 0, floors);
        store.commit(term, 1, List.of(new Write.Set("/t", ZkFixture.bytes("new"), Write.ANY_VERSION)));
        store.commit(term, 2, floors);

        probe.awaitEvent(StoreEvent.Committed.class, committed -> committed.ticket() == 2);
        assertThat(probe.all(StoreEvent.Committed.class))
                .extracting(StoreEvent.Committed::ticket)
                .containsExactly(0L, 1L, 2L);
        assertThat(zk.stat("/t").getVersion()).isEqualTo(1);
    }

    @Test
    void aTermThatMayNotReadTheEpochFloorsLoadsAndWrites() throws Exception {
        zk.create("/regent", null);
        zk.create(EpochFloorsZnode.PATH, null);
        zk.admin.setACL(
                EpochFloorsZnode.PATH,
                new ArrayList<>(List.of(new ACL(ZooDefs.Perms.ADMIN, ZooDefs.Ids.ANYONE_ID_UNSAFE))),
                -1);

        assertWorksWithoutEpochFloors();
    }

    @Test
    void aTermOverwritesEpochFloorsThatItCannotParse() throws Exception {
        zk.create("/regent", null);
        zk.create(EpochFloorsZnode.PATH, "garbage");

        assertWorksWithoutEpochFloors();
        assertThat(zk.stat(EpochFloorsZnode.PATH).getVersion()).isEqualTo(1);
    }

    private void assertWorksWithoutEpochFloors() {
        Term term = win();
        assertThat(probe.awaitEvent(
                                StoreEvent.Loaded.class, loaded -> loaded.term().equals(term))
                        .history()
                        .epochFloors())
                .isEqualTo(EpochFloors.NONE);
        store.commit(term, 0, List.of(new Write.Put(EpochFloorsZnode.PATH, ZkFixture.bytes("new"))));
        probe.awaitEvent(StoreEvent.Committed.class, committed -> committed.ticket() == 0);
    }

    @Test
    void theNextTermLoadsTheEpochFloors() {
        Term term = winAndWrite();
        EpochFloors floors = new EpochFloors(Map.of("orders", 3));
        store.commit(term, 7, List.of(new Write.Put(EpochFloorsZnode.PATH, EpochFloorsZnode.encode(floors))));
        probe.awaitEvent(StoreEvent.Committed.class, committed -> committed.ticket() == 7);

        store.renewTerm(term);

        StoreEvent.Loaded next = probe.awaitEvent(
                StoreEvent.Loaded.class, loaded -> !loaded.term().equals(term));
        assertThat(next.history().epochFloors()).isEqualTo(floors);
    }

    @Test
    void aResignationThatNeverArrivedIsRepeated() {
        Term term = winAndWrite();
        proxy.partition();
        store.resign(term);
        await().until(() -> session.state() == ZooKeeperSession.State.CONNECTING);
        proxy.restore();

        await().until(() -> !zk.exists("/controller"));
        assertThat(probe.all(StoreEvent.SessionExpired.class)).isEmpty();
    }

    @Test
    void aNodeResignsAlthoughTheEpochWasChangedByHand() throws Exception {
        Term term = winAndWrite();
        zk.set("/controller_epoch", "9");

        store.resign(term);

        await().until(() -> !zk.exists("/controller"));
    }

    @Test
    void aNodeCanBeElectedAgainAfterALostResignation() throws Exception {
        Term term = win();
        proxy.loseNextMulti();
        store.resign(term);
        store.runForController();
        assertThat(probe.awaitEvent(
                                StoreEvent.Loaded.class, loaded -> loaded.term().epoch() == 2)
                        .term())
                .isEqualTo(new Term(1, 2, 2));
        assertThat(zk.exists("/controller")).isTrue();
    }

    // KAFKA-14845
    @Test
    void aRegistrationWhoseReplyIsLostIsKept() throws Exception {
        List<Long> epochs = new ArrayList<>();
        BrokerRegistrar registrar = new BrokerRegistrar(session, BrokerZnode.PARENT, epochs::add);
        proxy.loseNextMulti();

        long epoch = registrar
                .register(GivenBrokers.broker(1, -1, GivenBrokers.plaintext(19092)))
                .get(20, TimeUnit.SECONDS);

        assertThat(proxy.losses()).isEqualTo(1);
        assertThat(zk.stat("/brokers/ids/1").getCzxid()).isEqualTo(epoch);
        assertThat(zk.stat("/brokers/ids/1").getVersion()).isEqualTo(1);
        assertThat(epochs).containsExactly(epoch);
    }

    // KAFKA-13461
    @Test
    void aReconnectedSessionKeepsItsTermAndReadsMissedChanges() throws Exception {
        Term term = win();
        proxy.partition();
        zk.create("/admin/delete_topics/missed", null);
        proxy.restore();

        probe.awaitObserved(Event.DeletionsObserved.class, seen -> seen.topics().contains("missed"));
        store.commit(term, 0, List.of(new Write.Create("/brokers/topics/t", new byte[0])));
        probe.awaitEvent(StoreEvent.Committed.class);
        assertThat(probe.all(StoreEvent.SessionExpired.class)).isEmpty();
    }
}
