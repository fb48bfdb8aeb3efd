package io.regent.lab.paired;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RatioTest {
    @Test
    void isTheMedianOfTheRoundsWithItsQuartiles() {
        Ratio ratio = Ratio.of(List.of(5.0, 1.0, 4.0, 2.0, 3.0), List.of(2.0, 2.0, 2.0, 2.0, 2.0), 7)
                .orElseThrow();

        assertThat(ratio).isEqualTo(new Ratio(1.5, 1, 2, 7));
        assertThat(ratio.text()).isEqualTo("1.50 (1.00 to 2.00)");
    }

    @Test
    void aMachineThatChangesItsSpeedBetweenRoundsDoesNotWidenTheQuartiles() {
        assertThat(costing(20, 200, 60, 8).dividedBy(costing(10, 100, 30, 4), Slice::cpuMicros))
                .contains(new Ratio(2, 2, 2, 2));
    }

    @Test
    void aRareCostShowsOnlyInTheRatioOfTheSums() {
        assertThat(costing(10, 10, 110, 10, 10).dividedBy(costing(10, 10, 10, 10, 10), Slice::cpuMicros))
                .contains(new Ratio(1, 1, 1, 3));
    }

    @Test
    void theCompilersTimeIsNoCostOfAnOperation() {
        assertThat(new Slice(4, 1, new CpuTime(10_000, 2_000)).cpuMicros()).isEqualTo(2);
    }

    @Test
    void aRoundInWhichAPartyCompletedNothingIsLeftOut() {
        Slices stalled =
                new Slices(List.of(new Slice(0, 1, new CpuTime(1_000, 0)), new Slice(1, 1, new CpuTime(3_000, 0))));

        assertThat(stalled.dividedBy(costing(1, 1), Slice::cpuMicros)).contains(new Ratio(3, 3, 3, 4));
        assertThat(costing(1).dividedBy(stalled, Slice::perSecond)).isEmpty();
    }

    /** One operation in each round, for these microseconds. */
    private static Slices costing(long... micros) {
        return new Slices(LongStream.of(micros)
                .mapToObj(cost -> new Slice(1, 1, new CpuTime(1_000 * cost, 0)))
                .toList());
    }
}
