package io.regent.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.testing.Signatures;
import io.regent.testing.Tables;
import org.junit.jupiter.api.Test;

/** A test that was compiled against a released test kit finds every public member. */
class PromisedSignaturesTest {
    @Test
    void everyPublicMemberStillExists() throws ClassNotFoundException {
        assertThat(Signatures.missing(Tables.lines(getClass(), "testkit-signatures.txt")))
                .isEmpty();
    }
}
