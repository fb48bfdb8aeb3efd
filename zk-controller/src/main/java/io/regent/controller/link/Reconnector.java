package io.regent.controller.link;

import io.regent.common.Invariant;
import io.regent.controller.core.decision.Term;
import io.regent.controller.link.transport.BrokerConnection;
import io.regent.controller.link.transport.BrokerTransport;
import io.regent.metadata.Endpoint;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.ExponentialBackoff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Keeps a {@link BrokerChannel} connected to its broker's current address, and logs the failures. {@link ChannelState}
 * has the states and transitions. Confined to the channel's event loop.
 */
final class Reconnector {

    /** This class logs as {@link BrokerChannel}, because operators' logging configurations use that name. */
    private static final Logger LOG = LoggerFactory.getLogger(BrokerChannel.class);

    private static final long MAX_BACKOFF_MS = 1_000;

    /** The delay in milliseconds between attempts to reach a broker. */
    static final ExponentialBackoff BACKOFF = new ExponentialBackoff(50, 2, MAX_BACKOFF_MS, 0);

    /**
     * How many failures cause no warning after a working connection has closed. A broker that shuts down may close its
     * port seconds before the controller sees its deregistration.
     */
    private static final int QUIET_FAILURES_AFTER_CLOSE = 8;

    interface Owner {
        /** A connection was made. It counts as an attempt until the owner passes it to {@link Reconnector#use}. */
        void connected(BrokerConnection made);

        /** A failure has left the channel without a connection. */
        void disconnected();

        /** Whether the controller suspects that the broker is dead. */
        boolean isSuspected();
    }

    private final Term term;
    private final int brokerId;
    private final BrokerTransport.EventLoop eventLoop;
    private final Owner owner;

    private Optional<Endpoint> endpoint = Optional.empty();
    private volatile ChannelState state = new ChannelState.Disconnected();
    /** Counts the changes of the state. A scheduled retry is dropped if the state has changed since. */
    private int transitions;

    private long failures;
    /** How many failures at the start of the current series cause no warning. */
    private long quietFailures;
    /** The reason for the latest failure, if it was one of the {@link #quietFailures}. */
    private Optional<String> quietFailure = Optional.empty();
    /** Whether the broker refused the last request. A new connection then does not end the series of failures. */
    private boolean isRefused;

    Reconnector(Term term, int brokerId, BrokerTransport.EventLoop eventLoop, Owner owner) {
        this.term = term;
        this.brokerId = brokerId;
        this.eventLoop = eventLoop;
        this.owner = owner;
    }

    Optional<Endpoint> endpoint() {
        return endpoint;
    }

    /** Returns the connection that carries requests, if there is one. Any thread may call this method. */
    Optional<BrokerConnection> connection() {
        return state.inUse();
    }

    /** Returns how many times in a row a connection has failed or the broker has refused a request. */
    long failures() {
        return failures;
    }

    /** Makes a new connection to this address at once. Without an address, closes all connections and stops trying. */
    void moveTo(Optional<Endpoint> at) {
        endpoint = at;
        if (at.isEmpty() || connection().isEmpty()) {
            enter(new ChannelState.Disconnected());
            failures = 0;
        }
        connect(0);
    }

    /** Lets the new connection carry the requests, and closes its predecessor. */
    void use(BrokerConnection made) {
        enter(state.established(made));
    }

    /** Passes the response to the action, unless its connection is lost or replaced first. */
    <T> void onResponse(BrokerConnection over, CompletableFuture<T> response, Consumer<T> action) {
        var _ = response.thenAccept(received -> {
            if (state.connections().contains(over)) {
                guarded(() -> action.accept(received));
            }
        });
    }

    void requestAccepted() {
        isRefused = false;
        failures = 0;
    }

    /** Closes the connection, and makes another after a back-off. */
    void requestRefused(String reason) {
        isRefused = true;
        enter(new ChannelState.Disconnected());
        backOff(endpoint.orElseThrow(), reason, false);
    }

    /** Logs the warning that was held back because the broker might have been shutting down. */
    void warnOfQuietFailure() {
        if (failures > 0 && quietFailure.isPresent()) {
            LOG.warn("[{}] connection to broker {} failed: {}", term, brokerId, quietFailure.get());
        }
        quietFailure = Optional.empty();
        quietFailures = 0;
    }

    private void enter(ChannelState next) {
        ChannelState previous = state;
        state = next;
        transitions++;
        for (BrokerConnection each : previous.connections()) {
            if (!next.connections().contains(each)) {
                each.close();
            }
        }
    }

    /**
     * Runs the step, and replaces the connection if the step violates an invariant. The connection stays open until its
     * successor is ready, because the controller counts a closed one as evidence of the broker's death.
     */
    private void guarded(Runnable step) {
        try {
            step.run();
        } catch (Invariant.Violation alreadyLogged) {
            eventLoop.schedule(MAX_BACKOFF_MS, () -> moveTo(endpoint));
        }
    }

    /** @param failedSuccessors how many attempts in a row have failed to replace the connection that is in use */
    private void connect(long failedSuccessors) {
        endpoint.ifPresent(at -> enter(state.attempted(new Attempt(at, failedSuccessors).connection)));
    }

    private void connectAfter(long delayMs, long failedSuccessors) {
        int transitionsBefore = transitions;
        eventLoop.schedule(delayMs, () -> {
            if (transitions == transitionsBefore) {
                connect(failedSuccessors);
            }
        });
    }

    private final class Attempt implements BrokerConnection.Listener {
        private final Endpoint at;
        private final long failedSuccessors;
        private final BrokerConnection connection;

        Attempt(Endpoint at, long failedSuccessors) {
            this.at = at;
            this.failedSuccessors = failedSuccessors;
            this.connection = eventLoop.connect(brokerId, at, this);
        }

        @Override
        public void ready() {
            if (!isRefused) {
                // Only the end of a failure is news. The timeline says how many brokers a new controller has reached.
                LOG.atLevel(failures + failedSuccessors > 0 ? Level.INFO : Level.DEBUG)
                        .log("[{}] connected to broker {} at {}", term, brokerId, at.connectionString());
                failures = 0;
            }
            guarded(() -> owner.connected(connection));
        }

        @Override
        public void closed(String reason) {
            guarded(() -> lost(reason));
        }

        private void lost(String reason) {
            boolean wasReady = state.inUse().isPresent();
            enter(state.lost(connection));
            if (state instanceof ChannelState.Disconnected) {
                backOff(at, reason, wasReady);
                return;
            }
            String line = "[{}] a new connection to broker {} at {} failed; keeping the old one and retrying: {}";
            Level level = failedSuccessors == 0 ? Level.WARN : Level.DEBUG;
            LOG.atLevel(level).log(line, term, brokerId, at.connectionString(), reason);
            connectAfter(BACKOFF.backoff(failedSuccessors), failedSuccessors + 1);
        }
    }

    /**
     * Logs a failure, and schedules the next attempt. A series of failures causes one warning. A failure to reach this
     * node's own broker causes none, because {@code AdvertisedAddressCheck} warns of that and names the remedy.
     */
    private void backOff(Endpoint at, String reason, boolean mayBeShutdown) {
        owner.disconnected();
        if (failures == 0) {
            quietFailures = mayBeShutdown && !owner.isSuspected() ? QUIET_FAILURES_AFTER_CLOSE : 0;
        }
        Level level = failures == 0 ? Level.INFO : Level.DEBUG;
        if (failures == quietFailures && (isRefused || brokerId != term.controllerId())) {
            level = Level.WARN;
        }
        quietFailure = failures < quietFailures ? Optional.of(reason) : Optional.empty();
        long delayMs = BACKOFF.backoff(failures++);
        String line = "[{}] connection to broker {} at {} failed; retrying in {} ms: {}";
        LOG.atLevel(level).log(line, term, brokerId, at.connectionString(), delayMs, reason);
        connectAfter(delayMs, 0);
    }
}
