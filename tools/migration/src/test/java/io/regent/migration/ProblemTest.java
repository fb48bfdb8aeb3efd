package io.regent.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.testing.Tables;
import org.junit.jupiter.api.Test;

class ProblemTest {
    @Test
    void everyCodeOfAReleasedCommitStillExists() {
        assertThat(Problem.values())
                .extracting(Problem::code)
                .containsAll(Tables.lines(getClass(), "migrate-codes.txt"));
    }
}
