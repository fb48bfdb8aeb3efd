package io.regent.controller.link.transport;

import com.google.common.base.Throwables;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Promise;
import io.regent.common.ExceptionText;
import io.regent.controller.link.transport.ConnectionSecurity.Login;
import io.regent.controller.link.transport.Obstacle.Cause;
import io.regent.metadata.Endpoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.utils.ExponentialBackoff;

/**
 * Secures one connection to a broker: first TLS, then the SASL login. What later handlers write is held back until both
 * are complete, so they treat the connection like any other. The static methods also take connections without security.
 *
 * <p>Confined to the connection's event loop. Steps that compute or may block run on threads of their own, one at a
 * time. Virtual threads would share their few carriers with the rest of the process.
 */
public final class Handshake extends ChannelDuplexHandler {

    /**
     * The delay in milliseconds after a rejection. A handshake is expensive for both sides, and seldom succeeds a
     * moment later.
     */
    public static final ExponentialBackoff BACKOFF = new ExponentialBackoff(500, 2, 5_000, 0);

    /** The time limit of a handshake. It plays no part in detecting a silent peer, which takes far less time. */
    private static final long TIMEOUT_MS = 30_000;

    /**
     * How long after the handshake a rejection may still arrive. In TLS 1.3 a server rejects a certificate after the
     * client's handshake is complete.
     */
    private static final long LATE_REJECTION_MS = 1_000;

    /**
     * How long a login step may still run after the connection has closed. A broker closes the connection right after
     * refusing a login, while the step may still be reading the refusal.
     */
    private static final long LAST_STEP_MS = 250;

    /** The largest login response: the default of {@code sasl.server.max.receive.size}. */
    private static final int MAX_RESPONSE_BYTES = 512 * 1024;

    private static final int LENGTH_BYTES = 4;
    private static final String LOGIN_FRAMES = "login-frames";
    private static final AttributeKey<Handshake> KEY = AttributeKey.valueOf(Handshake.class, "handshake");

    private enum Phase {
        TLS,
        LOGIN,
        COMPLETE
    }

    private final int brokerId;
    private final Endpoint endpoint;
    private final ConnectionSecurity security;
    private final Obstacles obstacles;

    /** How many steps are running on other threads. */
    private final AtomicInteger running = new AtomicInteger();

    private ChannelHandlerContext context;
    private PendingWriteQueue held;

    /** Completes when the connection has closed, and it is known whether that was a rejection. */
    private Promise<Void> ended;

    private Phase phase = Phase.TLS;
    private Optional<Login> login = Optional.empty();
    private CompletableFuture<Void> loginStep = CompletableFuture.completedFuture(null);
    private Optional<Future<?>> timeout = Optional.empty();
    private Optional<Obstacle> rejection = Optional.empty();
    private boolean peerHasResponded;
    private boolean progressed;
    private boolean stepping;
    private boolean broken;
    private boolean closedHere;

    Handshake(int brokerId, Endpoint endpoint, ConnectionSecurity security, Obstacles obstacles) {
        this.brokerId = brokerId;
        this.endpoint = endpoint;
        this.security = security;
        this.obstacles = obstacles;
    }

    private static Optional<Handshake> of(Channel channel) {
        return Optional.ofNullable(channel.attr(KEY).get());
    }

    /** Whether the handshake is complete, so that writes are no longer held back. */
    public static boolean isComplete(Channel channel) {
        return of(channel).map(each -> each.phase == Phase.COMPLETE).orElse(true);
    }

    /**
     * Whether the peer has completed a step since the last call, or it is this node's turn. Either way the peer is not
     * late.
     */
    public static boolean takeProgress(Channel channel) {
        return of(channel).map(Handshake::takeProgress).orElse(false);
    }

    private boolean takeProgress() {
        boolean result = progressed || running.get() > 0;
        progressed = false;
        return result;
    }

    /**
     * Logs in again if the session is about to expire. Called before a request is written, while no other request is in
     * flight.
     */
    public static void renewIfDue(Channel channel) {
        of(channel)
                .filter(each -> each.phase == Phase.COMPLETE && channel.isActive())
                .filter(each -> each.login.filter(Login::isRenewalDue).isPresent())
                .ifPresent(Handshake::renew);
    }

    /** Called on the event loop. */
    public interface CloseListener {
        /**
         * @param rejected whether the connection closed because TLS or the login failed, which shows that the peer's
         *     process is running
         */
        void closed(boolean rejected);
    }

    public static void whenClosed(Channel channel, CloseListener listener) {
        of(channel)
                .ifPresentOrElse(
                        each -> each.ended.addListener(done -> listener.closed(each.rejection.isPresent())),
                        () -> channel.closeFuture().addListener(done -> listener.closed(false)));
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        held = new PendingWriteQueue(ctx);
        ended = ctx.executor().newPromise();
        ctx.channel().attr(KEY).set(this);
        // Handle the close in a separate task, since Netty closes the connection for a TLS alert before it reports the
        // alert.
        ctx.channel().closeFuture().addListener(gone -> onLoop(this::closed));
    }

    /** Nothing is prepared before the connection is accepted, so that a refusal is seen as fast as without security. */
    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        if (ctx.channel().isActive()) {
            startTimeout();
            try {
                security.newEngine(endpoint.host(), endpoint.port()).ifPresentOrElse(this::beginTls, this::beginLogin);
            } catch (RuntimeException e) {
                reject(currentCause(), e);
            }
        }
        ctx.fireChannelActive();
    }

    private void startTimeout() {
        Runnable expire = () -> {
            obstacles.met(brokerId, obstacle(currentCause(), "it was not complete after " + TIMEOUT_MS + " ms"));
            var _ = context.channel().close();
        };
        timeout = Optional.of(context.executor().schedule(expire, TIMEOUT_MS, TimeUnit.MILLISECONDS));
    }

    private void beginTls(SSLEngine engine) {
        SslHandler tls = new SslHandler(engine, this::offLoop);
        tls.setHandshakeTimeoutMillis(0);
        context.pipeline().addFirst(tls);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent tls && phase == Phase.TLS) {
            if (tls.isSuccess()) {
                peerResponded();
                beginLogin();
            } else if (tls.cause() instanceof SSLException failure && !isFailedWrite(failure)) {
                reject(Cause.TLS, failure);
            }
        }
    }

    /**
     * Netty reports a reset during a write as an error of TLS. Such an error is not a rejection, because a dying
     * process also resets the connections that its kernel has accepted.
     */
    private static boolean isFailedWrite(SSLException failure) {
        return failure.getCause() instanceof IOException cause && !(cause instanceof SSLException);
    }

    private void beginLogin() {
        phase = Phase.LOGIN;
        login = security.newLogin(endpoint.host(), endpoint.port());
        login.ifPresentOrElse(this::logIn, this::complete);
    }

    private void renew() {
        phase = Phase.LOGIN;
        startTimeout();
        logIn(login.orElseThrow());
    }

    private void logIn(Login with) {
        context.pipeline()
                .addBefore(
                        context.name(),
                        LOGIN_FRAMES,
                        new LengthFieldBasedFrameDecoder(MAX_RESPONSE_BYTES, 0, LENGTH_BYTES));
        step(with::begin);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (phase == Phase.COMPLETE) {
            ctx.fireChannelRead(message);
            return;
        }
        ByteBuf frame = (ByteBuf) message;
        ByteBuffer response = ByteBuffer.wrap(ByteBufUtil.getBytes(frame));
        frame.release();
        peerResponded();
        if (!stepping) {
            Login with = login.orElseThrow();
            step(() -> with.receive(response));
        } else {
            reject(Cause.LOGIN, new IOException("the broker sent a response without a request"));
        }
    }

    private void peerResponded() {
        peerHasResponded = true;
        progressed = true;
    }

    private void step(Callable<ByteBuffer> step) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        loginStep = done;
        stepping = true;
        offLoop(() -> {
            Runnable next = outcomeOf(step);
            done.complete(null);
            onLoop(() -> {
                stepping = false;
                next.run();
                if (!context.channel().isOpen()) {
                    end();
                }
            });
        });
    }

    private Runnable outcomeOf(Callable<ByteBuffer> step) {
        try {
            ByteBuffer request = step.call();
            return () -> send(request);
        } catch (Exception | LinkageError e) {
            return () -> reject(Cause.LOGIN, e);
        }
    }

    private void send(ByteBuffer request) {
        if (!context.channel().isActive()) {
            return;
        }
        if (request.hasRemaining()) {
            // If this fails, the connection closes.
            var _ = context.writeAndFlush(Unpooled.wrappedBuffer(request));
        }
        if (login.orElseThrow().isComplete()) {
            context.pipeline().remove(LOGIN_FRAMES);
            complete();
        }
    }

    private void complete() {
        phase = Phase.COMPLETE;
        timeout.ifPresent(planned -> planned.cancel(false));
        Runnable admitted = () -> {
            if (context.channel().isActive()) {
                obstacles.admitted(brokerId);
            }
        };
        var _ = context.executor().schedule(admitted, login.isPresent() ? 0 : LATE_REJECTION_MS, TimeUnit.MILLISECONDS);
        var unusedWrites = held.removeAndWriteAll();
        context.flush();
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (phase == Phase.COMPLETE) {
            var _ = ctx.write(message, promise);
        } else {
            held.add(message, promise);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof DecoderException && cause.getCause() instanceof SSLException failure) {
            reject(Cause.TLS, failure);
        } else if (cause instanceof DecoderException && phase == Phase.LOGIN) {
            reject(Cause.LOGIN, cause);
        } else {
            broken = true;
            ctx.fireExceptionCaught(cause);
        }
    }

    private void reject(Cause cause, Throwable failure) {
        if (rejection.isPresent() || closedHere) {
            return;
        }
        Obstacle obstacle = obstacle(cause, describe(failure));
        rejection = Optional.of(obstacle);
        obstacles.met(brokerId, obstacle);
        if (context.channel().isOpen()) {
            context.fireExceptionCaught(new IOException(obstacle.detail()));
            var _ = context.channel().close();
        }
    }

    /**
     * The outermost message says what failed, and the innermost often why, such as the date on which a certificate
     * expired.
     */
    private static String describe(Throwable failure) {
        String what = ExceptionText.of(failure);
        String why = Throwables.getRootCause(failure).getMessage();
        return why == null || what.contains(why) ? what : what + " (" + why + ")";
    }

    private Cause currentCause() {
        return phase == Phase.TLS ? Cause.TLS : Cause.LOGIN;
    }

    private Obstacle obstacle(Cause cause, String why) {
        String what = cause == Cause.TLS ? "the TLS handshake with " : "the login at ";
        return new Obstacle(
                cause,
                what + endpoint.connectionString() + Connector.addressNote(endpoint, context.channel()) + " failed: "
                        + why);
    }

    /** Closes the socket at once. TLS would first wait until all data is sent, even to a peer that hangs. */
    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        closedHere |= ctx.channel().isOpen() && !broken;
        var _ = ctx.pipeline().firstContext().close(promise);
    }

    private void closed() {
        if (stepping && !closedHere) {
            var _ = context.executor().schedule(this::end, LAST_STEP_MS, TimeUnit.MILLISECONDS);
        } else {
            end();
        }
    }

    private void end() {
        boolean isCutShort = phase != Phase.COMPLETE && peerHasResponded && !closedHere && rejection.isEmpty();
        if (!ended.isDone() && isCutShort && !stepping) {
            // This does not count as a rejection, because a dying process also closes the connection.
            obstacles.met(brokerId, obstacle(currentCause(), "the broker closed the connection"));
        }
        ended.trySuccess(null);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        timeout.ifPresent(planned -> planned.cancel(false));
        held.removeAndFailAll(new ClosedChannelException());
        login.ifPresent(used -> {
            var _ = loginStep.thenRun(used::close);
        });
    }

    private void offLoop(Runnable step) {
        running.incrementAndGet();
        Thread.ofPlatform().daemon().name("peer-handshake").start(() -> {
            try {
                step.run();
            } finally {
                running.decrementAndGet();
            }
        });
    }

    private void onLoop(Runnable task) {
        try {
            context.executor().execute(task);
        } catch (RejectedExecutionException e) {
            // The event loop has stopped, and has closed the connection.
        }
    }
}
