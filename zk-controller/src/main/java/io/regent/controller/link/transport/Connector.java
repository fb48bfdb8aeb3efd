package io.regent.controller.link.transport;

import com.google.common.net.InetAddresses;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.regent.common.net.HostResolver;
import io.regent.common.net.Route;
import io.regent.common.net.SetupTimeouts;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Opens every connection from the controller and the failure detector to a broker: chooses the endpoint, resolves its
 * name, connects, and adds the {@link Handshake}. Callers bring their own event loops. Any thread; it never blocks. A
 * simulation replaces the sockets by overriding {@link #reconnect}.
 */
public class Connector {

    /** A socket option that differs from the system's default. */
    public record Option<T>(ChannelOption<T> key, T value) {
        private void applyTo(Bootstrap bootstrap) {
            bootstrap.option(key, value);
        }
    }

    /** Learns a broker's version from each connection that may carry requests, on its event loop. */
    @FunctionalInterface
    public interface VersionListener {
        void found(int brokerId, boolean isBeforeKafka3);
    }

    private final String listenerName;
    private final HostResolver resolver;
    private final ConnectionSecurity security;
    private final Obstacles obstacles = new Obstacles();
    private final ChannelGroup open = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
    private volatile VersionListener versionListener = (brokerId, isBeforeKafka3) -> {};

    /** @param listenerName the brokers' listener to connect to: the control plane's, or the inter-broker listener */
    public Connector(String listenerName, HostResolver resolver) {
        this(listenerName, resolver, ConnectionSecurity.PLAINTEXT);
    }

    public Connector(String listenerName, HostResolver resolver, ConnectionSecurity security) {
        this.security = security;
        this.listenerName = listenerName;
        this.resolver = resolver;
    }

    public String listenerName() {
        return listenerName;
    }

    /** The endpoint to connect to; empty if the broker does not have the listener. */
    public Optional<Endpoint> endpoint(BrokerRegistration broker) {
        return broker.endpoint(listenerName);
    }

    /**
     * Whether a connection to this endpoint can carry requests. If not, the connection only shows that the process is
     * alive.
     */
    public boolean canSendRequests(Endpoint endpoint) {
        return endpoint.securityProtocol().equals(protocol().name);
    }

    public SecurityProtocol protocol() {
        return security.protocol();
    }

    /** See {@link ConnectionSecurity#principal}. */
    public Optional<String> principal() {
        return security.principal();
    }

    boolean isSecured() {
        return security.isSecured();
    }

    /** Sets the only version listener. Must be called before the first connection. */
    public void onVersion(VersionListener listener) {
        versionListener = listener;
    }

    /**
     * Reports whether the broker is older than Kafka 3.0. ListTransactions is new in Kafka 3.0, and is offered whatever
     * the inter-broker protocol version is.
     */
    void versionsReceived(int brokerId, ApiVersionsResponse versions) {
        versionListener.found(brokerId, versions.apiVersion(ApiKeys.LIST_TRANSACTIONS.id) == null);
    }

    /** Why brokers cannot be served, as found by all connections of this node. */
    public Obstacles obstacles() {
        return obstacles;
    }

    /**
     * Starts to connect, within the node's {@link SetupTimeouts}. The future completes with the TCP connection, before
     * any handshake.
     */
    ChannelFuture connect(
            EventLoop loop, int brokerId, Endpoint endpoint, ChannelHandler handler, Option<?>... options) {
        return dial(loop, brokerId, endpoint, new Dialer(lookUp(endpoint), security.setupTimeouts()), handler, options);
    }

    /** Starts to connect with a fixed timeout, which does not include the look-up of the host name. */
    public ChannelFuture connect(
            EventLoop loop,
            int brokerId,
            Endpoint endpoint,
            long timeoutMs,
            ChannelHandler handler,
            Option<?>... options) {
        return reconnect(loop, brokerId, endpoint, Optional.empty(), timeoutMs, handler, options);
    }

    /**
     * Starts to connect with a fixed timeout.
     *
     * @param earlier the route of an earlier connection, which is taken without waiting for a look-up unless it is
     *     obsolete
     */
    public ChannelFuture reconnect(
            EventLoop loop,
            int brokerId,
            Endpoint endpoint,
            Optional<Route> earlier,
            long timeoutMs,
            ChannelHandler handler,
            Option<?>... options) {
        CompletableFuture<Route> route = earlier.filter(known -> !known.isObsolete())
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> lookUp(endpoint));
        return dial(loop, brokerId, endpoint, new Dialer(route, SetupTimeouts.fixed(timeoutMs)), handler, options);
    }

    /** The route of a connection or an attempt; empty until the host name is resolved. */
    public static Optional<Route> routeOf(Channel channel) {
        return Dialer.routeOf(channel);
    }

    /**
     * What to append to an endpoint in a message, so that it names the address that was tried; empty if it does so
     * already.
     */
    public static String addressNote(Endpoint endpoint, Channel channel) {
        return routeOf(channel)
                .filter(route -> !InetAddresses.isInetAddress(endpoint.host()))
                .map(route -> " (" + route + ")")
                .orElse("");
    }

    private CompletableFuture<Route> lookUp(Endpoint endpoint) {
        return resolver.route(endpoint.host(), endpoint.port());
    }

    private ChannelFuture dial(
            EventLoop loop,
            int brokerId,
            Endpoint endpoint,
            Dialer dialer,
            ChannelHandler handler,
            Option<?>[] options) {
        Bootstrap bootstrap = new Bootstrap()
                .group(loop)
                .channelFactory(this::newSocket)
                .disableResolver()
                .handler(pipeline(brokerId, endpoint, dialer, handler));
        for (Option<?> option : options) {
            option.applyTo(bootstrap);
        }
        ChannelFuture connecting = bootstrap.connect(endpoint.host(), endpoint.port());
        if (connecting.cause() instanceof ChannelException noSocket) {
            connecting = failLater(loop, new IOException("this node cannot open a socket: " + noSocket.getCause()));
        } else if (connecting.channel().isOpen()) {
            open.add(connecting.channel());
        }
        return connecting.addListener(done -> {
            if (done.isSuccess()) {
                obstacles.reached(brokerId);
            } else if (!(done.cause() instanceof ClosedChannelException)) {
                obstacles.met(
                        brokerId,
                        new Obstacle(Obstacle.Cause.UNREACHABLE, done.cause().toString()));
            }
        });
    }

    /**
     * Returns an attempt that fails on the event loop, like any other. Without a file descriptor, Netty's own attempt
     * notifies its listeners on another thread, and has a channel that cannot be closed.
     */
    private static ChannelFuture failLater(EventLoop loop, IOException cause) {
        var attempt = new DefaultChannelPromise(new EmbeddedChannel(), loop);
        loop.execute(() -> {
            var _ = attempt.setFailure(cause).channel().close();
        });
        return attempt;
    }

    Channel newSocket() {
        return new NioSocketChannel();
    }

    /** Closes all connections of the calling event loop. */
    void closeConnectionsOfThisLoop() {
        var _ = open.close(
                channel -> channel.isRegistered() && channel.eventLoop().inEventLoop());
    }

    private ChannelHandler pipeline(int brokerId, Endpoint endpoint, Dialer dialer, ChannelHandler handler) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel made) {
                made.pipeline().addLast(dialer);
                if (isSecured() && canSendRequests(endpoint)) {
                    made.pipeline().addLast(new Handshake(brokerId, endpoint, security, obstacles));
                }
                made.pipeline().addLast(handler);
            }
        };
    }
}
