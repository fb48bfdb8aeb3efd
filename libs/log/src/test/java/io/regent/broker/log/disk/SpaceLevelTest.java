package io.regent.broker.log.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpaceLevelTest {
    @ParameterizedTest
    @CsvSource({
        "AMPLE,2400,AMPLE",
        "AMPLE,1600,TIGHT",
        "TIGHT,1599,SHORT",
        "SHORT,1999,SHORT",
        "SHORT,2000,TIGHT",
        "AMPLE,799,LOW",
        "AMPLE,99,FULL"
    })
    void aShortageBeginsAtTheReserveAndEndsAQuarterAboveIt(SpaceLevel before, long free, SpaceLevel after) {
        assertThat(before.next(free, 1600)).isEqualTo(after);
    }

    @Test
    void theCleanerMayBorrowAThirdOfWhatIsLeftOfTheReserve() {
        var reading = new DiskSpace.Reading(1000, 16_000, 1600, SpaceLevel.SHORT);

        assertThat(reading.fitsCleaned(200, 200)).isTrue();
        assertThat(reading.fitsCleaned(200, 201)).isFalse();
    }
}
