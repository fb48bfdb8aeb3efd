package io.regent.broker.cluster.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.cluster.clock.RemoteTime.Now;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;

class PeerClocksTest {
    private static final long OWN_MS = 1_000_000;
    private static final PeerClocks.Query KAFKA = broker -> Optional.empty();
    private static final PeerClocks.Query DEAD = broker -> {
        throw new IOException("refused");
    };

    @Test
    void theFirstBrokerThatAgreesEndsTheSearch() {
        assertThat(ask(at(0), DEAD, KAFKA, at(OWN_MS + 1), at(OWN_MS))
                        .orElseThrow()
                        .times())
                .extracting(RemoteTime::owner)
                .containsExactly("broker 0", "broker 3");
    }

    @Test
    void aBrokerOnTheOwnHostConfirmsNothing() {
        assertThat(ask(at(OWN_MS)).orElseThrow().agreed()).isEmpty();
        assertThat(ask(DEAD, at(OWN_MS)).orElseThrow().agreed()).isPresent();
    }

    @Test
    void thereIsNothingToCompareBesideKafka() {
        assertThat(ask(KAFKA, DEAD)).contains(new ClockSource.Silent());
    }

    @Test
    void aBrokerThatIsCutOffLearnsNothing() {
        assertThat(ask(DEAD, DEAD)).isEmpty();
    }

    @Test
    void aFewBrokersAreAskedAndOtherHostsArePreferred() {
        assertThat(PeerClocks.witnesses(brokers(20), "host0"))
                .hasSize(PeerClocks.MAX_ASKED)
                .noneMatch(node -> node.id() == 0);
        assertThat(PeerClocks.witnesses(brokers(1), "host0")).hasSize(1);
    }

    private static PeerClocks.Query at(long timeMs) {
        return broker -> Optional.of(timeMs);
    }

    private static List<Node> brokers(int count) {
        return IntStream.range(0, count)
                .mapToObj(id -> new Node(id, "host" + id, 1))
                .toList();
    }

    private static Optional<ClockSource> ask(PeerClocks.Query... each) {
        return PeerClocks.askEach(
                        brokers(each.length),
                        "host0",
                        broker -> each[broker.id()].timeOf(broker),
                        () -> new Now(OWN_MS, 0, 0, 0))
                .map(transition -> transition.apply(new ClockSource.Alone()));
    }
}
