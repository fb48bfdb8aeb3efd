package io.regent.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

class FailureLineTest {
    private static final String TEST_CLASS = FailureLineTest.class.getName();

    @Test
    void namesTheLineOfTheTestTheMessageAndTheRootCause() {
        Throwable thrown = new AssertionError("\nexpected: 1\n but was: 2", new RuntimeException(new IOException()));
        assertThat(FailureLine.of(TEST_CLASS, thrown))
                .matches(":\\d+ AssertionError: expected: 1 but was: 2; caused by IOException");
    }

    @Test
    void doesNotRepeatACauseThatTheMessageHas() {
        assertThat(FailureLine.of(TEST_CLASS, new ExecutionException(new IOException("full"))))
                .containsOnlyOnce("full");
    }

    @Test
    void keepsBothEndsOfALongMessage() {
        assertThat(FailureLine.of(TEST_CLASS, new IOException("first\n" + "more\n".repeat(500) + "last")))
                .contains("IOException: first more")
                .endsWith("more last")
                .hasSizeLessThan(320);
    }
}
