package io.regent.broker.network.login;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.OpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.regent.broker.network.decode.FrameAssembler;
import io.regent.broker.network.decode.LoginFrames;
import io.regent.broker.network.login.LoginThreads.Lane;
import io.regent.broker.security.sasl.ServerExchange;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.auth.SslAuthenticationContext;

/**
 * Takes one connection through the TLS handshake, the SASL login and re-authentications, and closes the connection if
 * any of these fails or takes too long. On PLAINTEXT it only keeps a principal builder and an authorizer off the
 * threads of the network.
 *
 * <p>This handler stands in the pipeline in front of TLS, where it sees every byte. Its state is confined to the event
 * loop. Expensive or blocking work runs as a step on the listener's login threads, one step at a time, and the socket
 * is not read meanwhile.
 *
 * <p>The time limit is {@code regent.login.timeout.ms}, whereas Kafka waits for {@code connections.max.idle.ms}. A
 * request that no login needs closes the connection without a response. A login that exceeds a limit counts as failed.
 * As in Kafka, a TLS renegotiation closes the connection.
 *
 * <p>A SASL session ends after {@code connections.max.reauth.ms}, or when its token expires. A client may
 * re-authenticate at most once a second, with the same mechanism and principal. Any other request after the session's
 * end closes the connection.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A write that fails closes the channel, and so does the deadline.
final class SecuredLogin extends ChannelDuplexHandler implements Login, PendingLogins.Holder {
    private static final byte[] NOTHING = new byte[0];
    /** The first byte of a TLS record with a handshake message. */
    private static final byte HANDSHAKE_RECORD = 22;

    private enum State {
        TLS_HANDSHAKE,
        /** The SASL login is in progress or, on a listener without SASL, the principal is being built. */
        AUTHENTICATING,
        COMPLETE,
        /** The login was refused, or the connection is closed. */
        ENDED
    }

    private final ListenerSecurity listener;
    private final SocketChannel channel;
    private final InetAddress local;
    private final InetSocketAddress peer;
    private final String connectionId;
    private final Owner owner;
    private final FrameAssembler assembler;

    private ChannelHandlerContext context;
    private State state = State.AUTHENTICATING;
    private boolean reauthenticating;
    private boolean ofBroker;
    private boolean inputEnded;
    private long beganNs;
    private long receivedBytes;
    private Future<?> deadline;
    /** The step that is queued or running, or null. */
    private Runnable step;
    /** The step to start when {@link #step} ends, or null. */
    private Runnable nextStep;

    private Optional<SSLSession> tlsSession = Optional.empty();
    // A running step owns these two fields. The exchange is null until the first frame.
    private LoginFrames frames = new LoginFrames();
    private ServerExchange exchange;

    SecuredLogin(ListenerSecurity listener, SocketChannel channel, String connectionId, Owner owner) {
        this.listener = listener;
        this.channel = channel;
        this.local = channel.localAddress().getAddress();
        this.peer = channel.remoteAddress();
        this.connectionId = connectionId;
        this.owner = owner;
        this.assembler = FrameAssembler.ofLogin(listener.settings.maxFrameBytes());
    }

    /** Creates the TLS handler, which must follow this handler in the pipeline. */
    SslHandler handshakeWith(SSLEngine engine) {
        state = State.TLS_HANDSHAKE;
        SslHandler tls = new SslHandler(engine, this::runTlsTask) {
            @Override
            protected void decode(ChannelHandlerContext ctx, ByteBuf record, List<Object> out) throws SSLException {
                // TLS 1.3 has no renegotiation, and sends its later messages as application data.
                if (tlsSession.isPresent()
                        && record.isReadable()
                        && record.getByte(record.readerIndex()) == HANDSHAKE_RECORD) {
                    record.skipBytes(record.readableBytes());
                    abort("TLS renegotiation is not supported");
                } else {
                    super.decode(ctx, record, out);
                }
            }
        };
        tls.setHandshakeTimeoutMillis(0);
        boolean direct = engine instanceof OpenSslEngine;
        tls.setCumulator((allocator, incomplete, read) -> join(allocator, incomplete, read, direct));
        tls.handshakeFuture().addListener(done -> {
            if (done.isSuccess()) {
                handshakeCompleted(engine.getSession());
            } else if (done.cause() instanceof SSLException failure && state != State.ENDED) {
                // The handler sends the alert and closes.
                fail(FailureLog.reasonOf(failure));
            }
        });
        return tls;
    }

    /**
     * Joins a read to the incomplete TLS record before it. The JDK decrypts in place, and copies a direct buffer in
     * small pieces to do so; BoringSSL needs a direct buffer. Netty's own cumulator would also let one buffer grow over
     * all reads of a turn.
     */
    private static ByteBuf join(ByteBufAllocator allocator, ByteBuf incomplete, ByteBuf read, boolean direct) {
        try {
            if (incomplete.maxFastWritableBytes() >= read.readableBytes()) {
                return incomplete.writeBytes(read);
            }
            int bytes = incomplete.readableBytes() + read.readableBytes();
            ByteBuf joined = direct ? allocator.directBuffer(bytes) : allocator.heapBuffer(bytes);
            joined.writeBytes(incomplete).writeBytes(read);
            incomplete.release();
            return joined;
        } finally {
            read.release();
        }
    }

    private void runTlsTask(Runnable task) {
        run(Lane.HANDSHAKES, () -> {
            task.run();
            return () -> {};
        });
    }

    private void handshakeCompleted(SSLSession session) {
        if (state != State.TLS_HANDSHAKE) {
            return;
        }
        state = State.AUTHENTICATING;
        tlsSession = Optional.of(session);
        if (listener.sasl.isEmpty()) {
            identify(new SslAuthenticationContext(
                    session, peer.getAddress(), listener.settings.listener().value()));
        }
    }

    /** Completes a login without SASL. */
    private void identify(AuthenticationContext evidence) {
        run(laneOfPlugins(), () -> {
            owner.loggedIn(listener.principals.of(evidence), ClientInformation.EMPTY);
            return this::complete;
        });
    }

    private Lane laneOfPlugins() {
        return listener.likelyBrokers.includes(claim()) ? Lane.LIKELY_BROKERS : Lane.CLIENTS;
    }

    private LikelyBrokers.Claim claim() {
        String name =
                frames.user().or(() -> tlsSession.map(SecuredLogin::subjectOf)).orElse("");
        return new LikelyBrokers.Claim(peer.getAddress(), name, frames.clientId());
    }

    private static String subjectOf(SSLSession session) {
        try {
            return session.getPeerPrincipal().getName();
        } catch (SSLPeerUnverifiedException noCertificate) {
            return "";
        }
    }

    @Override
    public void brokerRecognized() {
        if (!ofBroker) {
            ofBroker = true;
            listener.likelyBrokers.confirm(claim());
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        begin();
        channel.closeFuture().addListener(closed -> release());
        if (listener.settings.protocol() == SecurityProtocol.PLAINTEXT) {
            identify(new PlaintextAuthenticationContext(
                    peer.getAddress(), listener.settings.listener().value()));
        }
    }

    private void begin() {
        long timeoutMs = listener.settings.loginTimeoutMs();
        beganNs = System.nanoTime();
        receivedBytes = 0;
        deadline = context.executor()
                .schedule(
                        () -> abort("it did not complete within regent.login.timeout.ms=" + timeoutMs),
                        timeoutMs,
                        TimeUnit.MILLISECONDS);
        countMemory();
    }

    /** A broker that re-authenticates is not counted, so that a flood of clients cannot evict it. */
    private void countMemory() {
        if (!ofBroker) {
            listener.pending.hold(this, receivedBytes);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (state != State.COMPLETE && channel.isOpen()) {
            receivedBytes += ((ByteBuf) message).readableBytes();
            countMemory();
        }
        ctx.fireChannelRead(message);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        inputEnded |= event instanceof ChannelInputShutdownEvent;
        closeIfHandshakeAbandoned();
        ctx.fireUserEventTriggered(event);
    }

    /**
     * Closes the connection if the peer left during the handshake, as a port probe does. This bypasses the TLS handler,
     * which would send alerts.
     */
    private void closeIfHandshakeAbandoned() {
        if (inputEnded && state == State.TLS_HANDSHAKE && step == null) {
            context.close();
        }
    }

    /**
     * The TLS handler asks for more whenever a read has yielded nothing, which would spin while the connection must not
     * read.
     */
    @Override
    public void read(ChannelHandlerContext ctx) {
        if (channel.config().isAutoRead()) {
            ctx.read();
        }
    }

    @Override
    public boolean isComplete() {
        return state == State.COMPLETE;
    }

    @Override
    public boolean isBusy() {
        return step != null || state == State.ENDED;
    }

    @Override
    public boolean take(ByteBuf received) {
        if (isBusy() || state != State.AUTHENTICATING) {
            return false;
        }
        try {
            ByteBuffer frame = assembler.next(received);
            if (frame != null) {
                receive(frame, () -> exchange.receive(withSize(frame)));
            }
        } catch (InvalidReceiveException e) {
            refuse(e.getMessage(), NOTHING);
        }
        return true;
    }

    private static ByteBuffer withSize(ByteBuffer frame) {
        return ByteBuffer.allocate(Integer.BYTES + frame.remaining())
                .putInt(frame.remaining())
                .put(frame)
                .flip();
    }

    @Override
    public boolean intercepts(ByteBuffer frame) {
        if (exchange == null) {
            return false;
        }
        long nowNs = System.nanoTime();
        boolean handshake =
                frame.remaining() >= Short.BYTES && frame.getShort(frame.position()) == ApiKeys.SASL_HANDSHAKE.id;
        if (handshake && exchange.acceptsReauthentication(nowNs)) {
            state = State.AUTHENTICATING;
            reauthenticating = true;
            frames = new LoginFrames();
            begin();
            receive(frame, () -> exchange.reauthenticate(frame, nowNs));
            return true;
        }
        if (exchange.hasExpired(nowNs)) {
            listener.metrics.expired();
            throw new InvalidRequestException("its SASL session has expired, and the client did not re-authenticate");
        }
        return false;
    }

    @Override
    public boolean hasExpired() {
        return exchange != null && exchange.hasExpired(System.nanoTime());
    }

    /** Checks a frame, and passes it to the authenticator in the lane that its content calls for. */
    private void receive(ByteBuffer frame, Callable<byte[]> authenticator) {
        run(Lane.HANDSHAKES, () -> {
            frames.check(frame);
            return frames.hasTokens()
                    ? () -> run(laneOfPlugins(), () -> saslStep(authenticator))
                    : saslStep(authenticator);
        });
    }

    /** Runs one SASL step on a login thread, and returns the action to run next on the event loop. */
    private Runnable saslStep(Callable<byte[]> authenticator) throws Exception {
        if (exchange == null) {
            exchange = listener.sasl.orElseThrow().open(connectionId, local, peer, tlsSession);
        }
        byte[] response;
        try {
            response = authenticator.call();
        } catch (AuthenticationException e) {
            byte[] refusal = exchange.refusal();
            String user = frames.scramUser()
                    .map(name -> " (user " + FailureLog.printable(name) + ")")
                    .orElse("");
            return () -> refuse(FailureLog.reasonOf(e) + user, refusal);
        }
        if (!exchange.isReady()) {
            return () -> send(response);
        }
        owner.loggedIn(exchange.principal(), exchange.client());
        return () -> {
            complete();
            send(response);
        };
    }

    private void send(byte[] bytes) {
        if (bytes.length > 0) {
            channel.writeAndFlush(Unpooled.wrappedBuffer(bytes));
        }
    }

    /**
     * Runs the work on a login thread, and then its result on the event loop. All steps of a proven broker use the
     * brokers' lane.
     */
    private void run(Lane lane, Callable<Runnable> work) {
        if (state == State.ENDED) {
            return;
        }
        if (step != null) {
            // The TLS handler continues by itself after its task, possibly before that step has ended here.
            nextStep = () -> run(lane, work);
            return;
        }
        step = () -> {
            Runnable outcome = outcomeOf(work);
            onEventLoop(() -> stepEnded(outcome));
        };
        try {
            listener.threads.execute(ofBroker ? Lane.BROKERS : lane, step);
        } catch (RejectedExecutionException listenerClosed) {
            step = null;
            context.close();
        }
    }

    private Runnable outcomeOf(Callable<Runnable> work) {
        try {
            return work.call();
        } catch (Throwable e) {
            // Catch Errors too: a long name overflows the stack in Kafka's regular expressions.
            return () -> refuse(FailureLog.reasonOf(e), NOTHING);
        }
    }

    private void stepEnded(Runnable outcome) {
        Runnable next = nextStep;
        step = null;
        nextStep = null;
        if (state == State.ENDED) {
            closeExchange();
            return;
        }
        outcome.run();
        if (next != null) {
            next.run();
        }
        closeIfHandshakeAbandoned();
        if (!isBusy()) {
            owner.loginContinues();
        }
    }

    private void complete() {
        state = State.COMPLETE;
        deadline.cancel(false);
        listener.pending.release(this);
        if (reauthenticating) {
            listener.metrics.reauthenticated(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs));
        } else {
            listener.metrics.authenticated(exchange != null && exchange.clientCanReauthenticate());
        }
    }

    /** Refuses the login after a delay, which slows down password guessing. */
    private void refuse(String reason, byte[] response) {
        fail(reason);
        context.executor()
                .schedule(
                        () -> channel.writeAndFlush(Unpooled.wrappedBuffer(response))
                                .addListener(ChannelFutureListener.CLOSE),
                        listener.settings.failureDelayMs(),
                        TimeUnit.MILLISECONDS);
    }

    /** Closes without writing, so that a peer that does not read cannot delay the close. */
    private void abort(String reason) {
        if (state != State.ENDED) {
            fail(reason);
        }
        context.close();
    }

    private void fail(String reason) {
        state = State.ENDED;
        listener.metrics.failed(reauthenticating);
        listener.failures.report(peer, reason, System.nanoTime());
    }

    @Override
    public void evict() {
        onEventLoop(() -> {
            if (state != State.COMPLETE) {
                abort("the connections that have not logged in take too much memory");
            }
        });
    }

    private void release() {
        state = State.ENDED;
        deadline.cancel(false);
        listener.pending.release(this);
        assembler.discard();
        if (step == null || listener.threads.remove(step)) {
            step = null;
            closeExchange();
        }
    }

    private void closeExchange() {
        if (exchange != null) {
            exchange.close();
            exchange = null;
        }
    }

    private void onEventLoop(Runnable task) {
        try {
            context.executor().execute(task);
        } catch (RejectedExecutionException ignored) {
            // The network thread has stopped, and has closed its connections.
        }
    }
}
