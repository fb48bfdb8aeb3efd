package io.regent.controller.detect;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.regent.common.net.HostResolver;
import io.regent.controller.link.transport.Connector;
import io.regent.metadata.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A node watches a peer that does not respond on a new connection. The test moves the time. */
class SecondConnectionsTest {
    private static final long TIMEOUT_MS = 2_000;
    private static final long TICK_MS = 100;
    private static final long WATCHED_MS = 11 * TIMEOUT_MS;

    private final List<Long> attemptsMs = new ArrayList<>();
    private final List<Long> reportsMs = new ArrayList<>();
    private boolean accepts = true;
    private boolean isDistant = true;
    private boolean hasDied;
    private long passedMs;

    @Test
    void aDistantPeerThatAcceptsIsTriedOnceInFiveTimeouts() {
        watch();

        assertThat(attemptsMs).containsExactly(8_000L, 18_000L);
    }

    @Test
    void aDistantPeerIsTriedAWholeTimeoutBeforeItIsReported() {
        watch();

        assertThat(reportsMs).containsExactly(attemptsMs.getFirst() + TIMEOUT_MS);
    }

    @Test
    void aDistantPeerThatDoesNotAcceptIsTriedInEachTimeoutOnceTheFirstConnectionIsOld() {
        accepts = false;
        watch();

        assertThat(attemptsMs).containsExactly(8_000L, 10_000L, 12_000L, 14_000L, 16_000L, 18_000L, 20_000L);
    }

    @Test
    void aDistantPeerThatReturnsAfterItsDeathGetsFiveTimeoutsForItsFirstResponse() {
        hasDied = true;

        watch();

        assertThat(attemptsMs).containsExactly(10_000L, 20_000L);
    }

    @Test
    void anAssignedPeerIsTriedInEachTimeout() {
        isDistant = false;
        watch();

        assertThat(attemptsMs).startsWith(1_000L, 3_000L, 5_000L).hasSize(11);
    }

    private void watch() {
        EmbeddedChannel first = new EmbeddedChannel();
        first.freezeTime();
        PeerHeartbeat heartbeat = new PeerHeartbeat(
                first.eventLoop(),
                2,
                new Endpoint("INTERNAL", "PLAINTEXT", "peer", 9092),
                new HeartbeatTimeouts(0, TIMEOUT_MS),
                new FakeConnector(),
                new RecordedSilence());
        if (hasDied) {
            respondAndDie(heartbeat);
        }
        heartbeat.connected(first);
        for (passedMs = 0; passedMs < WATCHED_MS; passedMs += TICK_MS) {
            long nowMs = SocketPeerWatch.nowMs(first.eventLoop());
            heartbeat.tick(new PeerHeartbeat.Tick(nowMs, nowMs, false, false, isDistant));
            first.advanceTimeBy(TICK_MS, TimeUnit.MILLISECONDS);
        }
        heartbeat.close();
        first.finishAndReleaseAll();
    }

    private static void respondAndDie(PeerHeartbeat heartbeat) {
        EmbeddedChannel earlier = new EmbeddedChannel();
        heartbeat.connected(earlier);
        earlier.writeInbound(Unpooled.copyInt(Integer.BYTES, 0));
        assertThat(heartbeat.isSettled()).isTrue();
        earlier.finishAndReleaseAll();
        heartbeat.presumeDead();
    }

    private final class FakeConnector extends Connector {
        FakeConnector() {
            super("INTERNAL", HostResolver.SYSTEM);
        }

        @Override
        public ChannelFuture connect(
                EventLoop loop,
                int brokerId,
                Endpoint endpoint,
                long timeoutMs,
                ChannelHandler handler,
                Option<?>... options) {
            attemptsMs.add(passedMs);
            EmbeddedChannel second = new EmbeddedChannel(handler);
            return accepts ? second.newSucceededFuture() : second.newPromise();
        }
    }

    private final class RecordedSilence implements PeerHeartbeat.Listener {
        @Override
        public void responded() {}

        @Override
        public void hangs(String evidence) {}

        @Override
        public void silent() {
            reportsMs.add(passedMs);
        }

        @Override
        public void respondsAgain() {}

        @Override
        public void answered(long rollCall) {}
    }
}
