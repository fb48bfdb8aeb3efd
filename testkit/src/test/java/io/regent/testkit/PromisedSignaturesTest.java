package io.regent.testkit;

import io.regent.testing.Signatures;
import io.regent.testing.Tables;
import org.junit.jupiter.api.Test;

/** A test that was compiled against a released test kit finds every public member. */
class PromisedSignaturesTest {
    @Test
    void thePublicMembersAreThoseOfTheTable() {
        Tables.of(getClass(), "testkit-signatures.txt")
                .check(Signatures.of(RegentCluster.class, RegentExtension.class));
    }
}
