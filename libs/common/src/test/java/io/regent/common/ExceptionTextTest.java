package io.regent.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ExceptionTextTest {
    @Test
    void aRootCauseWithoutAMessageIsNamedByItsClass() {
        assertThat(ExceptionText.ofRootCause(new IOException("failed", new EOFException())))
                .isEqualTo("java.io.EOFException");
    }

    @Test
    void causesAreJoinedWithoutWrappersAndRepetitions() {
        var refusal = new IOException("refused: wrong password", new IOException("wrong password"));

        assertThat(ExceptionText.withCauses(new RuntimeException(new IOException("no login", refusal))))
                .isEqualTo("no login: refused: wrong password");
    }
}
