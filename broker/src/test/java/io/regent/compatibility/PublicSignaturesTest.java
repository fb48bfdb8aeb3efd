package io.regent.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.testing.Signatures;
import io.regent.testing.Tables;
import org.junit.jupiter.api.Test;

/**
 * A program that was compiled against a released commit finds every public member of the classes that embed a broker.
 */
class PublicSignaturesTest {
    @Test
    void everyPublicMemberStillExists() throws ClassNotFoundException {
        assertThat(Signatures.missing(Tables.lines(getClass(), "public-signatures.txt")))
                .isEmpty();
    }
}
