package io.regent.controller.zk.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.Write;
import io.regent.controller.core.event.Event;
import io.regent.controller.port.StoreEvent;
import io.regent.zk.client.ZkFixture;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class ZkStoreCommitTest {

    private ZkFixture zk;
    private final StoreProbe probe = new StoreProbe();
    private ZkStore store;
    private Term term;

    @BeforeEach
    void start() throws Exception {
        zk = new ZkFixture().withRoots();
        store = zk.own(new ZkStore(zk.session("writer"), 1, () -> false));
        store.start(probe);
        probe.awaitEvent(StoreEvent.SessionStarted.class);
        store.runForController();
        term = probe.awaitEvent(StoreEvent.Loaded.class).term();
    }

    @AfterEach
    void stop() throws Exception {
        zk.close();
    }

    private static byte[] data(String text) {
        return ZkFixture.bytes(text);
    }

    private void commit(long ticket, Write... writes) {
        store.commit(term, ticket, List.of(writes));
    }

    private void commitAndWait(long ticket, Write... writes) {
        commit(ticket, writes);
        probe.awaitEvent(StoreEvent.Committed.class, done -> done.ticket() == ticket);
    }

    @Test
    void aCommitWritesAllItsZnodes() throws Exception {
        commitAndWait(
                0,
                new Write.Put("/config/topics/t", data("config")),
                new Write.Create("/brokers/topics/t", data("topic")),
                new Write.Ensure("/brokers/topics/t/partitions"),
                new Write.Ensure("/brokers/topics/t/partitions/0"),
                new Write.Create("/brokers/topics/t/partitions/0/state", data("state")));
        assertThat(zk.read("/config/topics/t")).isEqualTo("config");
        assertThat(zk.read("/brokers/topics/t/partitions")).isNull();
        assertThat(zk.read("/brokers/topics/t/partitions/0/state")).isEqualTo("state");
    }

    @Test
    void existingZnodesAreKeptByEnsureAndReplacedByPut() throws Exception {
        zk.create("/config/topics/t", "old");
        zk.create("/brokers/topics/t", "topic");
        zk.create("/brokers/topics/t/partitions", null);
        commitAndWait(
                0,
                new Write.Put("/config/topics/t", data("new")),
                new Write.Ensure("/brokers/topics/t/partitions"),
                new Write.Ensure("/brokers/topics/t/partitions/0"));
        assertThat(zk.read("/config/topics/t")).isEqualTo("new");
        assertThat(zk.exists("/brokers/topics/t/partitions/0")).isTrue();
    }

    @Test
    void aFailedCommitWritesNothing() throws Exception {
        zk.create("/brokers/topics/t", "topic");
        commit(
                0,
                new Write.Create("/brokers/topics/u", data("u")),
                new Write.Set("/brokers/topics/t", data("changed"), 7));
        StoreEvent.CommitCollided failed = probe.awaitEvent(StoreEvent.CommitCollided.class);
        assertThat(failed.reason()).contains("/brokers/topics/t").contains("BADVERSION");
        assertThat(zk.exists("/brokers/topics/u")).isFalse();
        assertThat(zk.read("/brokers/topics/t")).isEqualTo("topic");
    }

    /** Somebody has deleted the topic and created another one, which has the same version. */
    @Test
    void aTopicThatWasReplacedIsNotOverwritten() throws Exception {
        zk.create("/brokers/topics/t", "another");
        commit(
                0,
                new Write.Require("/brokers/topics/t/partitions"),
                new Write.Set("/brokers/topics/t", data("changed"), 0));
        probe.awaitEvent(StoreEvent.CommitCollided.class);
        assertThat(zk.read("/brokers/topics/t")).isEqualTo("another");
    }

    @Test
    void noCommitSucceedsAfterAFailedOne() throws Exception {
        commit(0, new Write.Delete("/brokers/topics/nothing", -1));
        probe.awaitEvent(StoreEvent.CommitCollided.class);

        commit(1, new Write.Create("/brokers/topics/t", data("")));

        probe.awaitEvent(StoreEvent.CommitFailed.class, failed -> failed.ticket() == 1);
        // A session's requests are FIFO: once the store has won again, any earlier write has taken effect.
        store.renewTerm(term);
        probe.awaitEvent(StoreEvent.Elected.class, elected -> !elected.term().equals(term));
        assertThat(zk.exists("/brokers/topics/t")).isFalse();
    }

    @Test
    void commitsInFlightBehindAFailedOneAreNotReportedAsDurable() {
        commit(0, new Write.Delete("/brokers/topics/nothing", -1));
        for (int ticket = 1; ticket <= 40; ticket++) {
            commit(ticket, new Write.Create("/brokers/topics/t" + ticket, data("")));
        }
        probe.awaitEvent(StoreEvent.CommitFailed.class, failed -> failed.ticket() == 40);
        assertThat(probe.all(StoreEvent.Committed.class)).isEmpty();
    }

    @Test
    void aTermIsRenewedInOneStepAfterAConflict() throws Exception {
        zk.create("/brokers/topics/t", "anothers");
        commit(0, new Write.Create("/brokers/topics/t", data("ours")));
        probe.awaitEvent(
                StoreEvent.CommitCollided.class, collided -> collided.term().equals(term));
        long before = zk.stat("/controller").getCzxid();
        probe.forget();

        store.renewTerm(term);

        Term next = probe.awaitEvent(StoreEvent.Elected.class).term();
        assertThat(next.epoch()).isEqualTo(term.epoch() + 1);
        assertThat(zk.stat("/controller").getCzxid())
                .isGreaterThan(before)
                .isEqualTo(zk.stat("/controller_epoch").getMzxid());
        probe.awaitEvent(StoreEvent.Loaded.class, loaded -> loaded.term().equals(next));
        assertThat(probe.all(StoreEvent.ControllerObserved.class)).allMatch(StoreEvent.ControllerObserved::exists);
    }

    @Test
    void commitsAreConfirmedInOrder() {
        for (int ticket = 0; ticket < 100; ticket++) {
            if (ticket % 7 == 3) {
                commit(ticket, new Write.Ensure("/brokers/topics/e" + ticket));
            } else if (ticket % 7 == 5) {
                commit(ticket, new Write.DeleteTree("/brokers/topics/t" + (ticket - 1)));
            } else {
                commit(ticket, new Write.Create("/brokers/topics/t" + ticket, data("x")));
            }
        }
        probe.awaitEvent(StoreEvent.Committed.class, done -> done.ticket() == 99);
        assertThat(probe.all(StoreEvent.Committed.class))
                .extracting(StoreEvent.Committed::ticket)
                .isSorted()
                .hasSize(100);
    }

    @Test
    void aTreeIsDeletedWithUnknownZnodes() throws Exception {
        zk.create("/brokers/topics/t", "topic");
        zk.create("/brokers/topics/t/partitions", null);
        for (int i = 0; i < 300; i++) {
            zk.create("/brokers/topics/t/partitions/" + i, null);
            zk.create("/brokers/topics/t/partitions/" + i + "/state", "s");
        }
        zk.create("/brokers/topics/t/unheard-of", "x");
        zk.create("/admin/delete_topics/t", null);
        commitAndWait(
                0,
                new Write.DeleteTree("/brokers/topics/t"),
                new Write.DeleteTree("/config/topics/t"),
                new Write.Delete("/admin/delete_topics/t", -1));
        assertThat(zk.exists("/brokers/topics/t")).isFalse();
        assertThat(zk.exists("/admin/delete_topics/t")).isFalse();
        probe.awaitObserved(Event.DeletionsObserved.class, seen -> seen.topics().isEmpty());
    }

    @Test
    void aFencedDeletionDeletesNothing() throws Exception {
        zk.create("/brokers/topics/t", "topic");
        zk.set("/controller_epoch", "9");
        commit(0, new Write.DeleteTree("/brokers/topics/t"));
        assertThat(probe.awaitEvent(StoreEvent.CommitFailed.class).reason()).contains("fenced");
        assertThat(zk.exists("/brokers/topics/t")).isTrue();
    }
}
