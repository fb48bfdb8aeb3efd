package io.regent.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.testing.Tables;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProblemTest {
    @Test
    void theCodesAreThoseOfTheTable() {
        Tables.of(getClass(), "migrate-codes.txt")
                .check(Stream.of(Problem.values()).map(Problem::code).toList());
    }

    @Test
    void theRemedyOfMissingReplicasAlsoFitsVerifyAfterWhichNoBrokerStops() {
        assertThat(Problem.UNDER_REPLICATED.about(List.of("orders-0")).remedy())
                .contains("in sync")
                .doesNotContain("stop");
    }
}
