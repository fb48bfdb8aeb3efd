package io.regent.controller.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.Controller;
import io.regent.controller.core.GivenBrokers;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.decision.TestSettings;
import io.regent.controller.port.Candidacy;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.PartitionSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a new controller announces before it has loaded the cluster. */
class ControllerAnnouncementTest extends LoopFixture {

    private static final int NODE = 2;
    private static final Term TERM = new Term(NODE, 5, 4);

    @BeforeEach
    void start() {
        start(
                NODE,
                Candidacy.ORDINARY,
                false,
                term -> Core.of(new Controller(TestSettings.DEFAULTS, term, OptionalInt.empty()), Set::of));
        deliver(new StoreEvent.SessionStarted());
    }

    private static StoreEvent.BrokersObserved observed(int... ids) {
        return new StoreEvent.BrokersObserved(
                IntStream.of(ids).mapToObj(ControllerAnnouncementTest::broker).toList());
    }

    private static BrokerRegistration broker(int id) {
        return GivenBrokers.broker(id, 100 + id);
    }

    @Test
    void theNewControllerIsAnnouncedWhileTheClusterIsBeingLoaded() {
        deliver(observed(1, 3), new StoreEvent.Elected(TERM));

        assertThat(link.brokers).containsExactly(1, 3);
        assertThat(link.announced).singleElement().satisfies(sent -> {
            assertThat(sent.updateMetadata()).isEqualTo(Map.of(1, PartitionSet.EMPTY, 3, PartitionSet.EMPTY));
            assertThat(sent.image().brokers()).containsOnlyKeys(1, 3);
            assertThat(sent.leaderAndIsr()).isEmpty();
        });
    }

    @Test
    void brokersObservedAfterTheElectionGetTheAnnouncementThen() {
        deliver(new StoreEvent.Elected(TERM));
        assertThat(link.announced).isEmpty();

        deliver(observed(1));

        assertThat(link.brokers).containsExactly(1);
        assertThat(link.announced).hasSize(1);
    }

    @Test
    void theAnnouncementLeavesOutADeadBrokerThatIsStillRegistered() {
        deliver(observed(1, 3), new StoreEvent.Elected(TERM));
        peers.die(3, 103);
        run();

        deliver(observed(1, 3));

        assertThat(link.announced.getLast().image().brokers()).containsOnlyKeys(1);
    }
}
