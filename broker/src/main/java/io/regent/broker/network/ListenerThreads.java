package io.regent.broker.network;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.regent.broker.network.transport.ServingLoop;
import io.regent.broker.network.transport.SocketTransport;
import io.regent.common.EssentialThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The threads of one listener: one that accepts, and {@code num.network.threads} that serve its connections in turn.
 * Each listener has its own, since reading old segments for clients must not delay the requests of brokers.
 *
 * <p>Any thread may call it. The event loops are in no group, since Netty's groups cannot change their size.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Netty closes a channel that it cannot register.
final class ListenerThreads {
    static final long SHUTDOWN_TIMEOUT_MS = 5_000;

    private final EssentialThreads essential = EssentialThreads.current();
    private final SocketTransport transport;
    private final ThreadFactory threads;
    private final ThreadFactory standIns;
    private final EventLoop acceptor;

    @GuardedBy("this")
    private final List<ServingLoop> loops = new ArrayList<>();

    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    /** A listener may be removed while the broker runs. */
    private volatile boolean ending;

    @GuardedBy("this")
    private int turn;

    ListenerThreads(ListenerSettings listener, SocketTransport transport, IdleMetrics idle) {
        String name = listener.name().value();
        this.transport = transport;
        this.threads = watched(idle.watching(new ServingLoop.Threads("network-" + name)));
        this.standIns = watched(new DefaultThreadFactory("stand-in-" + name, true));
        this.acceptor = new MultiThreadIoEventLoopGroup(
                        1,
                        watched(new DefaultThreadFactory("acceptor-" + name, true)),
                        transport.ioHandlers().get())
                .next();
        resize(listener.networkThreads());
    }

    private ThreadFactory watched(ThreadFactory factory) {
        return task -> {
            Thread thread = factory.newThread(task);
            essential.watch(thread, () -> !ending);
            return thread;
        };
    }

    EventLoop acceptor() {
        return acceptor;
    }

    synchronized void register(Channel connection) {
        turn = (turn + 1) % loops.size();
        loops.get(turn).register(connection);
        connections.add(connection);
    }

    /** A thread that ends closes its connections, as in Kafka. Their clients connect again. */
    synchronized void resize(int size) {
        if (acceptor.isShuttingDown()) {
            return;
        }
        while (loops.size() < size) {
            loops.add(new ServingLoop(threads, standIns, transport.ioHandlers().get()));
        }
        while (loops.size() > size) {
            ServingLoop surplus = loops.removeLast();
            surplus.execute(() -> surplus.threads().forEach(essential::release));
            connections
                    .close(connection -> connection.eventLoop().equals(surplus))
                    .addListener(closed -> shutDown(surplus));
        }
    }

    void closeConnections() {
        connections.close().awaitUninterruptibly(SHUTDOWN_TIMEOUT_MS);
    }

    synchronized void executeOnEach(Runnable task) {
        all().forEach(loop -> loop.execute(task));
    }

    /** Starts to shut down all threads, and returns their termination futures. */
    synchronized List<Future<?>> shutDown() {
        ending = true;
        return all().<Future<?>>map(ListenerThreads::shutDown).toList();
    }

    private static Future<?> shutDown(EventLoop loop) {
        return loop.shutdownGracefully(0, SHUTDOWN_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    @GuardedBy("this")
    private Stream<EventLoop> all() {
        return Stream.concat(Stream.of(acceptor), loops.stream());
    }
}
