package io.regent.testkit.internal.brokers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReservedPortsTest {

    @Test
    void aPortOnWhichNobodyListensIsNotGivenAgainUntilItsClusterEnds() {
        try (ReservedPorts one = new ReservedPorts();
                ReservedPorts other = new ReservedPorts()) {
            int port = one.next();

            assertThat(one.reserve(port)).isFalse();
            assertThat(other.reserve(port)).isFalse();

            one.close();
            assertThat(other.reserve(port)).isTrue();
        }
    }
}
