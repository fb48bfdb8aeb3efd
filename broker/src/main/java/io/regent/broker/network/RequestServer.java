package io.regent.broker.network;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.SocketChannelConfig;
import io.netty.util.concurrent.Future;
import io.regent.broker.network.login.ListenerSecurity;
import io.regent.broker.network.memory.SlowTransfers;
import io.regent.broker.network.transport.IdleTimeout;
import io.regent.broker.network.transport.LimitedReads;
import io.regent.broker.network.transport.OutboundSizeEstimator;
import io.regent.broker.network.transport.SocketTransport;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.server.authorizer.Authorizer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves all listeners of the broker and passes their requests to one {@link RequestHandler}.
 *
 * <p>{@link #bind}, then {@link #serve}, then {@link #close}, each from the thread that starts and stops the broker.
 * Between bind and serve the kernel queues new connections, so that clients can connect but get no response yet.
 */
public final class RequestServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RequestServer.class);
    private static final long SHUTDOWN_TIMEOUT_MS = ListenerThreads.SHUTDOWN_TIMEOUT_MS;
    private static final long IDLE_INTERVAL_MS = 1_000;
    private static final int ALLOCATOR_PAGE_BYTES = 8192;
    /**
     * Makes chunks of 512 KiB (page size times 2 to this power): a read takes 64 KiB, and an idle broker keeps two
     * chunks.
     */
    private static final int ALLOCATOR_MAX_ORDER = 6;

    /** A quarter, since a frame is copied when it is complete, and for a moment takes twice its size. */
    private static final int TRANSFERS_SHARE_OF_HEAP = 4;

    private final SocketTransport transport;
    private final ConnectionQuotas quotas;
    private final Map<ListenerName, ListenerThreads> threads = new LinkedHashMap<>();
    private final PooledByteBufAllocator allocator;
    private final RequestMetrics metrics = new RequestMetrics();
    private final IdleMetrics idle = new IdleMetrics();
    private final SlowTransfers transfers;
    private final Map<ListenerName, Channel> bound = new LinkedHashMap<>();
    private final Map<ListenerName, ListenerSecurity> securities = new ConcurrentHashMap<>();
    private final OpenConnections connections = new OpenConnections();
    private final AtomicLong connectionNumber = new AtomicLong();
    private volatile NetworkSettings settings;
    private volatile RequestHandler handler;
    private volatile Dispatchers dispatchers;
    private volatile CredentialProvider credentials = newCredentials();
    private volatile TrafficLimits limits = TrafficLimits.NONE;
    private volatile Optional<Authorizer> authorizer = Optional.empty();

    public RequestServer(NetworkSettings settings) {
        this(settings, SocketTransport.preferred());
    }

    RequestServer(NetworkSettings settings, SocketTransport transport) {
        this(settings, transport, new SlowTransfers(Runtime.getRuntime().maxMemory() / TRANSFERS_SHARE_OF_HEAP));
    }

    RequestServer(NetworkSettings settings, SocketTransport transport, SlowTransfers transfers) {
        this.settings = settings;
        this.transport = transport;
        this.transfers = transfers;
        this.quotas = new ConnectionQuotas(settings);
        settings.listeners()
                .forEach(listener -> threads.put(listener.name(), new ListenerThreads(listener, transport, idle)));
        this.allocator = allocator(settings.numNetworkThreads());
    }

    /** Without users or tokens, for all SCRAM mechanisms: a listener that is added later may enable any. */
    public static CredentialProvider newCredentials() {
        return new CredentialProvider(
                ScramMechanism.mechanismNames(), new DelegationTokenCache(ScramMechanism.mechanismNames()));
    }

    /** Only TLS takes buffers on the heap, where the JDK's ciphers work without copies. */
    private static PooledByteBufAllocator allocator(int threads) {
        int arenas = Math.min(2, threads);
        return new PooledByteBufAllocator(true, arenas, arenas, ALLOCATOR_PAGE_BYTES, ALLOCATOR_MAX_ORDER, 0, 0, false);
    }

    /** Sets the SCRAM users and delegation tokens that may log in; before {@link #bind}. */
    public void authenticateWith(CredentialProvider users) {
        credentials = users;
    }

    /**
     * Binds the ports of all listeners, but accepts no connections yet.
     *
     * @throws KafkaException naming the listener and the address that cannot be bound; no listener stays bound then
     */
    public void bind() {
        for (ListenerSettings listener : settings.listeners()) {
            ListenerName name = listener.name();
            Endpoint endpoint = listener.endpoint();
            securities.put(name, new ListenerSecurity(listener.security(), credentials, () -> handler.apiVersions()));
            ChannelFuture future =
                    listeningSocket(name).bind(addressOf(endpoint)).awaitUninterruptibly();
            if (!future.isSuccess()) {
                close();
                String where = "Listener " + name.value() + " cannot bind to " + describe(endpoint) + ": ";
                throw new KafkaException(where + reasonOf(future.cause()), future.cause());
            }
            bound.put(name, future.channel());
            LOG.debug(
                    "Listener {} is bound to {} ({})",
                    name.value(),
                    future.channel().localAddress(),
                    transport.name());
        }
    }

    /** The port that a listener is bound to, also when it is configured with port 0. */
    public int boundPort(ListenerName listener) {
        Channel channel = bound.get(listener);
        if (channel == null) {
            throw new IllegalArgumentException("listener " + listener.value() + " is not bound");
        }
        return ((InetSocketAddress) channel.localAddress()).getPort();
    }

    /** How many connections a listener has now. */
    public int connections(ListenerName listener) {
        return connections.count(listener);
    }

    /** Shows the connections of each listener in these metrics. */
    public void measureIn(Metrics sensors) {
        threads.keySet().forEach(listener -> connections.measure(listener, sensors));
        securities.values().forEach(security -> security.measureIn(sensors));
    }

    /** Sets the quotas; before {@link #serve}. */
    public void limitTraffic(TrafficLimits newLimits) {
        limits = newLimits;
    }

    /** Sets the authorizer, which has loaded its ACLs; before {@link #serve}. */
    public void authorizeWith(Authorizer loaded) {
        authorizer = Optional.of(loaded);
    }

    /** Starts to accept connections and to handle their requests. */
    public synchronized void serve(RequestHandler handler) {
        this.handler = handler;
        dispatchers = new Dispatchers(handler, settings);
        metrics.registerQueueSizes(dispatchers, connections);
        var unused = threads.values()
                .iterator()
                .next()
                .acceptor()
                .scheduleAtFixedRate(
                        () -> idle.measure(dispatchers.busyNanos(), settings.numIoThreads()),
                        IDLE_INTERVAL_MS,
                        IDLE_INTERVAL_MS,
                        TimeUnit.MILLISECONDS);
        bound.forEach((name, socket) -> socket.pipeline()
                .addLast(new Acceptor(
                        name, () -> settings, quotas, limits, channel -> open(settings.listener(name), channel))));
    }

    /** Applies the settings that can change at run time: numbers of threads and limits of connections. Any thread may call it. */
    public synchronized void reconfigure(NetworkSettings altered) {
        settings = altered;
        quotas.configure(altered);
        connections.closeBeyond(altered.connectionLimits().maxConnections());
        threads.forEach((name, own) -> own.resize(altered.listener(name).networkThreads()));
        if (dispatchers != null) {
            dispatchers.resize(altered.numIoThreads());
        }
    }

    /** Direct memory of the connections' buffers, pooled or in use. */
    long directMemoryBytes() {
        return allocator.metric().usedDirectMemory();
    }

    /** Memory of the requests that are not handled yet, without incomplete ones. */
    long requestBytes() {
        return dispatchers.heldBytes();
    }

    private Channel listeningSocket(ListenerName name) {
        Channel socket = transport.serverChannel().get();
        socket.config().setAutoRead(false);
        socket.config().setOption(ChannelOption.SO_BACKLOG, settings.socketListenBacklogSize());
        socket.config().setOption(ChannelOption.SO_REUSEADDR, true);
        // Connections inherit it. -1 leaves a buffer's size to the operating system.
        if (settings.socketReceiveBufferBytes() > 0) {
            socket.config().setOption(ChannelOption.SO_RCVBUF, settings.socketReceiveBufferBytes());
        }
        return threads.get(name)
                .acceptor()
                .register(socket)
                .syncUninterruptibly()
                .channel();
    }

    /** Starts to serve a connection that has its slot in the quotas. */
    private void open(ListenerSettings listener, SocketChannel channel) {
        InetAddress peer = channel.remoteAddress().getAddress();
        Connection connection;
        try {
            IdleTimeout idleTimeout = new IdleTimeout(settings.connectionsMaxIdleMs());
            connection = new Connection(
                    decoder(listener, channel),
                    dispatchers,
                    metrics,
                    transfers,
                    limits,
                    authorizer,
                    idleTimeout,
                    settings.socketRequestMaxBytes());
            configure(channel.config(), connection);
            connection.serve(channel, securities.get(listener.name()));
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("Failed to set up a connection from {}; closing it: {}", peer, e.toString());
            Acceptor.close(channel);
            quotas.release(listener.name(), peer);
            return;
        }
        threads.get(listener.name()).register(channel);
        connections.add(channel, listener, connection);
        var unused = channel.closeFuture().addListener(closed -> quotas.release(listener.name(), peer));
        connections.closeBeyond(settings.connectionLimits().maxConnections());
    }

    private void configure(SocketChannelConfig config, Connection connection) {
        config.setTcpNoDelay(true)
                .setKeepAlive(true)
                .setAllowHalfClosure(true)
                .setAllocator(allocator)
                .setRecvByteBufAllocator(new LimitedReads(connection::maxReadBytes))
                .setMessageSizeEstimator(OutboundSizeEstimator.ESTIMATOR);
        if (settings.socketSendBufferBytes() > 0) {
            config.setSendBufferSize(settings.socketSendBufferBytes());
        }
    }

    /** The connection's id has Kafka's format: local address, remote address and a number. */
    private RequestDecoder decoder(ListenerSettings listener, SocketChannel channel) {
        InetSocketAddress local = channel.localAddress();
        InetSocketAddress peer = channel.remoteAddress();
        String id = local.getAddress().getHostAddress() + ":" + local.getPort() + "-"
                + peer.getAddress().getHostAddress() + ":" + peer.getPort() + "-" + connectionNumber.getAndIncrement();
        return new RequestDecoder(
                id,
                peer,
                listener.name(),
                listener.security().protocol(),
                new BrokerLogins(listener.security(), authorizer)::includes);
    }

    private static InetSocketAddress addressOf(Endpoint endpoint) {
        return endpoint.host().isEmpty()
                ? new InetSocketAddress(endpoint.port())
                : new InetSocketAddress(endpoint.host(), endpoint.port());
    }

    private static String reasonOf(Throwable cause) {
        boolean unresolved = cause instanceof UnresolvedAddressException || cause instanceof UnknownHostException;
        return unresolved ? "the host name cannot be resolved" : cause.getMessage();
    }

    private static String describe(Endpoint endpoint) {
        return (endpoint.host().isEmpty() ? "*" : endpoint.host()) + ":" + endpoint.port();
    }

    /** Runs the task on every thread that serves connections. While it blocks, new connections wait in the kernel. */
    public void executeOnNetworkThreads(Runnable task) {
        threads.values().forEach(own -> own.executeOnEach(task));
    }

    /** Releases the ports and closes all connections at once, without responding to the requests in progress. */
    public void disconnect() {
        releasePorts();
        threads.values().forEach(ListenerThreads::closeConnections);
    }

    private void releasePorts() {
        bound.values().forEach(channel -> channel.close().awaitUninterruptibly(SHUTDOWN_TIMEOUT_MS));
    }

    /** Releases the ports, waits a bounded time for the requests being handled, and closes all connections. */
    @Override
    public void close() {
        releasePorts();
        if (dispatchers != null) {
            dispatchers.close();
        }
        threads.values().forEach(ListenerThreads::closeConnections);
        List<Future<?>> ends = new ArrayList<>();
        threads.values().forEach(own -> ends.addAll(own.shutDown()));
        ends.forEach(end -> end.awaitUninterruptibly(SHUTDOWN_TIMEOUT_MS));
        securities.values().forEach(ListenerSecurity::close);
        securities.clear();
        metrics.close();
        idle.close();
    }
}
