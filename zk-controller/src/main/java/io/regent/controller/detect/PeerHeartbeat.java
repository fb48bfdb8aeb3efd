package io.regent.controller.detect;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.regent.controller.detect.history.SilenceMeter;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.Handshake;
import io.regent.controller.port.PeerWatch.ConnectionState;
import io.regent.metadata.Endpoint;
import java.util.OptionalLong;

/**
 * Sends heartbeats to the process behind one registration of a peer, to detect that it hangs or is silent. Heartbeats
 * use one of the open connections and, if there is no response, a second connection made for the purpose. Each
 * connection has at most one heartbeat in flight.
 *
 * <p>On a secured listener a heartbeat waits for the {@link Handshake}. A peer that hangs during the handshake is
 * silent like any other, but a peer that rejects this node has responded.
 *
 * <p>Confined to its event loop.
 *
 * <p>A process gets five timeouts for 30 s after its registration, provided that its host accepts connections. A
 * witness that starts within those 30 s counts them from its own start. The listener's backlog has room for the
 * connections of all nodes, because a node whose backlog is full looks cut off, and its peers would try more often.
 * Nodes that are not its witnesses wait up to five timeouts for its first response before they repeat a heartbeat on a
 * new connection, and repeat it one timeout before they would report the peer.
 */
final class PeerHeartbeat {

    interface Listener {
        /** The process accepts connections but does not respond. */
        void hangs(String evidence);

        /** The peer has stopped responding. */
        void silent();

        /** A peer that was dead, hung or silent responds again. */
        void respondsAgain();

        /** The peer has responded to a heartbeat that was sent after this roll call began. */
        void answered(long rollCall);

        /** The peer has responded on the first connection. */
        void responded();
    }

    /**
     * @param roundMs when the last round began that includes this peer
     * @param allowsSlowStart whether this peer gets more time while it is new to this node
     * @param isDistant whether this peer has other witnesses
     */
    record Tick(long nowMs, long roundMs, boolean isOverload, boolean allowsSlowStart, boolean isDistant) {}

    /**
     * How long after its registration a process counts as starting. In a large cluster, all nodes then connect to it
     * while its code is still being loaded, and a verdict would make them all connect again.
     */
    static final long STARTING_MS = 30_000;

    /** How many times per timeout the second connection is tried while the peer refuses it. */
    private static final int SECOND_TRIES_PER_TIMEOUT = 4;

    /**
     * During an {@link Overload}, and for a slow peer that is starting or has other witnesses, so many timeouts pass
     * between second connections, each of which may cost a login.
     */
    private static final int TIMEOUTS_PER_RARE_TRY = 5;

    private final EventLoop loop;
    private final int brokerId;
    private final Endpoint endpoint;
    private final HeartbeatTimeouts timeouts;
    private final Connector connector;
    private final Listener listener;

    private HeartbeatState state;
    private long startingUntilMs;
    /** Whether the peer was found dead or hung, and has not responded since. */
    private boolean presumedDead;

    private boolean silent;
    /**
     * Whether the peer's host has accepted a connection during this silence. It stays set when the host's backlog fills
     * up.
     */
    private boolean accepts;

    /** Whether the peer has rejected the last connection, so that no response is due until the next attempt. */
    private boolean backsOff;

    private Channel watched;
    private long watchedSinceMs;
    private Channel second;
    private long secondTriedMs;

    /** The number of the latest roll call. */
    private long rollCall;

    /** The number of the latest roll call when the last heartbeat was sent on {@link #watched}. */
    private long sentInRollCall;

    private long answeredRollCall;
    private long responses;
    private long sentMs;
    private OptionalLong roundTripMs = OptionalLong.empty();
    /** A peer counts as slow for a timeout after a delayed response. */
    private long slowUntilMs = Long.MIN_VALUE;

    PeerHeartbeat(
            EventLoop loop,
            int brokerId,
            Endpoint endpoint,
            HeartbeatTimeouts timeouts,
            Connector connector,
            Listener listener) {
        this.connector = connector;
        this.loop = loop;
        this.brokerId = brokerId;
        this.endpoint = endpoint;
        this.timeouts = timeouts;
        this.listener = listener;
        this.startingUntilMs = SocketPeerWatch.nowMs(loop) + STARTING_MS;
        this.state = HeartbeatState.atStart(SocketPeerWatch.nowMs(loop));
    }

    /** A connection was made. Heartbeats use the first connection that is open. */
    @SuppressWarnings("ReferenceEquality") // Each connection is one object.
    void connected(Channel made) {
        if (watched != null) {
            return;
        }
        watched = made;
        watchedSinceMs = SocketPeerWatch.nowMs(loop);
        backsOff = false;
        HeartbeatFrame.onResponse(made.pipeline(), () -> {
            responded(made);
            if (made == watched) {
                roundTripMs = OptionalLong.of(SocketPeerWatch.nowMs(loop) - sentMs);
                answerRollCall();
                listener.responded();
            }
        });
        if (presumedDead
                || silent
                || answeredRollCall < rollCall
                || state.waitingMs().isPresent()) {
            sendOnWatched(SocketPeerWatch.nowMs(loop));
        }
        Handshake.whenClosed(made, rejected -> {
            if (watched != made) {
                return;
            }
            if (rejected) {
                responded(made);
                backsOff = true;
            } else {
                followHandshakes(SocketPeerWatch.nowMs(loop));
                state = state.waiting(SocketPeerWatch.nowMs(loop));
            }
            watched = null;
        });
    }

    /** A response that is already due may be older than the roll call, so the next heartbeat follows that response. */
    void callRoll(long number) {
        rollCall = number;
        if (watched != null && sentInRollCall < number && state.waitingMs().isEmpty()) {
            sendOnWatched(SocketPeerWatch.nowMs(loop));
        }
    }

    private void answerRollCall() {
        if (sentInRollCall < rollCall) {
            sendOnWatched(SocketPeerWatch.nowMs(loop));
        } else if (answeredRollCall < rollCall) {
            answeredRollCall = rollCall;
            listener.answered(rollCall);
        }
    }

    private void sendOnWatched(long nowMs) {
        state = state.waiting(nowMs);
        sentInRollCall = rollCall;
        sentMs = nowMs;
        sendRequest(watched);
    }

    /** An attempt to make the first connection failed. */
    void connectFailed() {
        if (backsOff) {
            backsOff = false;
            state = state.waiting(SocketPeerWatch.nowMs(loop));
        }
    }

    /** The process was found dead by its sockets. It counts as alive when it responds on the next connection. */
    void presumeDead() {
        presumedDead = true;
        closeSecond();
    }

    /**
     * Inherits the silence of the peer's previous registration. The silence lasts until the peer responds under its new
     * registration.
     */
    void continueFrom(PeerHeartbeat previous, boolean isSameProcess) {
        silent = previous.silent;
        accepts = previous.accepts;
        if (isSameProcess) {
            startingUntilMs = previous.startingUntilMs;
        }
    }

    /** Sends the heartbeats that are due, and reports timeouts. Called regularly. */
    void tick(Tick tick) {
        if (presumedDead && watched == null) {
            return;
        }
        long nowMs = tick.nowMs();
        long timeoutMs = timeouts.shortestMs();
        followHandshakes(nowMs);
        if (watched != null && state.isHeartbeatDue(tick.roundMs())) {
            sendOnWatched(nowMs);
        }
        boolean isReached = state.acceptedMs().isPresent();
        boolean isBusyStarting = tick.allowsSlowStart() && nowMs < startingUntilMs && isReached;
        boolean triesRarely = tick.isOverload() || isBusyStarting || (tick.isDistant() && (isReached || isSlow(nowMs)));
        if (state.needsSecondConnection(nowMs, timeoutMs)
                && !(tick.isDistant() && awaitsFirstResponse(nowMs))
                && isSecondDue(nowMs, triesRarely ? TIMEOUTS_PER_RARE_TRY * timeoutMs : timeoutMs)) {
            closeSecond();
            secondTriedMs = nowMs;
            connectAgain(timeoutMs);
        }
        if (!isBusyStarting || silent || state.isOverdue(nowMs, HeartbeatState.TIMEOUTS_TO_START * timeoutMs)) {
            report(nowMs, tick.isOverload());
        }
    }

    /**
     * Whether a process that may be starting has yet to respond on a recent connection. That connection is hardly
     * broken, and a second one from every node would only delay the responses.
     */
    private boolean awaitsFirstResponse(long nowMs) {
        long timeoutMs = timeouts.shortestMs();
        boolean isRecent = watched != null && nowMs - watchedSinceMs < TIMEOUTS_PER_RARE_TRY * timeoutMs;
        // A peer must get its chance on a second connection before it is reported.
        boolean isReportNear = !silent && state.isSilent(nowMs + timeoutMs, timeoutMs);
        return isRecent && (presumedDead || (!state.hasResponded() && !isReportNear));
    }

    /**
     * A login may take longer than the timeout, on either side, so each of its steps restarts the timeouts. That holds
     * only while no heartbeat could be sent: a broker's network threads may complete handshakes while its request
     * threads hang.
     */
    private void followHandshakes(long nowMs) {
        boolean onWatched = watched != null && Handshake.takeProgress(watched);
        boolean onSecond = second != null && Handshake.takeProgress(second);
        if (onWatched || (onSecond && (watched == null || !Handshake.isComplete(watched)))) {
            state = state.resumed(nowMs);
            // Allow a new second connection at once, to detect a peer that stops after this step.
            secondTriedMs = nowMs - timeouts.shortestMs();
        }
    }

    /**
     * Whether to replace the second connection now. After an outage, a new connection works much sooner than one whose
     * packets were lost.
     */
    private boolean isSecondDue(long nowMs, long timeoutMs) {
        return nowMs - secondTriedMs >= (second == null ? timeoutMs / SECOND_TRIES_PER_TIMEOUT : timeoutMs);
    }

    private void report(long nowMs, boolean isOverload) {
        if (presumedDead) {
            return;
        }
        if (timeouts.silenceMs() > 0 && !silent && state.isSilent(nowMs, timeouts.silenceMs())) {
            silent = true;
            listener.silent();
        }
        accepts |= silent && state.acceptsWithoutResponding(nowMs, timeouts.silenceMs());
        if (timeouts.hangMs() > 0 && !isOverload && state.hangs(nowMs, timeouts.hangMs())) {
            presumedDead = true;
            listener.hangs(endpoint.host() + ":" + endpoint.port()
                    + " accepts connections, but did not respond to heartbeats on two of them within "
                    + timeouts.hangMs() + " ms");
        }
    }

    /** Whether the peer is silent, or will be within a moment unless it responds. */
    boolean isMissing(long nowMs) {
        return silent || (timeouts.silenceMs() > 0 && state.isMissing(nowMs, timeouts.silenceMs()));
    }

    /** Whether the peer has just responded with a delay, or does not respond although its host accepts connections. */
    boolean isSlow(long nowMs) {
        return nowMs < slowUntilMs || (state.acceptedMs().isPresent() && state.hasResponded());
    }

    /** Since when a response is missing, if that is a round or more, and nothing has been concluded from it yet. */
    OptionalLong delayedSinceMs(long nowMs) {
        return !silent && !presumedDead && state.isDelayed(nowMs, timeouts.shortestMs())
                ? state.waitingMs()
                : OptionalLong.empty();
    }

    /** Whether the peer owes no response, so that no timeout runs. */
    boolean isSettled() {
        return watched != null && state.hasResponded() && state.waitingMs().isEmpty();
    }

    SilenceMeter.Sample sample(long brokerEpoch, long nowMs) {
        return new SilenceMeter.Sample(
                brokerEpoch, responses, nowMs - state.waitingMs().orElse(nowMs));
    }

    OptionalLong roundTripMs() {
        return roundTripMs;
    }

    boolean accepts() {
        return accepts;
    }

    /** The state of an open connection, judged by the responses to its heartbeats. */
    ConnectionState connectionState(long nowMs) {
        if (timeouts.areOff()) {
            return ConnectionState.CONNECTED;
        }
        if (silent || state.isOverdue(nowMs, timeouts.shortestMs())) {
            return ConnectionState.FAILED;
        }
        return state.hasResponded() ? ConnectionState.CONNECTED : ConnectionState.CONNECTING;
    }

    /** This process itself was paused, so all timeouts restart. */
    void resumed(long nowMs) {
        state = state.resumed(nowMs);
    }

    private static void sendRequest(Channel channel) {
        Handshake.renewIfDue(channel);
        // A failed write closes the connection, and the close listener handles that.
        var _ = channel.writeAndFlush(HeartbeatFrame.request());
    }

    @SuppressWarnings("ReferenceEquality") // Each connection is one object.
    private void connectAgain(long timeoutMs) {
        ChannelFuture connecting = connector.connect(loop, brokerId, endpoint, timeoutMs, new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel made) {
                HeartbeatFrame.onResponse(made.pipeline(), () -> responded(made));
            }
        });
        Channel made = connecting.channel();
        second = made;
        connecting.addListener(done -> {
            if (done.isSuccess() && second == made) {
                state = state.accepted(SocketPeerWatch.nowMs(loop));
                sendRequest(made);
            }
        });
        Handshake.whenClosed(made, rejected -> {
            if (rejected) {
                responded(made);
            } else if (second == made) {
                followHandshakes(SocketPeerWatch.nowMs(loop));
                second = null;
                state = state.notAccepted();
            }
        });
    }

    @SuppressWarnings("ReferenceEquality") // Each connection is one object.
    private void responded(Channel by) {
        if (by != watched && by != second) {
            return;
        }
        boolean watchedIsBroken = by == second;
        responses++;
        long nowMs = SocketPeerWatch.nowMs(loop);
        if (state.isDelayed(nowMs, timeouts.shortestMs())) {
            slowUntilMs = nowMs + timeouts.shortestMs();
        }
        state = state.responded(nowMs);
        closeSecond();
        if (watchedIsBroken && watched != null) {
            // The first connection is broken somewhere in between. PeerConnections replaces it at once.
            var _ = watched.close();
        }
        if (presumedDead || silent) {
            presumedDead = false;
            silent = false;
            accepts = false;
            listener.respondsAgain();
        }
    }

    private void closeSecond() {
        Channel closing = second;
        second = null;
        if (closing != null) {
            var _ = closing.close();
        }
    }

    /** Sends no more heartbeats. */
    void close() {
        watched = null;
        closeSecond();
    }
}
