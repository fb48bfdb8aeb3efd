package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.StoredHistory;
import io.regent.controller.election.Incumbent;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the controller does when its term is current but its image differs from ZooKeeper. */
class RenewalTest extends LoopFixture {

    private static final int NODE = 2;

    private final List<CompletableFuture<ControllerResponse>> asked = new ArrayList<>();
    private int epoch;

    @BeforeEach
    void becomeActive() {
        start(NODE, Candidacy.ORDINARY, false, term -> new ScriptedCore());
        deliver(new StoreEvent.SessionStarted());
        beElected();
    }

    private void beElected() {
        epoch++;
        BrokerRegistration broker = GivenBrokers.broker(1, 101);
        ClusterImage image = ClusterImage.of(List.of(broker), List.of(), Set.of());
        deliver(new StoreEvent.Elected(term()));
        deliver(new StoreEvent.Loaded(term(), image, new TreeMap<>(), List.of(), StoredHistory.NONE));
    }

    private Term term() {
        return new Term(NODE, epoch, epoch);
    }

    private void collide() {
        asked.add(loop.submit(new ControllerRequests.Shutdown(1, ControllerRequests.ANY_EPOCH)));
        run();
        long ticket = store.commits.getLast().ticket();
        deliver(new StoreEvent.CommitCollided(term(), ticket, "NODEEXISTS at /brokers/topics/orders"));
    }

    @Test
    void aCollidingCommitRenewsTheTermWithoutGivingUpTheController() {
        collide();

        assertThat(store.renewals).containsExactly(term());
        assertThat(store.resignations).isEmpty();
        assertThat(link.endedTerms).isEqualTo(1);
        assertThat(loop.status().active()).isFalse();
        assertThat(asked).singleElement().matches(CompletableFuture::isCompletedExceptionally);

        deliver(new StoreEvent.ControllerObserved(true, OptionalInt.of(NODE), true));
        beElected();
        assertThat(loop.status().active()).isTrue();
        assertThat(store.elections).as("elections in which another could win").isEqualTo(1);
    }

    @Test
    void aRepairedZnodeRenewsTheTermWithoutGivingUpTheController() {
        deliver(new StoreEvent.ImageStale("znode /brokers/topics/orders has changed"));
        assertThat(store.renewals).containsExactly(term());
        assertThat(store.resignations).isEmpty();
    }

    @Test
    void aCollisionOfAnEarlierTermIsIgnored() {
        Term first = term();
        collide();
        beElected();
        deliver(new StoreEvent.CommitCollided(first, 0, "late"));
        assertThat(loop.status().active()).isTrue();
        assertThat(store.renewals).containsExactly(first);
    }

    @Test
    void aNodeWhoseCommitsKeepCollidingResigns() {
        for (int i = 0; i < Incumbent.MAX_RENEWALS; i++) {
            collide();
            beElected();
        }
        assertThat(store.renewals).hasSize(Incumbent.MAX_RENEWALS);
        assertThat(store.resignations).isEmpty();

        collide();
        assertThat(store.renewals).hasSize(Incumbent.MAX_RENEWALS);
        assertThat(store.resignations).containsExactly(term());
    }
}
