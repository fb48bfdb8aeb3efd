package io.regent.controller.link;

import static io.regent.controller.link.Fixtures.broker;
import static io.regent.controller.link.Fixtures.image;
import static io.regent.controller.link.Fixtures.to1;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.common.net.HostResolver;
import io.regent.controller.core.decision.BrokerQuery;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Event;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.port.LinkEvent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LogEnd;
import io.regent.metadata.LogQuestion;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class QueryChannelTest {

    private static final Term TERM = new Term(9, 5, 5);
    private static final long EPOCH = 101;
    private static final BrokerRegistration BROKER = broker(1, EPOCH, 9092);
    private static final PartitionId A0 = new PartitionId("a", 0);
    private static final LogEnd END = new LogEnd(2, 40);

    private final FakeTransport network = new FakeTransport();
    private final List<LinkEvent> events = new ArrayList<>();

    @AutoClose
    private final BrokerChannels link = new BrokerChannels(
            new LinkSettings(9, "PLAINTEXT", 30_000, 100_000_000, Optional.empty()),
            new Connector("PLAINTEXT", HostResolver.SYSTEM),
            network);

    @BeforeEach
    void start() {
        link.start(events::add);
        link.setLiveBrokers(TERM, List.of(BROKER));
    }

    private void queryLogEnds(long number, int partitions) {
        SortedMap<PartitionId, LogQuestion> epochs = new TreeMap<>();
        for (int i = 0; i < partitions; i++) {
            epochs.put(new PartitionId("a", i), new LogQuestion(3, LogQuestion.NO_LIMIT));
        }
        link.query(TERM, new BrokerQuery.LogEnds(1, EPOCH, number, epochs));
        network.run();
    }

    private void respond(Map<PartitionId, LogEnd> ends) {
        network.logEndsReads.remove().ends().complete(new TreeMap<>(ends));
        network.run();
    }

    private static LinkEvent answer(long number, PartitionId partition, LogEnd end) {
        return new LinkEvent.ResponseReceived(
                5, new Event.LogEndsReceived(1, EPOCH, number, new TreeMap<>(Map.of(partition, end))));
    }

    @Test
    void aQueryDelaysNoControlRequestAndItsConnectionClosesAfterwards() {
        queryLogEnds(1, 1);
        link.announce(TERM, to1(image(List.of(BROKER)), PartitionSet.EMPTY, PartitionSet.EMPTY));
        network.run();
        assertThat(events).containsExactly(new LinkEvent.AllAcknowledged(5));
        assertThat(network.openConnections()).isEqualTo(2);

        respond(Map.of(A0, END));
        assertThat(events).endsWith(answer(1, A0, END));
        assertThat(network.openConnections()).isEqualTo(1);
    }

    @Test
    void failingPartitionsAreRepeatedAfterABackOffAndDoNotHoldBackOthers() {
        PartitionId last = new PartitionId("a", QueryChannel.MAX_PARTITIONS);
        queryLogEnds(1, QueryChannel.MAX_PARTITIONS + 1);
        assertThat(network.logEndsReads.element().asked()).hasSize(QueryChannel.MAX_PARTITIONS);
        respond(Map.of());
        assertThat(network.logEndsReads.element().asked()).containsOnlyKeys(last);
        respond(Map.of(last, END));
        assertThat(network.logEndsReads).isEmpty();

        network.passTime();
        respond(Map.of(A0, END));
        assertThat(events).containsExactly(answer(1, last, END), answer(1, A0, END));
    }

    @Test
    void aNewerQueryIsNotAnsweredWithWhatWasReadBeforeIt() {
        queryLogEnds(1, 1);
        queryLogEnds(2, 1);
        respond(Map.of(A0, new LogEnd(1, 7)));
        respond(Map.of(A0, END));
        assertThat(events).containsExactly(answer(2, A0, END));
    }

    @Test
    void everyQueryOfTheSettingsGetsAFreshAnswer() {
        for (int i = 0; i < 2; i++) {
            link.query(TERM, new BrokerQuery.Settings(1, EPOCH));
            network.run();
        }
        for (int minIsr : List.of(2, 3)) {
            network.minIsrReads.remove().complete(minIsr);
            network.run();
        }
        assertThat(events)
                .containsExactly(
                        new LinkEvent.ResponseReceived(5, new Event.SettingsReceived(1, EPOCH, 2)),
                        new LinkEvent.ResponseReceived(5, new Event.SettingsReceived(1, EPOCH, 3)));
    }

    @Test
    void deniedSettingsAreReportedAsUnknownAndAskedForAgainUntilTheyAreKnown() {
        link.query(TERM, new BrokerQuery.Settings(1, EPOCH));
        network.run();
        for (int minIsr : List.of(KnownBrokers.UNKNOWN_MIN_ISR, 2)) {
            network.minIsrReads.remove().complete(minIsr);
            network.run();
            assertThat(events)
                    .endsWith(new LinkEvent.ResponseReceived(5, new Event.SettingsReceived(1, EPOCH, minIsr)));
            network.passTime();
        }
        assertThat(network.minIsrReads).isEmpty();
    }

    @Test
    void aQuerySurvivesRefusedAndLostConnections() {
        network.isReachable = false;
        queryLogEnds(1, 1);
        network.isReachable = true;
        network.passTime();
        network.logEndsReads.remove().ends().completeExceptionally(new IOException("lost"));
        network.passTime();
        network.passTime();
        respond(Map.of(A0, END));
        assertThat(events).containsExactly(answer(1, A0, END));
    }

    @Test
    void queriesEndWithTheRegistration() {
        queryLogEnds(1, 1);
        link.setLiveBrokers(TERM, List.of(BROKER.withEpoch(202)));
        queryLogEnds(2, 1);
        respond(Map.of(A0, END));
        network.passTime();
        assertThat(events).isEmpty();
        assertThat(network.logEndsReads).isEmpty();
        assertThat(network.openConnections()).isEqualTo(1);
    }
}
