package io.regent.broker.network;

import java.util.stream.Stream;

/** One dispatcher for each {@link TrafficClass}, with its share of threads and memory. Any thread may call it. */
final class Dispatchers implements AutoCloseable {
    /** Limits the clients' complete requests to an eighth of the heap where queued.max.request.bytes sets no limit. */
    private static final int REQUESTS_SHARE_OF_HEAP = 8;

    /** One thread by default, so that bulk requests leave the other processors alone. */
    private static final int IO_THREADS_PER_BULK_THREAD = 8;

    private final RequestDispatcher brokers;
    private final RequestDispatcher clients;
    private final RequestDispatcher bulk;

    Dispatchers(RequestHandler handler, NetworkSettings settings) {
        long bytes = settings.queuedMaxRequestBytes() > 0
                ? settings.queuedMaxRequestBytes()
                : Runtime.getRuntime().maxMemory() / REQUESTS_SHARE_OF_HEAP;
        int requests = settings.queuedMaxRequests();
        clients = new RequestDispatcher(TrafficClass.CLIENTS, handler, requests, new RequestMemory(bytes));
        // These two carry no records, and need less.
        brokers = new RequestDispatcher(TrafficClass.BROKERS, handler, requests, new RequestMemory(bytes / 2));
        bulk = new RequestDispatcher(TrafficClass.BULK, handler, requests, new RequestMemory(bytes / 2));
        resize(settings.numIoThreads());
    }

    RequestDispatcher of(TrafficClass traffic) {
        return switch (traffic) {
            case BROKERS -> brokers;
            case CLIENTS -> clients;
            case BULK -> bulk;
        };
    }

    void resize(int ioThreads) {
        clients.resize(ioThreads);
        brokers.resize(ioThreads);
        bulk.resize(Math.ceilDiv(ioThreads, IO_THREADS_PER_BULK_THREAD));
    }

    int queued() {
        return all().mapToInt(RequestDispatcher::queued).sum();
    }

    /** How long all threads together have been busy since the start. */
    long busyNanos() {
        return all().mapToLong(RequestDispatcher::busyNanos).sum();
    }

    private Stream<RequestDispatcher> all() {
        return Stream.of(clients, bulk, brokers);
    }

    @Override
    public void close() {
        all().forEach(RequestDispatcher::stop);
        all().forEach(RequestDispatcher::awaitStopped);
    }
}
