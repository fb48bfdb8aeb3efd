package io.regent.controller.detect;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.regent.common.Invariant;
import io.regent.common.net.HostResolver;
import io.regent.common.net.Route;
import io.regent.controller.core.GivenBrokers;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.port.PeerWatch;
import io.regent.metadata.Endpoint;
import io.regent.testing.Violates;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Watches a peer that gets no heartbeats. The test moves the time, and decides how each attempt ends. */
class PeerConnectionsTest {
    private static final Endpoint ENDPOINT = new Endpoint("INTERNAL", "SSL", "peer", 9092);

    private final EmbeddedChannel clock = new EmbeddedChannel();
    private final List<ChannelPromise> attempts = new ArrayList<>();
    private final List<Channel> accepted = new ArrayList<>();
    private final List<PeerWatch.Report> reports = new ArrayList<>();
    private Runnable onDisconnect = () -> {};
    private PeerConnections peer;

    @BeforeEach
    void open() {
        clock.freezeTime();
        peer = new PeerConnections(
                clock.eventLoop(),
                GivenBrokers.broker(2, 77, ENDPOINT),
                ENDPOINT,
                new RecordedReports(),
                HeartbeatTimeouts.NONE,
                new FakeConnector());
        peer.open();
    }

    @Test
    void randomEventsKeepTheLimitsAndMakeDeathsAndRevivalsAlternate() {
        Random random = new Random(1);
        for (int step = 0; step < 3_000; step++) {
            int event = random.nextInt(4);
            if (event == 0 && !attempts.isEmpty()) {
                accept();
            } else if (event == 1 && !attempts.isEmpty()) {
                refuse();
            } else if (event == 2 && !accepted.isEmpty()) {
                closeOldest();
            } else {
                pass(random.nextInt(2_500));
            }
            assertThat(attempts.size()).isLessThanOrEqualTo(Math.min(1, 2 - accepted.size()));
        }

        assertThat(reports).hasSizeGreaterThan(10);
        for (int i = 0; i < reports.size(); i++) {
            assertThat(reports.get(i)).isInstanceOf(i % 2 == 0 ? PeerWatch.Dead.class : PeerWatch.Revived.class);
        }
    }

    @Test
    @Violates("planted")
    void aViolationDiscardsTheEvidenceButALaterDeathIsReported() {
        onDisconnect = () -> Invariant.check(false, "This violation is planted");
        acceptAndDie();
        assertThat(reports).isEmpty();

        onDisconnect = () -> {};
        acceptAndDie();
        assertThat(reports).singleElement().isInstanceOf(PeerWatch.Dead.class);
    }

    @Test
    void anAttemptThatSucceedsAfterTheCloseIsClosedAndIsTheLast() {
        peer.close();
        accept();
        pass(SocketEvidence.STAGGER_MS);

        assertThat(accepted.getFirst().isOpen()).isFalse();
        assertThat(attempts).isEmpty();
    }

    private void acceptAndDie() {
        accept();
        closeOldest();
        pass(SocketEvidence.RETRY_MS);
        for (int i = 0; i < SocketEvidence.REFUSALS_IF_DEAD; i++) {
            refuse();
            pass(SocketEvidence.RETRY_MS);
        }
    }

    private void accept() {
        accepted.add(attempts.removeFirst().setSuccess().channel());
    }

    private void refuse() {
        attempts.removeFirst().tryFailure(new ConnectException());
    }

    private void closeOldest() {
        var _ = accepted.removeFirst().close();
    }

    private void pass(long ms) {
        clock.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
        clock.runPendingTasks();
    }

    private final class FakeConnector extends Connector {
        FakeConnector() {
            super("INTERNAL", HostResolver.SYSTEM);
        }

        @Override
        public ChannelFuture reconnect(
                EventLoop loop,
                int brokerId,
                Endpoint endpoint,
                Optional<Route> earlier,
                long timeoutMs,
                ChannelHandler handler,
                Option<?>... options) {
            attempts.add(new EmbeddedChannel(handler).newPromise());
            return attempts.getLast();
        }
    }

    private final class RecordedReports implements PeerConnections.Listener {
        @Override
        public void responded() {}

        @Override
        public void connected(int brokerId) {}

        @Override
        public void disconnected(int brokerId) {
            onDisconnect.run();
        }

        @Override
        public void connectFailed(int brokerId) {}

        @Override
        public void reported(PeerWatch.Report report) {
            reports.add(report);
        }

        @Override
        public void silenceChanged(int brokerId, boolean isSilent) {}
    }
}
