package io.regent.controller.link.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import io.regent.common.net.Route;
import io.regent.common.net.SetupTimeouts;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Makes one attempt to connect: waits for its {@link Route}, connects there, and reports the outcome to the route. It
 * gives up early if the host's name leads elsewhere meanwhile. Confined to the connection's event loop.
 */
final class Dialer extends ChannelOutboundHandlerAdapter {

    private static final AttributeKey<Route> ROUTE = AttributeKey.valueOf(Dialer.class, "route");

    private final CompletableFuture<Route> lookUp;
    private final SetupTimeouts timeouts;

    Dialer(CompletableFuture<Route> lookUp, SetupTimeouts timeouts) {
        this.lookUp = lookUp;
        this.timeouts = timeouts;
    }

    static Optional<Route> routeOf(Channel channel) {
        return Optional.ofNullable(channel.attr(ROUTE).get());
    }

    @Override
    public void connect(ChannelHandlerContext ctx, SocketAddress name, SocketAddress local, ChannelPromise promise) {
        // An event loop that has stopped rejects the task, and has closed the connection.
        var _ = lookUp.whenCompleteAsync(
                (route, failure) -> {
                    if (!ctx.channel().isOpen()) {
                        promise.tryFailure(new ClosedChannelException());
                    } else if (failure != null) {
                        promise.tryFailure(failure instanceof CompletionException ? failure.getCause() : failure);
                    } else {
                        dial(ctx, route, promise);
                    }
                },
                lookUp.isDone() ? Runnable::run : ctx.executor());
    }

    private void dial(ChannelHandlerContext ctx, Route route, ChannelPromise promise) {
        ctx.channel().attr(ROUTE).set(route);
        ctx.channel().config().setConnectTimeoutMillis(Math.clamp(route.timeoutMs(timeouts), 1, Integer.MAX_VALUE));
        Future<?> check = ctx.executor()
                .scheduleWithFixedDelay(
                        () -> {
                            if (route.isObsolete()) {
                                promise.tryFailure(new ConnectTimeoutException(
                                        "no response from " + route + ", and the host has another address now"));
                            }
                        },
                        Route.CHECK_MS,
                        Route.CHECK_MS,
                        TimeUnit.MILLISECONDS);
        promise.addListener(done -> check.cancel(false));
        // The route learns the outcome first, since a listener of the promise may try again at once.
        ChannelPromise attempt = ctx.newPromise();
        attempt.addListener(done -> {
            report(route, done);
            if (done.isSuccess()) {
                promise.trySuccess();
            } else {
                promise.tryFailure(done.cause());
            }
        });
        var _ = ctx.connect(route.address(), attempt);
    }

    private static void report(Route route, Future<?> attempt) {
        if (attempt.isSuccess()) {
            route.connected();
        } else if (attempt.cause() instanceof ConnectTimeoutException) {
            route.timedOut();
        } else if (!(attempt.cause() instanceof ClosedChannelException)) {
            route.failed();
        }
    }
}
