package io.regent.broker.network.login;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PendingLoginsTest {
    private final List<String> evicted = new ArrayList<>();
    private final PendingLogins pending = new PendingLogins(20L * PendingLogins.CONNECTION_BYTES);

    private PendingLogins.Holder arrive(String name) {
        PendingLogins.Holder holder = () -> evicted.add(name);
        pending.hold(holder, 0);
        return holder;
    }

    private void arriveIdle(int count) {
        IntStream.range(0, count).forEach(i -> arrive("idle " + i));
    }

    @Test
    void theOldestConnectionMakesRoomForALoginInProgress() {
        arriveIdle(20);
        assertThat(evicted).isEmpty();

        pending.hold(arrive("client"), 2_000);

        assertThat(evicted).containsExactly("idle 0", "idle 1");
    }

    @Test
    void aConnectionThatHasSentMuchIsEvictedBeforeOlderOnes() {
        arriveIdle(10);

        pending.hold(arrive("large"), 40_000);

        assertThat(evicted).containsExactly("large");
    }

    @Test
    void sendingBytesDoesNotMakeAConnectionYounger() {
        PendingLogins.Holder trickling = arrive("trickling");
        arriveIdle(19);

        pending.hold(trickling, 1);

        assertThat(evicted).containsExactly("trickling");
    }

    @Test
    void aConnectionThatHasLoggedInNoLongerCounts() {
        pending.release(arrive("client"));

        arriveIdle(20);

        assertThat(evicted).isEmpty();
    }
}
