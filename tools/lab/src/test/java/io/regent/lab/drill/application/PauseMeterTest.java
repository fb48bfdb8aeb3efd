package io.regent.lab.drill.application;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PauseMeterTest {
    private final PauseMeter meter = new PauseMeter(2, 0);

    @Test
    void aBusyLaneDoesNotHideThePauseOfAnother() {
        meter.succeeded(0, 40);
        meter.succeeded(0, 80);
        assertThat(meter.allSucceededAfter(10)).isFalse();
        meter.succeeded(1, 90);
        assertThat(meter.allSucceededAfter(10)).isTrue();
        assertThat(meter.takeLongestNanos(100)).isEqualTo(90);
    }

    @Test
    void aPauseThatHasEndedCountsOnceAndAnOpenOneKeepsGrowing() {
        meter.succeeded(0, 90);
        meter.succeeded(1, 90);
        assertThat(meter.takeLongestNanos(100)).isEqualTo(90);
        assertThat(meter.takeLongestNanos(110)).isEqualTo(20);
        assertThat(meter.takeLongestNanos(500)).isEqualTo(410);
    }
}
