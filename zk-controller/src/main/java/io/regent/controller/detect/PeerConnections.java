package io.regent.controller.detect;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.regent.common.Invariant;
import io.regent.common.net.Route;
import io.regent.controller.detect.PeerReporter.Verdict;
import io.regent.controller.detect.history.SilenceMeter;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.Handshake;
import io.regent.controller.port.PeerWatch;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Keeps two connections open to the process behind one registration of a peer, and keeps trying while it is dead.
 * {@link SocketEvidence} and {@link PeerHeartbeat} use them to detect an exit or a hang, which {@link PeerReporter}
 * reports.
 *
 * <p>The {@link State} alternates between waiting and connecting until {@link #close}. Whenever an attempt ends or a
 * connection closes, the next attempt is scheduled. The invariants are that one attempt is under way at a time, that at
 * most two connections are open, and that none is open when an exit is reported. A violation ends the attempt and
 * discards the evidence. It leaves the established connections open, since their closing would look like a death.
 *
 * <p>Confined to its event loop.
 */
final class PeerConnections {

    private static final int CONNECTIONS = 2;

    /**
     * The timeout for connecting. A refusal comes at once, so anything slower counts as no response. After 2 seconds
     * some kernels give up by themselves, which would look like a refusal.
     */
    private static final int CONNECT_TIMEOUT_MS = 1_500;

    /** A connection that closes sooner than this does not show that the peer is alive. */
    private static final long SHORT_LIVED_MS = 500;

    /**
     * The most short-lived connections in a row that are retried at once. A quick retry is needed because a dying
     * process closes its listener after its connections, and may accept one more. The limit is needed because a live
     * server with too many connections also closes new ones right away.
     */
    private static final int MAX_SHORT_LIVED = 5;

    /**
     * How long a suspected peer with a new registration is tried at short intervals. A broker may register a moment
     * before it listens, and is not live until it responds.
     */
    private static final long EAGER_MS = 10_000;

    private enum State {
        /** The next attempt is scheduled, or both connections are open. */
        WAITING,
        CONNECTING,
        CLOSED
    }

    interface Listener {
        void connected(int brokerId);

        /** The last open connection closed. */
        void disconnected(int brokerId);

        /** An attempt failed while no connection was open. */
        void connectFailed(int brokerId);

        void reported(PeerWatch.Report report);

        /** The peer has responded to a heartbeat. */
        void responded();

        /** The peer has stopped responding, or responds again. */
        void silenceChanged(int brokerId, boolean isSilent);
    }

    private final EventLoop loop;
    private final BrokerRegistration peer;
    private final Endpoint endpoint;
    private final Connector connector;
    private final Listener listener;
    private final PeerReporter reporter;
    private final Optional<PeerHeartbeat> heartbeat;
    private final List<Channel> channels = new ArrayList<>();

    private State state = State.WAITING;
    private SocketEvidence evidence;
    private Optional<Future<?>> nextAttempt = Optional.empty();

    /**
     * The resolved address of the last connection, until it fails. The second connection and the attempts that confirm
     * an exit reuse it, so that they reach the same process and need no DNS look-up.
     */
    private Optional<Route> route = Optional.empty();

    /** The IP address of the last attempt, as a suffix for the host name in messages. It may be empty. */
    private String addressNote = "";
    /** How many connections in a row were reset, or closed within {@link #SHORT_LIVED_MS}. */
    private int shortLived;
    /** How many connections in a row closed because TLS or the login failed. */
    private int rejections;

    private long eagerUntilMs = Long.MIN_VALUE;
    private boolean lastAttemptFailed;

    PeerConnections(
            EventLoop loop,
            BrokerRegistration peer,
            Endpoint endpoint,
            Listener listener,
            HeartbeatTimeouts timeouts,
            Connector connector) {
        this.connector = connector;
        this.loop = loop;
        this.peer = peer;
        this.endpoint = endpoint;
        this.listener = listener;
        this.evidence = SocketEvidence.none(SocketPeerWatch.nowMs(loop));
        this.reporter = new PeerReporter(peer, listener, () -> addressNote);
        this.heartbeat = connector.canSendRequests(endpoint)
                ? Optional.of(new PeerHeartbeat(loop, peer.id(), endpoint, timeouts, connector, reporter))
                : Optional.empty();
    }

    /** Inherits whether the peer was reported dead or silent under its last registration. Precedes {@link #open}. */
    void continueFrom(PeerConnections previous) {
        reporter.continueFrom(previous.reporter, heartbeat.isPresent());
        if (isDead()) {
            heartbeat.ifPresent(PeerHeartbeat::presumeDead);
        }
        if (heartbeat.isPresent() && previous.heartbeat.isPresent()) {
            // Detect a restart by the timestamp, which is the same in all registrations of one process. The verdict is
            // no help here, because the new process may already have reset it by responding on the same port.
            heartbeat.get().continueFrom(previous.heartbeat.get(), previous.peer.timestampMs() == peer.timestampMs());
        }
        if (isDead() || reporter.isSilent()) {
            eagerUntilMs = SocketPeerWatch.nowMs(loop) + EAGER_MS;
        }
    }

    /** Whether the peer was reported dead, and has not responded since. */
    boolean isDead() {
        return reporter.verdict() != Verdict.ALIVE;
    }

    private boolean hasExited() {
        return reporter.verdict() == Verdict.EXITED;
    }

    /** What to report about the peer; empty unless it is silent. */
    Optional<PeerWatch.Silent> silence() {
        return heartbeat
                .filter(each -> reporter.isSilent())
                .map(each -> new PeerWatch.Silent(peer.id(), each.accepts()));
    }

    /** Returns how long a heartbeat has awaited its response; empty without heartbeats or after the peer's exit. */
    Optional<SilenceMeter.Sample> sample(long nowMs) {
        return heartbeat.filter(each -> !hasExited()).map(each -> each.sample(peer.epoch(), nowMs));
    }

    PeerWatch.ConnectionState state(long nowMs) {
        if (channels.isEmpty()) {
            return lastAttemptFailed ? PeerWatch.ConnectionState.FAILED : PeerWatch.ConnectionState.CONNECTING;
        }
        if (rejections > 0 && channels.stream().noneMatch(Handshake::isComplete)) {
            return PeerWatch.ConnectionState.FAILED;
        }
        return heartbeat.map(each -> each.connectionState(nowMs)).orElse(PeerWatch.ConnectionState.CONNECTED);
    }

    /** The peer's host and port, with the address that was tried last. */
    String address() {
        return endpoint.host() + ":" + endpoint.port() + addressNote;
    }

    BrokerRegistration peer() {
        return peer;
    }

    /** Whether this is the same registration of the peer, at the same addresses. */
    boolean isFor(BrokerRegistration other) {
        return other != null
                && other.epoch() == peer.epoch()
                && other.endpoints().equals(peer.endpoints());
    }

    /** Starts to connect, unless two connections are open or one is being made. */
    void open() {
        if (state != State.WAITING || channels.size() == CONNECTIONS) {
            return;
        }
        state = State.CONNECTING;
        ChannelFuture attempt = connector.reconnect(
                loop,
                peer.id(),
                endpoint,
                route,
                CONNECT_TIMEOUT_MS,
                new IgnoreErrors(),
                new Connector.Option<>(ChannelOption.SO_KEEPALIVE, true));
        attempt.addListener(done -> {
            if (state != State.CLOSED) {
                guarded(() -> attemptEnded(attempt));
            }
            if (done.isSuccess() && !channels.contains(attempt.channel())) {
                // The connection is unwanted. It has no close listener, so closing it does not look like an exit.
                var _ = attempt.channel().close();
            }
        });
    }

    private void attemptEnded(ChannelFuture attempt) {
        Invariant.check(state == State.CONNECTING, "One attempt to connect to a peer is under way at a time");
        state = State.WAITING;
        addressNote = Connector.addressNote(endpoint, attempt.channel());
        if (attempt.isSuccess()) {
            connected(attempt.channel());
        } else {
            failed(attempt.cause());
        }
    }

    /** Runs the step. If it violates an invariant, discards the evidence of a death and schedules another attempt. */
    private void guarded(Runnable step) {
        try {
            step.run();
        } catch (Invariant.Violation alreadyLogged) {
            evidence = evidence.unreachable();
            connectAfter(SocketEvidence.RETRY_MS);
        }
    }

    /** Closes a connection after an error, which is then handled like any other close. */
    private static final class IgnoreErrors extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            var _ = ctx.close();
        }
    }

    private void connected(Channel made) {
        Invariant.check(channels.size() < CONNECTIONS, "At most two connections watch for the exit of a peer");
        channels.add(made);
        route = Connector.routeOf(made);
        lastAttemptFailed = false;
        evidence = evidence.connected();
        long sinceMs = SocketPeerWatch.nowMs(loop);
        listener.connected(peer.id());
        heartbeat.ifPresentOrElse(each -> each.connected(made), () -> reportAliveIfItStaysOpen(made));
        connectAfter(SocketEvidence.STAGGER_MS);
        Handshake.whenClosed(made, rejected -> {
            channels.remove(made);
            if (state != State.CLOSED) {
                guarded(rejected ? this::rejected : () -> closed(SocketPeerWatch.nowMs(loop) - sinceMs));
            }
        });
    }

    private void rejected() {
        leaveRoute();
        evidence = evidence.rejected();
        lastAttemptFailed = true;
        connectAfter(Handshake.BACKOFF.backoff(rejections++));
        if (channels.isEmpty()) {
            listener.connectFailed(peer.id());
        }
    }

    private void closed(long ageMs) {
        rejections = 0;
        evidence = evidence.closed(ageMs, SocketPeerWatch.nowMs(loop));
        if (channels.isEmpty()) {
            listener.disconnected(peer.id());
        }
        shortLived = ageMs < SHORT_LIVED_MS ? shortLived + 1 : 0;
        if (shortLived > MAX_SHORT_LIVED) {
            leaveRoute();
        }
        reportIfDead();
        connectAfter(shortLived == 0 ? 0 : delayAfterShortLivedMs());
    }

    /** Makes the next attempt use the host's next address, since this one rejects or quickly closes connections. */
    private void leaveRoute() {
        route.ifPresent(Route::failed);
        route = Optional.empty();
    }

    private long delayAfterShortLivedMs() {
        return shortLived <= MAX_SHORT_LIVED ? SocketEvidence.SECOND_TRY_MS : SocketEvidence.RETRY_MS;
    }

    private void failed(Throwable cause) {
        heartbeat.ifPresent(PeerHeartbeat::connectFailed);
        ConnectFailure failure = ConnectFailure.of(cause);
        if (failure == ConnectFailure.RESET && ++shortLived <= MAX_SHORT_LIVED) {
            connectAfter(delayAfterShortLivedMs());
            return;
        }
        if (channels.isEmpty()) {
            lastAttemptFailed = true;
            listener.connectFailed(peer.id());
        }
        evidence = failure == ConnectFailure.REFUSED ? evidence.refused() : evidence.unreachable();
        if (!evidence.needsAnotherRefusal()) {
            route = Optional.empty();
        }
        reportIfDead();
        connectAfter(SocketPeerWatch.nowMs(loop) < eagerUntilMs ? SocketEvidence.SECOND_TRY_MS : evidence.nextTryMs());
    }

    private void reportIfDead() {
        if (evidence.isDead() && !hasExited()) {
            Invariant.check(channels.isEmpty(), "The exit of a peer is reported only while no connection is open");
            heartbeat.ifPresent(PeerHeartbeat::presumeDead);
            reporter.exited("its connections closed, and " + address() + " refused " + evidence.refusals()
                    + " attempts to connect");
        }
    }

    /** Reports a dead peer as alive if the connection stays open. It is used where heartbeats cannot be sent. */
    private void reportAliveIfItStaysOpen(Channel made) {
        if (isDead()) {
            Runnable check = () -> {
                if (made.isActive()) {
                    reporter.respondsAgain();
                }
            };
            var _ = loop.schedule(check, SHORT_LIVED_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void connectAfter(long afterMs) {
        nextAttempt.ifPresent(planned -> planned.cancel(false));
        nextAttempt = Optional.of(loop.schedule(this::open, afterMs, TimeUnit.MILLISECONDS));
    }

    /** Returns the sender of heartbeats; empty if this node cannot send requests to the peer. */
    Optional<PeerHeartbeat> heartbeat() {
        return heartbeat;
    }

    /** See {@link PeerHeartbeat#delayedSinceMs}. */
    OptionalLong delayedSinceMs(long nowMs) {
        return heartbeat.isPresent() ? heartbeat.get().delayedSinceMs(nowMs) : OptionalLong.empty();
    }

    /** See {@link PeerHeartbeat#isSlow}. */
    boolean isSlow(long nowMs) {
        return heartbeat.isPresent() && !hasExited() && heartbeat.get().isSlow(nowMs);
    }

    /** Whether the peer is silent, or will be within a moment unless it responds. */
    boolean isMissing(long nowMs) {
        return heartbeat.filter(each -> each.isMissing(nowMs)).isPresent();
    }

    /** Closes the connections and makes no more. */
    void close() {
        state = State.CLOSED;
        nextAttempt.ifPresent(planned -> planned.cancel(false));
        heartbeat.ifPresent(PeerHeartbeat::close);
        List.copyOf(channels).forEach(each -> {
            var _ = each.close();
        });
    }
}
