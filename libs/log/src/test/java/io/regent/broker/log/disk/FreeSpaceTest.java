package io.regent.broker.log.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FreeSpaceTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "blocks that were released twice count once,  100, 20, 150,  60, 100",
        "blocks that appends took again stay free,    100, 20,  30,  15, 100",
        "space that another program took is gone,     100, 20,   0,  20,  20",
        "an enlarged disk counts at once,             100, 20,   0, 500, 500",
        "the first audit trusts its reading,         -200, 20,  80,  90,  90"
    })
    void theGrowthOfTheLogsGivesTheFreeSpaceOnXfsUnlessAnAuditContradictsIt(
            String situation, long predicted, long before, long released, long after, long free) {
        assertThat(FreeSpace.freeOnXfs(predicted, before, released, after))
                .as(situation)
                .isEqualTo(free);
    }
}
