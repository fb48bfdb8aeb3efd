package io.regent.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.testing.Tables;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProblemTest {
    @Test
    void everyCodeOfAReleasedCommitStillExists() {
        assertThat(Problem.values())
                .extracting(Problem::code)
                .containsAll(Tables.lines(getClass(), "migrate-codes.txt"));
    }

    @Test
    void theRemedyOfMissingReplicasAlsoFitsVerifyAfterWhichNoBrokerStops() {
        assertThat(Problem.UNDER_REPLICATED.about(List.of("orders-0")).remedy())
                .contains("in sync")
                .doesNotContain("stop");
    }
}
