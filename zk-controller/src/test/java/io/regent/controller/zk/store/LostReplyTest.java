package io.regent.controller.zk.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.GivenBrokers;
import io.regent.controller.Term;
import io.regent.controller.decision.Write;
import io.regent.controller.event.Event;
import io.regent.controller.port.StoreEvent;
import io.regent.controller.zk.registry.BrokerRegistrar;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.zk.client.ZkFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.junit.jupiter.api.Test;

/** Calls that took effect although their reply was lost. */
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

    @Test
    void aCommitWhoseReplyIsLostFailsAndIsNotRepeated() throws Exception {
        Term term = win();
        proxy.loseNextMulti();

        store.commit(term, 3, List.of(new Write.Create("/brokers/topics/t", ZkFixture.bytes("{}"))));

        StoreEvent.CommitFailed failed = probe.awaitEvent(StoreEvent.CommitFailed.class);
        assertThat(failed.ticket()).isEqualTo(3);
        assertThat(failed.reason()).contains("outcome is unknown");
        assertThat(zk.read("/brokers/topics/t")).as("it took effect").isEqualTo("{}");
        assertThat(zk.stat("/brokers/topics/t").getVersion()).isZero();
    }

    @Test
    void noCommitIsReportedAsDurableAfterALostReply() {
        Term term = win();
        proxy.loseNextMulti();
        for (int ticket = 0; ticket < 30; ticket++) {
            store.commit(term, ticket, List.of(new Write.Create("/brokers/topics/t" + ticket, new byte[0])));
        }
        probe.awaitEvent(StoreEvent.CommitFailed.class, failed -> failed.ticket() == 29);
        assertThat(probe.all(StoreEvent.Committed.class)).isEmpty();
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
