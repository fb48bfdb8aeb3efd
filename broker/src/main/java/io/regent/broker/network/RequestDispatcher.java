package io.regent.broker.network;

import io.regent.broker.network.transport.ServingLoop;
import io.regent.common.Blocking;
import io.regent.common.BusyTime;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Runs the handler for one {@link TrafficClass}, on its {@link HandlerThreads}, or for a quick request on the thread
 * that has read it.
 *
 * <p>At most {@code queued.max.requests} requests wait for a thread. A connection that finds the queue full is parked,
 * and resumed when a thread has taken a request. Each connection is parked at most once at a time. Any thread may call
 * it; it never blocks.
 *
 * <p>Quick requests are Produce requests of up to 256 KiB, and fetches, commits and requests of group members of up to
 * 16 KiB. Requests of up to 512 bytes for metadata, settings or transactions count too. One that has waited 10 ms goes
 * to a handler thread, so that more cores are used.
 */
final class RequestDispatcher {

    /**
     * The largest Produce that may run on the event loop's thread. Larger requests would delay the loop's other
     * connections by a millisecond or more.
     */
    private static final int MAX_QUICK_PRODUCE_BYTES = 256 * 1024;

    /** The size limit for other quick requests, which is enough for about 500 partitions. */
    private static final int MAX_QUICK_BYTES = 16 * 1024;

    /** The size limit for {@linkplain RequestHandler#isBrief brief} requests, whose responses are far larger. */
    private static final int MAX_BRIEF_BYTES = 512;

    /** If a request takes longer than this, the connection's next request goes to a handler thread. */
    private static final long MAX_QUICK_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final TrafficClass traffic;
    private final RequestHandler handler;
    private final int maxQueued;
    private final HandlerThreads threads;
    private final AtomicInteger queued = new AtomicInteger();
    private final BusyTime busy = new BusyTime();
    private final Queue<Connection> parked = new ConcurrentLinkedQueue<>();
    private volatile boolean stopped;

    RequestDispatcher(TrafficClass traffic, RequestHandler handler, int maxQueued) {
        this.traffic = traffic;
        this.handler = handler;
        this.maxQueued = maxQueued;
        this.threads = new HandlerThreads("request-handler-" + traffic.name().toLowerCase(Locale.ROOT));
    }

    void resize(int ioThreads) {
        threads.resize(ioThreads);
    }

    /**
     * Submits a request. Returns false when the queue is full; the connection's {@code resume} is then called once
     * there is room. On the connection's loop only.
     */
    boolean submit(Exchange exchange) {
        if (isQuick(exchange)) {
            exchange.connection().loop().add(new Handling(exchange));
            return true;
        }
        if (queued.incrementAndGet() > maxQueued) {
            queued.decrementAndGet();
            parked.add(exchange.connection());
            // If the queue got room between the check and the parking, nobody else would resume the connection.
            if (queued.get() < maxQueued) {
                resumeOne();
            }
            return false;
        }
        new Handling(exchange).enqueue();
        return true;
    }

    /** Handles a request that never blocks on the connection's loop, so that it needs no handler thread. */
    void handleOnLoop(Exchange exchange) {
        Handling handling = new Handling(exchange);
        if (!exchange.connection().laterOnEventLoop(handling::runHere)) {
            exchange.releaseMemory();
        }
    }

    private boolean isQuick(Exchange exchange) {
        ApiKeys key = exchange.apiKey();
        int bytes = exchange.frameBytes();
        boolean isSmall = handler.isQuick(key)
                ? bytes <= (key == ApiKeys.PRODUCE ? MAX_QUICK_PRODUCE_BYTES : MAX_QUICK_BYTES)
                : bytes <= MAX_BRIEF_BYTES && handler.isBrief(key);
        return isSmall
                && !handler.needsHandlerThread(key)
                && traffic != TrafficClass.BULK
                && exchange.connection().peer().wasQuick()
                && exchange.connection().loop().takesJobs();
    }

    /** The first call of a request's handler. */
    private final class Handling implements ServingLoop.Job, Runnable {
        private final Exchange exchange;

        Handling(Exchange exchange) {
            this.exchange = exchange;
        }

        @Override
        public void runHere() {
            if (stopped) {
                exchange.releaseMemory();
            } else {
                step(exchange, () -> handle(exchange));
            }
        }

        /** This may exceed the limit of the queue, by one request for each connection. */
        @Override
        public void runElsewhere() {
            queued.incrementAndGet();
            enqueue();
        }

        void enqueue() {
            if (!threads.execute(this, handler.isQuick(exchange.apiKey()))) {
                queued.decrementAndGet();
                exchange.releaseMemory();
            }
        }

        @Override
        public void run() {
            queued.decrementAndGet();
            resumeOne();
            step(exchange, () -> handle(exchange));
            LockSupport.parkNanos(traffic.pauseNs(exchange.handledNanos(), queued.get()));
        }
    }

    /** See {@link Request#executor}. */
    void followUp(Connection connection, Runnable work) {
        ServingLoop.Job job = new ServingLoop.Job() {
            @Override
            public void runHere() {
                runMeasured(work);
            }

            @Override
            public void runElsewhere() {
                var _ = threads.execute(() -> runMeasured(work), true);
            }
        };
        if (!connection.peer().wasQuick()
                || !connection.laterOnEventLoop(() -> connection.loop().add(job))) {
            job.runElsewhere();
        }
    }

    /** Runs the work on a handler thread. */
    void execute(Runnable work) {
        var _ = threads.execute(() -> runMeasured(work), false);
    }

    private void runMeasured(Runnable work) {
        busy.begin(System.nanoTime());
        try {
            work.run();
        } finally {
            busy.end(System.nanoTime());
        }
    }

    /** Resumes the connection that has been parked longest, if any. */
    void resumeOne() {
        Connection connection = parked.poll();
        while (connection != null && !connection.resume(this)) {
            connection = parked.poll();
        }
    }

    boolean hasIdleThread() {
        return !stopped && threads.hasIdleThread();
    }

    int queued() {
        return queued.get();
    }

    /** How long all threads together have been busy since the start. */
    long busyNanos() {
        return busy.totalNs(System.nanoTime());
    }

    /** A request stays in progress until its continuation returns. */
    private void step(Exchange exchange, Runnable step) {
        long startNs = System.nanoTime();
        busy.begin(startNs);
        exchange.handlingStarted(startNs);
        try {
            step.run();
        } finally {
            long tookNs = exchange.handlingEnded();
            busy.end(startNs + tookNs);
            exchange.connection().peer().handled(!Blocking.takeAnnouncement() && tookNs <= MAX_QUICK_NS);
            Optional<Exchange.Continuation> continuation = exchange.takeContinuation();
            if (continuation.isPresent()) {
                continueLater(exchange, continuation.get());
            } else {
                exchange.releaseMemory();
                exchange.connection().handlerReturned(exchange);
            }
        }
    }

    private void continueLater(Exchange exchange, Exchange.Continuation continuation) {
        var _ = continuation.awaited().whenComplete((done, failure) -> {
            if (!threads.execute(() -> step(exchange, continuation.work()), handler.isQuick(exchange.apiKey()))) {
                exchange.releaseMemory();
            }
        });
    }

    private void handle(Exchange exchange) {
        Request request;
        try {
            request = exchange.parse();
        } catch (Throwable unreadable) {
            exchange.disconnect(unreadable.getMessage());
            return;
        }
        try {
            handler.handle(request);
        } catch (Throwable e) {
            // Catch Errors too, because the connection would hang forever without a response.
            request.fail(e);
        }
    }

    /** Drops queued requests and takes no more. */
    void stop() {
        stopped = true;
        for (Runnable task : threads.stop()) {
            if (task instanceof Handling handling) {
                handling.exchange.releaseMemory();
            }
        }
    }

    /** Waits a bounded time for the requests being handled. */
    void awaitStopped() {
        threads.awaitStopped();
    }
}
