package io.regent.controller.link.transport;

import io.regent.controller.port.BrokerSurvey;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Provides event loops and connections to {@code BrokerChannels}, behind an interface for simulations. Any thread. */
public interface BrokerTransport extends AutoCloseable {

    /** A thread with its timers and connections. Tasks must not block. */
    interface EventLoop extends Executor {

        /** Runs the task once after the delay. */
        void schedule(long delayMs, Runnable task);

        /**
         * Starts to connect. Called on the event loop. The listener is called there too, after this method has
         * returned.
         */
        BrokerConnection connect(int brokerId, Endpoint endpoint, BrokerConnection.Listener listener);
    }

    /** The event loop for the next channel. */
    EventLoop nextLoop();

    /** The event loop for a channel to this broker: the one that has a connection ready, if any has. */
    default EventLoop loopFor(int brokerId) {
        return nextLoop();
    }

    /**
     * Keeps a connection ready to exactly these brokers, if making one is expensive. Called by the thread that calls
     * {@link #loopFor}.
     */
    default void prepare(Collection<BrokerRegistration> brokers) {}

    /**
     * Asks the broker what a controller must know about it, over a new connection. The future never fails; each step
     * takes at most the request timeout.
     */
    default CompletableFuture<BrokerSurvey> survey(BrokerRegistration broker) {
        return CompletableFuture.completedFuture(BrokerSurvey.blank(broker));
    }

    /** Runs the task on every event loop. This task may block: nothing is sent or received meanwhile. */
    void executeOnEveryLoop(Runnable task);

    /** Closes all connections. */
    @Override
    void close();
}
