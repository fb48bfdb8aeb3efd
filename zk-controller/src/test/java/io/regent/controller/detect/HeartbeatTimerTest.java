package io.regent.controller.detect;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** With a timeout of 2 s, ticks are 100 ms apart and rounds 500 ms. */
class HeartbeatTimerTest {
    private final MockTicker clock = Ticker.newMockTicker();
    private final EmbeddedChannel channel =
            EmbeddedChannel.builder().ticker(clock).build();
    private final List<Long> ticksMs = new ArrayList<>();
    private final HeartbeatTimer timer = new HeartbeatTimer(channel.eventLoop(), 2_000, this::tick);
    private boolean isSettled = true;

    private boolean tick(long nowMs, long roundMs, boolean isLate) {
        ticksMs.add(nowMs);
        isSettled &= nowMs != roundMs;
        return isSettled;
    }

    @BeforeEach
    void beginARound() {
        timer.start();
        runUntil(510);
        assertThat(ticksMs).containsExactly(100L, 500L);
        ticksMs.clear();
    }

    @Test
    void aRoundToWhichAllRespondAtOnceHasOneTick() {
        respond();
        runUntil(1_010);
        respond();
        runUntil(1_510);

        assertThat(ticksMs).containsExactly(1_000L, 1_500L);
    }

    @Test
    void aLateResponseIsFollowedByATickThatRecordsIt() {
        runUntil(710);
        respond();
        runUntil(1_010);

        assertThat(ticksMs).containsExactly(600L, 700L, 800L, 1_000L);
    }

    @Test
    void anEventDuringTheRoundKeepsItsTick() {
        timer.wake();
        respond();
        runUntil(1_010);

        assertThat(ticksMs).containsExactly(600L, 1_000L);
    }

    private void respond() {
        isSettled = true;
        timer.allResponded();
    }

    private void runUntil(long endMs) {
        while (SocketPeerWatch.nowMs(channel.eventLoop()) < endMs) {
            clock.advanceMillis(10);
            channel.runScheduledPendingTasks();
        }
    }
}
