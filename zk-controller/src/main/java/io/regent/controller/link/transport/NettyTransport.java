package io.regent.controller.link.transport;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.regent.common.EssentialThreads;
import io.regent.controller.port.BrokerSurvey;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** {@link BrokerTransport} over Netty, on a few event loops of its own. Any thread. */
public final class NettyTransport implements BrokerTransport {

    /** One thread can encode a request while the other sends. More would take processors from the rest of the node. */
    private static final int THREADS = 2;

    private final LinkSettings settings;
    private final Connector connector;
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(
            THREADS,
            EssentialThreads.current().watching(new DefaultThreadFactory("controller-link", true)),
            NioIoHandler.newFactory());

    private record Spare(BrokerRegistration broker, io.netty.channel.EventLoop loop, SpareConnection connection) {}

    private final Map<Integer, Spare> spares = new ConcurrentHashMap<>();

    public NettyTransport(LinkSettings settings, Connector connector) {
        this.connector = connector;
        this.settings = settings;
    }

    @Override
    public EventLoop nextLoop() {
        return new NettyLoop(loops.next());
    }

    @Override
    public EventLoop loopFor(int brokerId) {
        Spare spare = spares.get(brokerId);
        return spare == null ? nextLoop() : new NettyLoop(spare.loop());
    }

    @Override
    public void prepare(Collection<BrokerRegistration> brokers) {
        if (!connector.isSecured()) {
            return;
        }
        Set<BrokerRegistration> wanted = Set.copyOf(brokers);
        for (Spare spare : List.copyOf(spares.values())) {
            if (!wanted.contains(spare.broker())) {
                spares.remove(spare.broker().id());
                spare.loop().execute(spare.connection()::close);
            }
        }
        for (BrokerRegistration broker : wanted) {
            connector
                    .endpoint(broker)
                    .filter(connector::canSendRequests)
                    .ifPresent(at -> spares.computeIfAbsent(broker.id(), id -> openSpare(broker, at)));
        }
    }

    private Spare openSpare(BrokerRegistration broker, Endpoint at) {
        io.netty.channel.EventLoop loop = loops.next();
        SpareConnection connection = new SpareConnection(
                loop, at, listener -> NettyConnection.open(loop, connector, broker.id(), at, settings, listener));
        loop.execute(connection::open);
        return new Spare(broker, loop, connection);
    }

    @Override
    public CompletableFuture<BrokerSurvey> survey(BrokerRegistration broker) {
        return BrokerSurveyor.survey(loops.next(), connector, settings, broker);
    }

    @Override
    public void executeOnEveryLoop(Runnable task) {
        loops.forEach(loop -> loop.execute(task));
    }

    private final class NettyLoop implements EventLoop {
        private final io.netty.channel.EventLoop loop;

        NettyLoop(io.netty.channel.EventLoop loop) {
            this.loop = loop;
        }

        @Override
        public void execute(Runnable task) {
            loop.execute(task);
        }

        @Override
        public void schedule(long delayMs, Runnable task) {
            var _ = loop.schedule(task, delayMs, TimeUnit.MILLISECONDS);
        }

        @Override
        public BrokerConnection connect(int brokerId, Endpoint endpoint, BrokerConnection.Listener listener) {
            return Optional.ofNullable(spares.get(brokerId))
                    .filter(spare -> spare.loop().equals(loop))
                    .flatMap(spare -> spare.connection().take(endpoint, listener))
                    .orElseGet(() -> NettyConnection.open(loop, connector, brokerId, endpoint, settings, listener));
        }
    }

    @Override
    public void close() {
        if (loops.isShuttingDown()) {
            return;
        }
        // Netty leaves the connections of a loop open if its shutdown begins while it runs a task.
        executeOnEveryLoop(connector::closeConnectionsOfThisLoop);
        var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
