package io.regent.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.reading.Logs;
import io.regent.admin.reading.TopicRates;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TopicRatesTest {
    private FakeCluster cluster = new FakeCluster();
    private TopicRates rates = TopicRates.NONE;

    /** Partition 0 gets 10 records a second, and partition 1 gets 100. */
    private double rateAt(long second, int leaderOfLast, boolean lastIsReported) {
        cluster.announce(
                List.of(1, 2),
                List.of(
                        FakeCluster.state("orders", 0, 1, List.of(1), List.of(1)),
                        FakeCluster.state("orders", 1, leaderOfLast, List.of(1, 2), List.of(1, 2))));
        rates = rates.next(
                cluster.metadata.current().topic("orders").orElseThrow(),
                cluster.metadata.current()::isAlive,
                Map.of(0, log(10 * second), 1, lastIsReported ? log(100 * second) : Logs.OfPartition.NOT_KNOWN),
                second * 1_000);
        return rates.recordsPerSecond();
    }

    private static Logs.OfPartition log(long end) {
        return new Logs.OfPartition(OptionalLong.of(end * 10), OptionalLong.of(0), OptionalLong.of(end));
    }

    @BeforeEach
    void write() {
        assertThat(rateAt(0, 1, true)).isNaN();
        assertThat(rateAt(1, 1, true)).isEqualTo(110);
    }

    @Test
    void theRateStaysWhileALeaderChanges() {
        assertThat(rateAt(2, 1, false)).isEqualTo(110);
        assertThat(rateAt(3, -1, false)).isEqualTo(110);
        assertThat(rateAt(4, 2, true)).isEqualTo(110);
    }

    @Test
    void aLeaderThatStaysSilentMakesItUnknownAndNoLeaderMeansNoWrites() {
        assertThat(rateAt(2, 1, false)).isEqualTo(110);
        assertThat(rateAt(2 + TopicRates.BRIDGED_MS / 1_000, 1, false)).isNaN();
        assertThat(rateAt(3 + TopicRates.BRIDGED_MS / 1_000, -1, false)).isEqualTo(10);
        assertThat(rateAt(4 + TopicRates.BRIDGED_MS / 1_000, 3, false))
                .as("with a dead leader")
                .isEqualTo(10);
    }

    @Test
    void aTopicThatIsCreatedAgainStartsAnew() {
        cluster = new FakeCluster();

        assertThat(rateAt(2, 1, true)).isNaN();
    }
}
