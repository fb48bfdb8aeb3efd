package io.regent.controller.link.transport;

import io.netty.channel.EventLoop;
import io.regent.metadata.Endpoint;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Keeps one connection to a registration of a broker logged in, so that neither a takeover nor a query waits for a
 * handshake. Confined to its event loop.
 */
final class SpareConnection implements BrokerConnection.Listener {

    /**
     * The delay before a taken connection is replaced. Connections are taken during a failover, and a new handshake
     * would compete with the failover for CPU.
     */
    private static final long REPLACE_AFTER_MS = 1_000;

    private final EventLoop loop;
    private final Endpoint endpoint;
    private final Function<BrokerConnection.Listener, NettyConnection> connect;

    private Optional<NettyConnection> connection = Optional.empty();
    private long failures;
    private boolean closed;

    SpareConnection(EventLoop loop, Endpoint endpoint, Function<BrokerConnection.Listener, NettyConnection> connect) {
        this.loop = loop;
        this.endpoint = endpoint;
        this.connect = connect;
    }

    void open() {
        if (!closed) {
            connection = Optional.of(connect.apply(this));
        }
    }

    /** Hands the connection over; empty if it leads to another address or is not ready. */
    Optional<NettyConnection> take(Endpoint at, BrokerConnection.Listener listener) {
        Optional<NettyConnection> taken = connection.filter(spare -> at.equals(endpoint) && spare.isIdle());
        taken.ifPresent(spare -> {
            spare.handOver(listener);
            replaceAfter(REPLACE_AFTER_MS);
        });
        return taken;
    }

    @Override
    public void ready() {
        failures = 0;
    }

    @Override
    public void closed(String reason) {
        replaceAfter(Handshake.BACKOFF.backoff(failures++));
    }

    private void replaceAfter(long delayMs) {
        connection = Optional.empty();
        var _ = loop.schedule(this::open, delayMs, TimeUnit.MILLISECONDS);
    }

    void close() {
        closed = true;
        connection.ifPresent(NettyConnection::close);
    }
}
