package io.regent.admin.reading;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TrafficTest {
    private static final int LEADER = 1;

    /** It has grown by 100 records of 50 bytes in a second, and holds older records of 10 bytes. */
    private final Traffic steady =
            Traffic.first(at(0, LEADER, 0, 1_000, 10_000)).next(at(1, LEADER, 0, 1_100, 15_000));

    private static Traffic.Observation at(long second, int leader, long start, long end, double bytes) {
        return new Traffic.Observation(second * 1_000, leader, start, end, bytes);
    }

    private static void assertRates(Traffic traffic, double records, double bytes) {
        assertThat(List.of(traffic.recordsPerSecond(), traffic.bytesPerSecond()))
                .containsExactly(records, bytes);
    }

    @Test
    void oneObservationGivesNoRate() {
        assertRates(Traffic.first(at(0, LEADER, 0, 1_000, 10_000)), Double.NaN, Double.NaN);
    }

    @Test
    void theRateIsTheGrowthOfTheLog() {
        assertRates(steady, 100, 5_000);
    }

    @Test
    void retentionDoesNotLowerIt() {
        assertRates(steady.next(at(2, LEADER, 1_000, 1_200, 10_000)), 100, 5_000);
        assertRates(steady.next(at(2, LEADER, 100, 1_200, 19_000)), 100, 5_000);
    }

    @Test
    void compactionDoesNotLowerIt() {
        assertRates(steady.next(at(2, LEADER, 0, 1_200, 6_000)), 100, 5_000);
    }

    @Test
    void aNewLeaderWithALargerLogDoesNotRaiseIt() {
        assertRates(steady.next(at(2, LEADER + 1, 0, 1_200, 900_000)), 100, 5_000);
    }

    @Test
    void aTruncatedLogCountsAsNoWrites() {
        assertRates(steady.next(at(2, LEADER + 1, 0, 10, 100)), 50, 2_500);
    }

    @Test
    void withoutUndisturbedGrowthTheMeanSizeOfARecordServes() {
        assertRates(Traffic.first(at(0, LEADER, 0, 1_000, 10_000)).next(at(1, LEADER, 500, 1_100, 6_000)), 100, 1_000);
    }

    @Test
    void bytesAreNotKnownIfRecordsWereWrittenAndNoneWasSeen() {
        assertRates(Traffic.first(at(0, LEADER, 0, 0, 0)).next(at(1, LEADER, 100, 100, 0)), 100, Double.NaN);
    }

    @Test
    void theRateFallsToZeroWhenTheWritesEnd() {
        Traffic traffic = steady;
        for (long second = 2; second <= 2 * Traffic.SPAN_MS / 1_000; second++) {
            assertThat(traffic.recordsPerSecond()).isPositive();
            traffic = traffic.next(at(second, LEADER, 0, 1_100, 15_000));
        }
        assertRates(traffic, 0, 0);
    }
}
