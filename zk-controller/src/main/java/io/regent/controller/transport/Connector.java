package io.regent.controller.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import java.util.Optional;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Opens every connection from the controller and the failure detector to a broker: chooses the endpoint, resolves its name and
 * connects. Callers bring their own event loops. Any thread; it never blocks.
 */
public final class Connector {

    /** A socket option that differs from the system's default. */
    public record Option<T>(ChannelOption<T> key, T value) {
        private void applyTo(Bootstrap bootstrap) {
            bootstrap.option(key, value);
        }
    }

    private final String listenerName;
    private final HostResolver resolver;

    /** @param listenerName the brokers' listener to connect to: {@code inter.broker.listener.name} */
    public Connector(String listenerName) {
        this(listenerName, HostResolver.SYSTEM);
    }

    public Connector(String listenerName, HostResolver resolver) {
        this.listenerName = listenerName;
        this.resolver = resolver;
    }

    /** The endpoint to connect to; empty if the broker does not have the listener. */
    public Optional<Endpoint> endpoint(BrokerRegistration broker) {
        return broker.endpoint(listenerName);
    }

    /** Whether a connection to this endpoint can carry requests. Otherwise it only shows that the process is alive. */
    public boolean canSendRequests(Endpoint endpoint) {
        return endpoint.securityProtocol().equals(SecurityProtocol.PLAINTEXT.name);
    }

    /** Starts to connect. The timeout does not include the look-up of the host name. */
    public ChannelFuture connect(
            EventLoop loop, Endpoint endpoint, long timeoutMs, ChannelHandler handler, Option<?>... options) {
        Bootstrap bootstrap = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .resolver(resolver)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Math.min(Integer.MAX_VALUE, timeoutMs))
                .handler(handler);
        for (Option<?> option : options) {
            option.applyTo(bootstrap);
        }
        return bootstrap.connect(endpoint.host(), endpoint.port());
    }
}
