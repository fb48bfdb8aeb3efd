package io.regent.lab.traffic.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.lab.paired.CpuTime;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeriesTest {
    /** One second with this many requests of one latency, for 200 ms of work and 100 ms of compiling. */
    private static Sample second(int requests, int latencyMicros) {
        Tally tally = new Tally(requests, requests, 1_000_000_000, Tally.newHistogram());
        tally.micros().recordValueWithCount(latencyMicros, requests);
        return new Sample(tally, Usage.NONE, new CpuTime(300_000_000, 100_000_000));
    }

    @Test
    void aSystemThatFallsBehindThePaceHasNoCostAndNoLatencyAtThatPace() {
        Series series = new Series(5_000, List.of(second(4_000, 700)));

        assertThat(series.readAtPace(Sample::cpuMicros)).isEqualTo(Score.NOT_SUSTAINED);
        assertThat(series.latencyMicros(99)).isEqualTo(Score.NOT_SUSTAINED);
    }

    @Test
    void oneSlowRoundDoesNotTakeAwayTheFiguresOfASystemThatKeepsUp() {
        Series series = new Series(1_000, List.of(second(1_000, 700), second(1_000, 700), second(800, 2_000)));

        assertThat(series.readAtPace(Sample::cpuMicros).rounds()).containsExactly(200.0, 200.0, 250.0);
        assertThat(series.latencyMicros(50)).isEqualTo(new Score(700, List.of(700.0, 700.0, 2_000.0)));
    }
}
