package io.regent.broker.network;

import com.yammer.metrics.core.Meter;
import io.regent.broker.network.transport.ServingLoop;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.server.metrics.KafkaMetricsGroup;

/**
 * Shows how much of their time the request handlers and the network threads are idle, between 0 and 1, under Kafka's
 * names.
 *
 * <p>{@link #measure} is called about once a second by one thread; the rest by any.
 */
final class IdleMetrics implements AutoCloseable {
    private static final String HANDLERS = "RequestHandlerAvgIdlePercent";
    private static final String NETWORK = "NetworkProcessorAvgIdlePercent";

    private final KafkaMetricsGroup pool = new KafkaMetricsGroup("kafka.server", "KafkaRequestHandlerPool");
    private final KafkaMetricsGroup server = new KafkaMetricsGroup("kafka.network", "SocketServer");
    private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    private final Queue<NetworkThread> networkThreads = new ConcurrentLinkedQueue<>();
    /** The rates of this meter are the fraction of time that the average handler was idle. */
    private final Meter handlersIdle = pool.newMeter(HANDLERS, "percent", TimeUnit.NANOSECONDS);

    private long measuredNs = System.nanoTime();
    private long handlersBusyNs;
    private volatile double networkIdle = 1;

    private final class NetworkThread {
        private final Thread thread;
        private long cpuNs;
        private long workNs;

        NetworkThread(Thread thread) {
            this.thread = thread;
        }

        /**
         * The busy time since the last call. Processor time omits waits for a disk, and the loop's figure omits reads
         * of sockets.
         */
        long takeBusyNs() {
            long cpuBeforeNs = cpuNs;
            long workBeforeNs = workNs;
            cpuNs = Math.max(0, threads.getThreadCpuTime(thread.threadId()));
            workNs = ServingLoop.workNs(thread);
            return Math.max(cpuNs - cpuBeforeNs, workNs - workBeforeNs);
        }
    }

    IdleMetrics() {
        server.newGauge(NETWORK, () -> networkIdle);
    }

    /** The same factory, whose threads count as network threads. */
    ThreadFactory watching(ThreadFactory factory) {
        return task -> {
            Thread thread = factory.newThread(task);
            networkThreads.add(new NetworkThread(thread));
            return thread;
        };
    }

    /**
     * Measures the time since the last call.
     *
     * @param busyNs how long all handlers together have been busy since the start
     */
    void measure(long busyNs, int handlers) {
        long nowNs = System.nanoTime();
        long elapsedNs = nowNs - measuredNs;
        handlersIdle.mark(Math.clamp(elapsedNs - (busyNs - handlersBusyNs) / handlers, 0, elapsedNs));
        networkThreads.removeIf(each -> each.thread.getState() == Thread.State.TERMINATED);
        long networkBusyNs = 0;
        for (NetworkThread each : networkThreads) {
            networkBusyNs += each.takeBusyNs();
        }
        double busy = (double) networkBusyNs / elapsedNs / Math.max(1, networkThreads.size());
        networkIdle = Math.clamp(1 - busy, 0, 1);
        measuredNs = nowNs;
        handlersBusyNs = busyNs;
    }

    @Override
    public void close() {
        pool.removeMetric(HANDLERS);
        server.removeMetric(NETWORK);
    }
}
