package io.regent.controller.link;

import io.regent.controller.core.decision.Announcements;
import io.regent.controller.core.decision.BrokerQuery;
import io.regent.controller.core.decision.Term;
import io.regent.controller.link.transport.BrokerConnection;
import io.regent.controller.link.transport.BrokerResponse;
import io.regent.controller.link.transport.BrokerTransport;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.link.transport.Obstacle;
import io.regent.controller.link.transport.Obstacles;
import io.regent.controller.port.LinkEvent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Endpoint;
import io.regent.metadata.PartitionSet;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.ExponentialBackoff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Sends the announcements of one term to one registration of a broker. One request is in flight at a time, since
 * brokers process them in order. After a lost connection the same request is sent again, which does no harm if the
 * broker has already processed it. If the broker changes its address, everything unsent goes to the new one. A
 * connection that may still work is closed only when its successor is ready. The channel to a suspected broker keeps
 * trying, but nobody waits for it.
 *
 * <p>The controller's loop calls the methods; everything else runs on the channel's event loop, which never blocks.
 */
final class BrokerChannel {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerChannel.class);

    /** The delay in milliseconds between attempts to reach a broker. */
    static final ExponentialBackoff BACKOFF = new ExponentialBackoff(50, 2, 1_000, 0);

    /** A broker that stops closes its port, and the controller may notice that seconds before the deregistration. */
    private static final int QUIET_FAILURES_AFTER_CLOSE = 8;

    /**
     * The delay before the channel's metrics are registered. Registering takes time that a takeover should not wait
     * for.
     */
    private static final long METRICS_AFTER_MS = 1_000;

    /** How many times in a row this node's own broker waits {@link #YIELD_MS} for the other brokers. */
    static final int MAX_YIELDS = 100;

    /**
     * How long this node's own broker waits for the others at a time. It exceeds the interval between the announcements
     * of two commits of one decision.
     */
    static final long YIELD_MS = 20;

    /**
     * The longest time for which the metadata of new partitions waits for their leaders, so that clients see a new
     * topic even if a leader hangs.
     */
    static final long MAX_UNSERVED_MS = 1_000;

    /**
     * How often a request is repeated that Kafka 2.4 or 2.5 failed to process; {@link #BACKOFF} spreads that over 1.5
     * seconds.
     */
    static final int MAX_REPEATS = 5;

    private final Term term;
    private final int brokerId;
    private final BrokerTransport.EventLoop eventLoop;
    private final TermContext shared;
    private final ChannelMetrics metrics;
    private final Obstacles obstacles;
    private final Optional<String> principal;
    private final BiConsumer<PartitionSet, ClusterImage> whenLed;
    private final Consumer<PartitionSet> whenServed;
    private final ControlResponseHandler responses;
    private final NewlyLedPartitions firstLeaders;
    private final Outbox outbox;
    private final RequestSource requests;
    private final QueryChannel queries;
    private final CatchUpReport catchUp = new CatchUpReport();

    /** Consecutive failures to reach the broker. */
    private long failures;

    /** How many of these failures cause no warning. */
    private long quietFailures;

    /** The latest failure, if it was quiet. A suspicion shows that it was no planned stop, and makes it a warning. */
    private Optional<String> quietFailure = Optional.empty();

    private volatile BrokerRegistration broker;
    /** The broker's address; empty while it has no usable listener. */
    private Optional<Endpoint> endpoint = Optional.empty();

    private BrokerConnection connection;
    /** A connection that replaces {@link #connection} once it is ready. */
    private Optional<BrokerConnection> successor = Optional.empty();

    /** Counts the connection attempts. A planned retry is dropped if there was another attempt since. */
    private int attempts;

    private volatile boolean ready;
    private boolean stateIsKnown;
    private RequestSource.Outgoing inFlight;
    private int unacknowledged;
    /** Whether the last response refused the whole request. A new connection then does not count as a success. */
    private boolean isRefused;

    /** Whether the broker is suspected. Used by the controller's loop only. */
    private boolean isSuspected;

    private boolean wasSuspected;

    /** How many of the term's {@link DeletedTopics} were queued here or confirmed by the broker before. */
    private long deletionsQueued;
    /** How many of the term's {@link DeletedTopics} the broker knows once it has processed the request in flight. */
    private long deletionsSent;

    private int yields;
    private boolean awaitingQuiet;
    private int announced;
    private boolean closed;
    private volatile int queueSize;

    /**
     * @param shared what all channels of the term share
     * @param whenLed receives the new partitions that the broker leads, with an image that has them, on the event loop
     * @param whenServed receives the new partitions that the broker leads and has the metadata of, on the event loop
     */
    BrokerChannel(
            BrokerRegistration broker,
            LinkSettings settings,
            BrokerTransport.EventLoop eventLoop,
            TermContext shared,
            ChannelMetrics metrics,
            Connector connector,
            BiConsumer<PartitionSet, ClusterImage> whenLed,
            Consumer<PartitionSet> whenServed) {
        this.term = shared.term();
        this.brokerId = broker.id();
        this.broker = broker;
        this.eventLoop = eventLoop;
        this.shared = shared;
        this.metrics = metrics;
        this.obstacles = connector.obstacles();
        this.principal = connector.principal();
        this.whenLed = whenLed;
        this.whenServed = whenServed;
        this.responses = new ControlResponseHandler(term, broker, shared);
        this.firstLeaders = new NewlyLedPartitions(broker.id());
        this.outbox = new Outbox(broker.id(), settings.maxRequestBytes() / 10 * 9);
        this.requests = new RequestSource(broker, shared, outbox);
        this.queries = new QueryChannel(term, broker, eventLoop, shared::publish);
    }

    /** The current content of the registration. */
    BrokerRegistration broker() {
        return broker;
    }

    int brokerId() {
        return brokerId;
    }

    /** About how many partitions wait to be sent. Any thread. */
    int queueSize() {
        return queueSize;
    }

    /** Whether requests can be sent now. Any thread. */
    boolean isReady() {
        return ready;
    }

    boolean isSuspected() {
        return isSuspected;
    }

    /** Whether this registration is suspected or ever was. */
    boolean wasSuspected() {
        return wasSuspected;
    }

    /**
     * Sets whether the broker is suspected. The term does not wait for a suspected broker. When the suspicion ends, the
     * channel reconnects without a back-off.
     */
    void setSuspected(boolean suspected) {
        if (suspected == isSuspected) {
            return;
        }
        isSuspected = suspected;
        wasSuspected = true;
        eventLoop.execute(() -> {
            if (suspected) {
                warnOfQuietFailure();
                catchUp.giveUp();
                allAcknowledged();
            } else if (!ready || inFlight != null) {
                // After a network outage, TCP may wait many seconds before it retransmits.
                moveTo(endpoint);
            }
        });
    }

    void reportWhenCaughtUp(boolean checksStandby) {
        eventLoop.execute(() -> {
            catchUp.request(
                    checksStandby,
                    isBehind -> shared.publish(new LinkEvent.CaughtUp(term.epoch(), brokerId, isBehind)));
            if (closed || endpoint.isEmpty() || failures > 0) {
                catchUp.giveUp();
            } else {
                sendNext();
            }
        });
    }

    void query(BrokerQuery query) {
        eventLoop.execute(() -> queries.add(query));
    }

    /**
     * Starts to connect.
     *
     * @param at the broker's address; empty if it has no usable listener
     * @param hasStarted whether the broker is known to have just started
     */
    void open(Optional<Endpoint> at, boolean hasStarted) {
        eventLoop.execute(() -> {
            if (hasStarted) {
                stateIsKnown = true;
                outbox.brokerHasNoState();
            }
            moveTo(at);
            eventLoop.schedule(METRICS_AFTER_MS, () -> metrics.open(this::queueSize));
        });
    }

    /**
     * Updates the content of the registration. If the address has changed, all unsent requests go to the new address.
     */
    void registered(BrokerRegistration now, Optional<Endpoint> at) {
        broker = now;
        eventLoop.execute(() -> {
            if (!at.equals(endpoint)) {
                moveTo(at);
            }
        });
    }

    private void moveTo(Optional<Endpoint> at) {
        endpoint = at;
        queries.moveTo(at);
        if (ready && at.isPresent()) {
            connectSuccessor(at.get(), 0);
            return;
        }
        disconnect();
        if (at.isEmpty()) {
            allAcknowledged();
        }
        failures = 0;
        connect();
    }

    private void disconnect() {
        ready = false;
        closeSuccessor();
        if (connection != null) {
            connection.close();
        }
    }

    private void connectSuccessor(Endpoint at, long failedBefore) {
        closeSuccessor();
        attempts++;
        successor = Optional.of(eventLoop.connect(brokerId, at, new SuccessorListener(at, failedBefore)));
    }

    private void closeSuccessor() {
        successor.ifPresent(BrokerConnection::close);
        successor = Optional.empty();
    }

    /** Tries again for as long as the connection that is to be replaced stays open. */
    private final class SuccessorListener extends ConnectionListener {
        private final long failedBefore;
        private boolean hasTakenOver;

        SuccessorListener(Endpoint at, long failedBefore) {
            super(at);
            this.failedBefore = failedBefore;
        }

        @Override
        public void ready() {
            BrokerConnection next = successor.orElseThrow();
            successor = Optional.empty();
            disconnect();
            connection = next;
            hasTakenOver = true;
            super.ready();
        }

        @Override
        public void closed(String reason) {
            if (hasTakenOver) {
                super.closed(reason);
                return;
            }
            LOG.atLevel(failedBefore == 0 ? Level.WARN : Level.DEBUG)
                    .log(
                            "[{}] a new connection to broker {} at {} failed; keeping the old one and retrying: {}",
                            term,
                            brokerId,
                            at.connectionString(),
                            reason);
            int attempt = attempts;
            eventLoop.schedule(BACKOFF.backoff(failedBefore), () -> {
                if (attempt == attempts && ready) {
                    connectSuccessor(at, failedBefore + 1);
                }
            });
        }
    }

    /** The broker has just started, and the next announcement contains the complete state. */
    void hasStarted() {
        eventLoop.execute(outbox::brokerHasNoState);
    }

    /**
     * Queues this broker's part of the announcements.
     *
     * @param unserved new partitions whose metadata waits for {@link #served}, but at most {@link #MAX_UNSERVED_MS}
     * @param deletions how many {@link DeletedTopics} the term has had up to these announcements
     */
    void announce(Announcements announcements, PartitionSet unserved, long deletions) {
        boolean isAwaited = !isSuspected;
        if (isAwaited) {
            shared.add();
        }
        eventLoop.execute(() -> {
            unacknowledged += isAwaited ? 1 : 0;
            if (closed) {
                allAcknowledged();
                return;
            }
            announced++;
            queueDeletions(deletions);
            outbox.add(announcements, unserved);
            if (!isAwaited) {
                outbox.limitDeletions();
            }
            if (!unserved.isEmpty()) {
                eventLoop.schedule(MAX_UNSERVED_MS, () -> release(unserved));
            }
            metrics.queued();
            sendNext();
            if (endpoint.isEmpty()) {
                allAcknowledged();
            }
            if (isOwn()) {
                awaitQuiet();
            }
        });
    }

    /**
     * Queues the topic deletions that the broker lacks, including those announced while it had another registration or
     * none.
     */
    private void queueDeletions(long upTo) {
        DeletedTopics deleted = shared.deletedTopics();
        deleted.between(Math.max(deletionsQueued, deleted.confirmedBy(brokerId)), upTo)
                .forEach(deletion -> outbox.addDeletions(deletion, PartitionSet.ofAll(deletion)));
        deletionsQueued = upTo;
    }

    /** Releases the metadata of these new partitions, because their leaders now serve them. */
    void served(PartitionSet partitions) {
        eventLoop.execute(() -> release(partitions));
    }

    private void release(PartitionSet partitions) {
        outbox.served(partitions);
        sendNext();
    }

    /** Sends nothing more, and stops waiting for responses. */
    void close() {
        metrics.close();
        eventLoop.execute(() -> {
            closed = true;
            catchUp.giveUp();
            queries.moveTo(Optional.empty());
            disconnect();
            queueSize = 0;
            allAcknowledged();
        });
    }

    /**
     * Counts all announcements to this broker as acknowledged. Called when the broker has responded to all, or when no
     * response can be expected.
     */
    private void allAcknowledged() {
        shared.done(unacknowledged);
        unacknowledged = 0;
    }

    private void connect() {
        if (closed || endpoint.isEmpty()) {
            return;
        }
        attempts++;
        connection = eventLoop.connect(brokerId, endpoint.get(), new ConnectionListener(endpoint.get()));
    }

    private class ConnectionListener implements BrokerConnection.Listener {
        final Endpoint at;

        ConnectionListener(Endpoint at) {
            this.at = at;
        }

        @Override
        public void ready() {
            if (!isRefused) {
                failures = 0;
                LOG.info("[{}] connected to broker {} at {}", term, brokerId, at.connectionString());
            }
            if (stateIsKnown) {
                begin();
            } else {
                checkWhetherBrokerHasState();
            }
        }

        @Override
        public void closed(String reason) {
            boolean hasWorked = ready;
            ready = false;
            closeSuccessor();
            if (!closed) {
                connectLater(at, reason, hasWorked);
            }
        }
    }

    /**
     * Schedules the next attempt to connect. A series of failures causes one warning. A node that cannot reach itself
     * gets a separate warning elsewhere, which names the remedy.
     */
    private void connectLater(Endpoint at, String reason, boolean hasWorked) {
        catchUp.giveUp();
        if (failures == 0) {
            quietFailures = hasWorked && !isSuspected ? QUIET_FAILURES_AFTER_CLOSE : 0;
        }
        Level level = failures == 0 ? Level.INFO : Level.DEBUG;
        if (failures == quietFailures && (isRefused || !isOwn())) {
            level = Level.WARN;
        }
        quietFailure = failures < quietFailures ? Optional.of(reason) : Optional.empty();
        long delayMs = BACKOFF.backoff(failures++);
        LOG.atLevel(level)
                .log(
                        "[{}] connection to broker {} at {} failed; retrying in {} ms: {}",
                        term,
                        brokerId,
                        at.connectionString(),
                        delayMs,
                        reason);
        int attempt = attempts;
        eventLoop.schedule(delayMs, () -> {
            if (attempt == attempts) {
                connect();
            }
        });
    }

    private void warnOfQuietFailure() {
        if (failures > 0) {
            quietFailure.ifPresent(
                    reason -> LOG.warn("[{}] connection to broker {} failed: {}", term, brokerId, reason));
        }
        quietFailure = Optional.empty();
        quietFailures = 0;
    }

    /**
     * Asks whether the broker has any metadata. The check precedes the first request, which would give the broker
     * metadata. It is repeated if the connection is lost.
     */
    private void checkWhetherBrokerHasState() {
        BrokerConnection over = connection;
        var unused = over.knowsBrokers().thenAccept(knows -> {
            if (over == connection && !closed) {
                stateIsKnown = true;
                if (!knows) {
                    outbox.brokerHasNoState();
                }
                begin();
            }
        });
    }

    /**
     * Starts to send over a new connection, beginning with the request that was in flight on the previous connection.
     */
    private void begin() {
        ready = true;
        if (inFlight != null) {
            send(inFlight);
        } else {
            sendNext();
        }
    }

    private void sendNext() {
        queueSize = outbox.size();
        if (closed || !ready || inFlight != null) {
            return;
        }
        Optional<RequestSource.Outgoing> next = requests.next(connection::version, yieldsToOthers());
        if (next.isPresent()) {
            metrics.sent(!requests.isEmpty());
            if (!outbox.hasDeletions()) {
                deletionsSent = deletionsQueued;
            }
            send(next.get());
        } else if (requests.isEmpty()) {
            allAcknowledged();
            catchUp.caughtUp(connection);
        }
    }

    /**
     * Whether metadata waits until the other brokers have theirs. This node gets a large amount of metadata last, since
     * applying it competes with the controller for processors. But a node with replicas has clients, which wait for its
     * metadata to find the new leaders.
     */
    private boolean yieldsToOthers() {
        return isOwn() && outbox.hasMuchMetadata() && !outbox.brokerHasReplicas();
    }

    private boolean isOwn() {
        return brokerId == term.controllerId();
    }

    /**
     * Waits until no announcements arrive and the other brokers have acknowledged theirs, or for a bounded time; then
     * sends the metadata.
     */
    private void awaitQuiet() {
        if (awaitingQuiet) {
            return;
        }
        awaitingQuiet = true;
        yields++;
        int announcedBefore = announced;
        eventLoop.schedule(YIELD_MS, () -> {
            awaitingQuiet = false;
            boolean isQuiet = announced == announcedBefore && !shared.hasMoreThan(unacknowledged);
            if (isQuiet || yields >= MAX_YIELDS) {
                yields = 0;
                outbox.quietPeriodBegan();
                sendNext();
            } else if (!closed) {
                awaitQuiet();
            }
        });
    }

    private void send(RequestSource.Outgoing outgoing) {
        inFlight = outgoing;
        BrokerConnection over = connection;
        var unused = over.send(outgoing.body()).whenComplete((response, failure) -> {
            // If the response is lost, the request stays in flight, and the next connection sends it again.
            if (failure == null && over == connection && !closed) {
                Optional<String> refusal = refusal(response.controlError());
                isRefused = refusal.isPresent();
                if (isRefused) {
                    disconnect();
                    connectLater(endpoint.orElseThrow(), refusal.get(), false);
                } else {
                    obstacles.authorized(brokerId);
                    responded(outgoing.batch(), response);
                }
            }
        });
    }

    /** Why the request has to be sent again; empty if the broker has processed it. */
    private Optional<String> refusal(Errors error) {
        if (error == Errors.STALE_BROKER_EPOCH) {
            // Either the broker has registered again, and this channel will be closed, or another broker has its
            // address.
            return Optional.of("the broker at this address has a broker epoch newer than " + broker.epoch());
        }
        if (error == Errors.UNKNOWN_SERVER_ERROR && failures < MAX_REPEATS && isBeforeKafka26()) {
            // Up to 2.5.0, a broker that has just registered again returns this error until it has learned its new
            // epoch.
            return Optional.of("it responds with " + error.name() + ", and may not know its broker epoch yet");
        }
        if (error == Errors.CLUSTER_AUTHORIZATION_FAILED) {
            String why = "it responds with " + error.name()
                    + ", since this node's principal lacks ClusterAction on the cluster"
                    + principal.map(name -> " (it is " + name + ")").orElse(" (that broker's log of denials names it)");
            obstacles.met(brokerId, new Obstacle(Obstacle.Cause.AUTHORIZATION, why));
            return Optional.of(why);
        }
        return Optional.empty();
    }

    private boolean isBeforeKafka26() {
        return connection
                .version(ApiKeys.STOP_REPLICA, ControlRequestBuilder.FIRST_STOP_REPLICA_WITH_STATES)
                .isEmpty();
    }

    private void responded(Outbox.Batch batch, BrokerResponse response) {
        inFlight = null;
        failures = 0;
        shared.deletedTopics().confirm(brokerId, deletionsSent);
        try {
            responses.take(batch, response);
        } catch (RuntimeException e) {
            LOG.error("[{}] broker {} sent an invalid response", term, brokerId, e);
        }
        if (batch instanceof Outbox.Batch.LeaderAndIsr sent) {
            PartitionSet led = firstLeaders.onLeaderAndIsrResponse(sent);
            if (!led.isEmpty()) {
                outbox.served(led);
                whenLed.accept(led, sent.image());
            }
        } else if (batch instanceof Outbox.Batch.UpdateMetadata sent) {
            PartitionSet served = firstLeaders.onUpdateMetadataResponse(sent);
            if (!served.isEmpty()) {
                whenServed.accept(served);
            }
        }
        sendNext();
    }

    @Override
    public String toString() {
        return "BrokerChannel(" + term + " to broker " + brokerId + ")";
    }
}
