package io.regent.broker.network.login;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.network.ListenerName;

/**
 * Runs the steps of one listener's logins. Each lane has its own queue and threads, so that a plug-in that is slow for
 * clients delays no broker. A connection has at most one step at a time, which bounds the queues. Threads exist only
 * while they are used. Any thread.
 */
final class LoginThreads implements AutoCloseable {
    /** More than handshakes can keep busy, since callback handlers may wait for a directory server. */
    private static final int THREADS_PER_LANE = 8;

    private static final int THREAD_IDLE_SECONDS = 30;

    enum Lane {
        /**
         * The steps before a peer has said who it is. They call no callback handler, principal builder or authorizer.
         */
        HANDSHAKES,
        CLIENTS,
        /** New connections that appear to be a broker's; see {@link LikelyBrokers}. */
        LIKELY_BROKERS,
        /** Re-authentications of connections that have proved to be a broker's. */
        BROKERS
    }

    private final Map<Lane, ThreadPoolExecutor> lanes = new EnumMap<>(Lane.class);

    LoginThreads(ListenerName listener) {
        for (Lane lane : Lane.values()) {
            String name = "login-" + listener.value() + "-" + lane.name().toLowerCase(Locale.ROOT);
            ThreadPoolExecutor threads = new ThreadPoolExecutor(
                    THREADS_PER_LANE,
                    THREADS_PER_LANE,
                    THREAD_IDLE_SECONDS,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    new DefaultThreadFactory(name, true));
            threads.allowCoreThreadTimeOut(true);
            lanes.put(lane, threads);
        }
    }

    void execute(Lane lane, Runnable step) {
        lanes.get(lane).execute(step);
    }

    /** Returns false if the step has begun already. */
    boolean remove(Runnable step) {
        return lanes.values().stream().anyMatch(threads -> threads.remove(step));
    }

    @Override
    public void close() {
        lanes.values().forEach(ThreadPoolExecutor::shutdownNow);
    }
}
