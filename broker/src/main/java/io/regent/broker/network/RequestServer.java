package io.regent.broker.network;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.SocketChannelConfig;
import io.regent.broker.network.login.ListenerSecurity;
import io.regent.broker.network.memory.SlowTransfers;
import io.regent.broker.network.transport.IdleTimeout;
import io.regent.broker.network.transport.LimitedReads;
import io.regent.broker.network.transport.OutboundSizeEstimator;
import io.regent.broker.network.transport.SocketTransport;
import io.regent.broker.network.usage.ClientReport;
import io.regent.broker.network.usage.ClientTable;
import io.regent.broker.network.usage.ConnectionUsage;
import io.regent.broker.security.tls.TlsContext;
import io.regent.common.HealthFinding;
import java.net.InetAddress;
import java.net.InetSocketAddress;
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
    private static final long IDLE_INTERVAL_MS = 1_000;
    private static final int ALLOCATOR_PAGE_BYTES = 8192;
    /**
     * Makes chunks of 4 MiB (page size times 2 to this power). Netty frees a chunk that becomes empty if a quarter of
     * it was used, and allocating the next chunk costs page faults. Memory that is never used is not resident.
     */
    private static final int ALLOCATOR_MAX_ORDER = 9;

    /** How many small buffers of each size a network thread keeps, so that it takes no lock for them. */
    private static final int CACHED_BUFFERS = 32;

    /**
     * Incomplete transfers may take only a quarter of the heap, since a frame is copied when it is complete, and for a
     * moment takes twice its size.
     */
    private static final int TRANSFERS_SHARE_OF_HEAP = 4;

    private final SocketTransport transport;
    private final ConnectionQuotas quotas;
    private final ConnectionShedder shedder;
    private final PooledByteBufAllocator allocator;
    private final RequestMetrics metrics = new RequestMetrics();
    private final ClientTable clients = new ClientTable(System::currentTimeMillis);
    private final IdleMetrics idle = new IdleMetrics();
    private final SlowTransfers transfers;
    private final Map<ListenerName, BoundListener> bound = new ConcurrentHashMap<>();
    private final OpenConnections connections = new OpenConnections();
    private final AtomicLong connectionNumber = new AtomicLong();
    private volatile NetworkSettings settings;
    private volatile RequestHandler handler;
    private volatile Dispatchers dispatchers;
    private volatile CredentialProvider credentials = newCredentials();
    private volatile TrafficLimits limits = TrafficLimits.NONE;
    private volatile Optional<Authorizer> authorizer = Optional.empty();

    @GuardedBy("this")
    private Optional<Metrics> sensors = Optional.empty();

    @GuardedBy("this")
    private boolean closed;

    public RequestServer(NetworkSettings settings) {
        this(settings, SocketTransport.preferred());
    }

    RequestServer(NetworkSettings settings, SocketTransport transport) {
        this(
                settings,
                transport,
                new SlowTransfers(Runtime.getRuntime().maxMemory() / TRANSFERS_SHARE_OF_HEAP),
                DescriptorBudget.ofProcess());
    }

    RequestServer(
            NetworkSettings settings,
            SocketTransport transport,
            SlowTransfers transfers,
            DescriptorBudget descriptors) {
        this.settings = settings;
        this.transport = transport;
        this.transfers = transfers;
        this.quotas = new ConnectionQuotas(settings);
        this.shedder = new ConnectionShedder(
                descriptors, () -> this.settings.connectionLimits().maxConnections());
        this.allocator = allocator(settings.numNetworkThreads());
    }

    /**
     * Creates an empty credential store for all SCRAM mechanisms, because a listener that is added later may enable any
     * of them.
     */
    public static CredentialProvider newCredentials() {
        return new CredentialProvider(
                ScramMechanism.mechanismNames(), new DelegationTokenCache(ScramMechanism.mechanismNames()));
    }

    /** Only TLS takes buffers on the heap, where the JDK's ciphers work without copies. */
    private static PooledByteBufAllocator allocator(int threads) {
        int arenas = Math.min(2, threads);
        return new PooledByteBufAllocator(
                true, arenas, arenas, ALLOCATOR_PAGE_BYTES, ALLOCATOR_MAX_ORDER, CACHED_BUFFERS, 0, false);
    }

    /** Sets the SCRAM users and delegation tokens that may log in. Must be called before {@link #bind}. */
    public void authenticateWith(CredentialProvider users) {
        credentials = users;
    }

    /**
     * Binds the ports of all listeners, but accepts no connections yet.
     *
     * @throws KafkaException naming the listener and the address that cannot be bound; no listener stays bound then
     */
    public synchronized void bind() {
        try {
            settings.listeners().forEach(this::bind);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** As {@link #bind()}, with settings that were not known when the server was created. */
    public synchronized void bind(NetworkSettings current) {
        settings = current;
        quotas.configure(current);
        bind();
    }

    @GuardedBy("this")
    private void bind(ListenerSettings listener) {
        ListenerSecurity security = newSecurity(listener);
        BoundListener added = new BoundListener(
                listener.endpoint(),
                transport.serverChannel().get(),
                new ListenerThreads(listener, transport, idle),
                security);
        added.bind(settings, listener.interBroker());
        bound.put(listener.name(), added);
        measure(listener.name());
        LOG.debug(
                "Listener {} is bound to {} ({})",
                listener.name().value(),
                added.socket().localAddress(),
                transport.name());
    }

    private ListenerSecurity newSecurity(ListenerSettings listener) {
        return new ListenerSecurity(listener.security(), credentials, () -> handler.apiVersions());
    }

    public boolean isBound(ListenerName listener) {
        return bound.containsKey(listener);
    }

    /** The port that a listener is bound to, also when it is configured with port 0. */
    public int boundPort(ListenerName listener) {
        return boundAddress(listener).getPort();
    }

    /** The address that a listener is bound to. */
    public InetSocketAddress boundAddress(ListenerName listener) {
        BoundListener found = bound.get(listener);
        if (found == null) {
            throw new IllegalArgumentException("listener " + listener.value() + " is not bound");
        }
        return found.address();
    }

    /** Returns the listener's TLS context, or empty if the listener is not bound or has no TLS. */
    public Optional<TlsContext> tls(ListenerName listener) {
        return Optional.ofNullable(bound.get(listener))
                .flatMap(found -> found.security().tls());
    }

    /** How many connections a listener has now. */
    public int connections(ListenerName listener) {
        return connections.count(listener);
    }

    /** Lists the clients that have used any listener. Any thread may call it. */
    public ClientReport.Listing clients() {
        return clients.listing();
    }

    /** Warns if the connections are near their limit. Each line begins with {@code node}. */
    public List<HealthFinding> warnings(String node) {
        return shedder.warnings(node);
    }

    /** Shows the connections of each listener in these metrics. */
    public synchronized void measureIn(Metrics registry) {
        sensors = Optional.of(registry);
        bound.keySet().forEach(this::measure);
    }

    @GuardedBy("this")
    private void measure(ListenerName listener) {
        sensors.ifPresent(registry -> {
            connections.measure(listener, registry);
            bound.get(listener).security().measureIn(registry);
        });
    }

    /** Sets the quotas. Must be called before {@link #serve}. */
    public void limitTraffic(TrafficLimits newLimits) {
        limits = newLimits;
    }

    /** Sets the authorizer, which has loaded its ACLs. Must be called before {@link #serve}. */
    public void authorizeWith(Authorizer loaded) {
        authorizer = Optional.of(loaded);
    }

    /** Starts to accept connections and to handle their requests. */
    public synchronized void serve(RequestHandler handler) {
        this.handler = handler;
        dispatchers = new Dispatchers(handler, settings);
        metrics.register(dispatchers, connections);
        // The inter-broker listener is never removed.
        ListenerSettings lasting = settings.listeners().stream()
                .filter(ListenerSettings::interBroker)
                .findFirst()
                .orElse(settings.listeners().getFirst());
        var _ = bound.get(lasting.name())
                .threads()
                .acceptor()
                .scheduleAtFixedRate(
                        () -> {
                            idle.measure(dispatchers.busyNanos(), settings.numIoThreads());
                            shedder.trim(System.nanoTime());
                        },
                        IDLE_INTERVAL_MS,
                        IDLE_INTERVAL_MS,
                        TimeUnit.MILLISECONDS);
        bound.keySet().forEach(this::accept);
    }

    private void accept(ListenerName name) {
        BoundListener listener = bound.get(name);
        listener.socket()
                .pipeline()
                .addLast(new Acceptor(
                        name,
                        () -> settings,
                        quotas,
                        shedder,
                        limits,
                        channel -> open(settings.listener(name), listener, channel)));
    }

    /**
     * Sets up the security of each listener that these settings add, and discards it. Any thread may call it.
     *
     * @throws KafkaException if that fails
     */
    public void validate(NetworkSettings proposed) {
        proposed.listeners().stream()
                .filter(listener -> !isBound(listener.name()))
                .forEach(listener -> newSecurity(listener).close());
    }

    /**
     * Applies the settings that can change at run time: the set of listeners, numbers of threads and limits of
     * connections. A listener that cannot be opened is logged and left out. Any thread may call it, except those of the
     * listeners.
     */
    public synchronized void reconfigure(NetworkSettings altered) {
        if (closed) {
            return;
        }
        List<Endpoint> wanted =
                altered.listeners().stream().map(ListenerSettings::endpoint).toList();
        // Remove listeners before replacing the settings, because a listener's threads look up their listener in the
        // settings.
        List.copyOf(bound.keySet()).stream()
                .filter(name -> !wanted.contains(bound.get(name).endpoint()))
                .forEach(this::remove);
        settings = altered;
        quotas.configure(altered);
        connections.closeBeyond(altered);
        bound.forEach((name, listener) ->
                listener.threads().resize(altered.listener(name).networkThreads()));
        altered.listeners().stream()
                .filter(listener -> !isBound(listener.name()))
                .forEach(this::add);
        if (dispatchers != null) {
            dispatchers.resize(altered.numIoThreads());
        }
    }

    private synchronized void add(ListenerSettings listener) {
        ListenerName name = listener.name();
        try {
            bind(listener);
        } catch (RuntimeException e) {
            LOG.error(
                    "Cannot open listener {}; it is tried again at the next change of the configuration: {}",
                    name.value(),
                    e.getMessage());
            return;
        }
        if (dispatchers != null) {
            accept(name);
        }
        LOG.info("Opened listener {} on port {}", name.value(), boundPort(name));
    }

    private synchronized void remove(ListenerName name) {
        bound.remove(name).close();
        sensors.ifPresent(registry -> connections.stopMeasuring(name, registry));
        LOG.info("Closed listener {} and its connections", name.value());
    }

    /**
     * Sets how far requests are served. While the broker is replaced, each call disconnects the clients whose requests
     * wait, so it must be repeated. Any thread may call it after {@link #serve}; it never blocks.
     */
    public void setAvailability(Availability now) {
        dispatchers.setAvailability(now);
        if (now == Availability.REPLACED) {
            connections.abandonWaitingClients();
        }
    }

    /** Direct memory of the connections' buffers that are in use. */
    long directMemoryBytes() {
        return allocator.pinnedDirectMemory();
    }

    /** The memory held by complete requests that have not been handled yet. */
    long requestBytes() {
        return dispatchers.heldBytes();
    }

    /** Starts to serve a connection that has its slot in the quotas. */
    private void open(ListenerSettings listener, BoundListener parts, SocketChannel channel) {
        InetAddress peer = channel.remoteAddress().getAddress();
        Connection connection;
        try {
            IdleTimeout idleTimeout = new IdleTimeout(settings.connectionsMaxIdleMs());
            connection = new Connection(
                    decoder(listener, parts.security(), channel),
                    dispatchers,
                    metrics,
                    new ConnectionUsage(clients),
                    transfers,
                    limits,
                    authorizer,
                    idleTimeout,
                    settings.socketRequestMaxBytes());
            configure(channel.config(), connection);
            connection.serve(channel, parts.security());
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("Failed to set up a connection from {}; closing it: {}", peer, e.toString());
            Acceptor.close(channel);
            quotas.release(listener.name(), peer);
            return;
        }
        parts.threads().register(channel);
        connections.add(channel, listener.name(), connection);
        var counted = new ConnectionShedder.Peer(
                peer,
                connection.openedNs(),
                connection.peer()::kind,
                connection.peer()::activity,
                connection.peer()::lastActiveNs,
                channel.eventLoop(),
                () -> {
                    // A response of this turn of the event loop may not be flushed yet.
                    var unusedClose = channel.flush().close();
                });
        shedder.add(counted);
        var _ = channel.closeFuture().addListener(closed -> {
            shedder.remove(counted);
            quotas.release(listener.name(), peer);
        });
        connections.closeBeyond(settings);
    }

    private void configure(SocketChannelConfig config, Connection connection) {
        config.setTcpNoDelay(true)
                .setKeepAlive(true)
                .setAllowHalfClosure(true)
                .setAllocator(allocator)
                .setRecvByteBufAllocator(new LimitedReads(connection::maxReadBytes, connection::readTarget))
                .setMessageSizeEstimator(OutboundSizeEstimator.ESTIMATOR);
        if (settings.socketSendBufferBytes() > 0) {
            config.setSendBufferSize(settings.socketSendBufferBytes());
        }
    }

    /** The connection's id has Kafka's format: local address, remote address and a number. */
    private RequestDecoder decoder(ListenerSettings listener, ListenerSecurity security, SocketChannel channel) {
        InetSocketAddress local = channel.localAddress();
        InetSocketAddress peer = channel.remoteAddress();
        String id = local.getAddress().getHostAddress() + ":" + local.getPort() + "-"
                + peer.getAddress().getHostAddress() + ":" + peer.getPort() + "-" + connectionNumber.getAndIncrement();
        return new RequestDecoder(
                id,
                peer,
                listener.name(),
                listener.security().protocol(),
                new BrokerLogins(security, authorizer)::includes);
    }

    /**
     * Runs the task on every thread that serves connections. While the task blocks, new connections wait in the kernel.
     */
    public void executeOnNetworkThreads(Runnable task) {
        bound.values().forEach(listener -> listener.threads().executeOnEach(task));
    }

    /** Releases the ports and closes all connections at once, without responding to the requests in progress. */
    public void disconnect() {
        releasePorts();
        bound.values().forEach(listener -> listener.threads().closeConnections());
    }

    private synchronized void releasePorts() {
        closed = true;
        bound.values().forEach(BoundListener::releasePort);
    }

    /** Releases the ports, waits a bounded time for the requests being handled, and closes all connections. */
    @Override
    public void close() {
        releasePorts();
        if (dispatchers != null) {
            dispatchers.close();
        }
        bound.values().forEach(BoundListener::close);
        bound.clear();
        connections.stopCountingBySoftware();
        metrics.close();
        idle.close();
    }
}
