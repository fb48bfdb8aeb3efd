package io.regent.lab.traffic.workload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SampleTest {
    @Test
    void aSystemThatFallsBehindThePaceHasNoCostAtThatPace() {
        Sample sample =
                new Sample(new Tally(4_000, 4_000, 1_000_000_000, Tally.newHistogram()), new Usage(200, 0, 0, 0, 0, 0));

        assertThat(sample.cpuMicros(4_000)).isEqualTo(50);
        assertThat(sample.cpuMicros(5_000)).isEqualTo(Figure.NOT_SUSTAINED);
    }

    @Test
    void aSystemThatFallsBehindThePaceHasNoLatency() {
        Tally tally = new Tally(4_000, 4_000, 1_000_000_000, Tally.newHistogram());
        tally.micros().recordValue(700);
        Sample sample = new Sample(tally, Usage.NONE);

        assertThat(sample.latencyMicros(99, 4_000)).isEqualTo(700);
        assertThat(sample.latencyMicros(99, 5_000)).isEqualTo(Figure.NOT_SUSTAINED);
    }
}
