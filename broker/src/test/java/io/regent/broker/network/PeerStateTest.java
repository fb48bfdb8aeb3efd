package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PeerStateTest {
    @Test
    void aDisconnectedBrokersRequestIsAbandonedAtOnce() {
        assertThat(PeerState.hasGivenUp(true, 0)).isTrue();
    }

    @Test
    void aDisconnectedClientsRequestIsAbandonedOnlyWhenItIsASecondOld() {
        assertThat(PeerState.hasGivenUp(false, TimeUnit.MILLISECONDS.toNanos(500)))
                .isFalse();
        assertThat(PeerState.hasGivenUp(false, TimeUnit.SECONDS.toNanos(1))).isTrue();
    }
}
