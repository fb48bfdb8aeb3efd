package io.regent.controller.link;

import io.regent.common.Invariant;
import io.regent.controller.core.decision.Announcements;
import io.regent.controller.core.decision.BrokerQuery;
import io.regent.controller.core.decision.Term;
import io.regent.controller.link.transport.BrokerConnection;
import io.regent.controller.link.transport.BrokerResponse;
import io.regent.controller.link.transport.BrokerTransport;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.controller.link.transport.Obstacle;
import io.regent.controller.port.HandoverQuestion;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the state changes that the controller announces in one term to one registration of a broker. One request is in
 * flight at a time, since brokers process them in order. After a lost connection the same request is sent again, which
 * does no harm if the broker has already processed it. A {@link Reconnector} provides the connection, and follows the
 * broker to a new address. The channel to a broker that is suspected of being dead keeps trying, but the term does not
 * wait for it.
 *
 * <p>The controller's loop calls the package-private methods. They pass their work to the channel's event loop, which
 * never blocks.
 *
 * <p>A request that has timed out may be processed twice, so {@link DoubtfulMetadata} repairs what a late copy
 * overwrites. If a controller dies during a broker's first requests, the next controller's first LeaderAndIsr may be
 * incomplete. Consumers then wait until the followers have fetched.
 *
 * <p>A suspected broker is still sent requests, since one of them ends its leadership. When it responds again, it is
 * sent everything. What is decided for one registration is not sent to the next, which may have lost records. A stale
 * host name may lead to another broker, so each broker first confirms its id. Connections are closed with a reset, so
 * that the kernel delivers no old request late.
 */
final class BrokerChannel implements Reconnector.Owner {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerChannel.class);

    /** The channel registers its metrics after this delay, so that doing so does not slow a controller failover. */
    private static final long METRICS_AFTER_MS = 1_000;

    /** The metadata for the controller's own broker is held back for at most this many {@link #YIELD_MS} periods. */
    static final int MAX_YIELDS = 100;

    /**
     * The period at which the channel to the controller's own broker checks whether it may send the metadata that it
     * holds back. It exceeds the gap between two announcements of a decision that takes several commits.
     */
    static final long YIELD_MS = 20;

    /**
     * The longest time for which the metadata of new partitions waits for their leaders, so that clients see a new
     * topic even if a leader hangs.
     */
    static final long MAX_UNSERVED_MS = 1_000;

    /** How often a request is retried after UNKNOWN_SERVER_ERROR from Kafka 2.4 or 2.5. The retries take 1.5 s. */
    static final int MAX_REPEATS = 5;

    /** The time within which a broker is expected to process a request from a connection that has been replaced. */
    private static final long LATE_COPY_MS = 10_000;

    /** Whether the controller suspects this registration of being dead, or did so earlier. */
    private enum Suspicion {
        NEVER,
        CURRENT,
        ENDED
    }

    private final Term term;
    private final int brokerId;
    private final BrokerTransport.EventLoop eventLoop;
    private final TermContext shared;
    private final ChannelMetrics metrics;
    private final Connector connector;
    private final Reconnector reconnector;
    private final BiConsumer<PartitionSet, ClusterImage> whenLed;
    private final Consumer<PartitionSet> whenServed;
    private final ControlResponseHandler responses;
    private final NewlyLedPartitions firstLeaders;
    private final Outbox outbox;
    private final RequestSource requests;
    private final QueryChannel queries;
    private final LeaderQuestions questions;
    private final CatchUpReport catchUp = new CatchUpReport();

    private volatile BrokerRegistration broker;
    private volatile Suspicion suspicion = Suspicion.NEVER;
    private volatile boolean mayKnowHandovers = true;

    /** Whether the channel has yet to find out if the broker has metadata from an earlier controller. */
    private boolean needsMetadataCheck = true;
    /** The request that the broker has yet to accept, or null. It outlives the connection that it was sent on. */
    private RequestSource.Outgoing inFlight;
    /** The number of announcements that the controller still expects this broker to acknowledge. */
    private int unacknowledged;

    /** How many of the term's {@link DeletedTopics} were queued here or confirmed by the broker before. */
    private long deletionsQueued;
    /** How many of the term's {@link DeletedTopics} the broker knows once it has processed the request in flight. */
    private long deletionsSent;

    /** For how many {@link #YIELD_MS} periods {@link #awaitQuiet} has run, including this one; 0 if it is idle. */
    private int yields;

    /** Counts the repeated UpdateMetadata requests, so that only the timer of the last one acts. */
    private int repeatedMetadata;

    private int announced;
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
        this.connector = connector;
        this.reconnector = new Reconnector(term, brokerId, eventLoop, this);
        this.whenLed = whenLed;
        this.whenServed = whenServed;
        this.responses = new ControlResponseHandler(term, broker, shared);
        this.firstLeaders = new NewlyLedPartitions(broker.id());
        this.outbox = new Outbox(broker.id(), settings.maxRequestBytes() / 10 * 9);
        this.requests = new RequestSource(broker, shared, outbox);
        this.queries = new QueryChannel(term, broker, eventLoop, shared::publish);
        this.questions = new LeaderQuestions(broker, shared);
    }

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
        return reconnector.connection().isPresent();
    }

    @Override
    public boolean isSuspected() {
        return suspicion == Suspicion.CURRENT;
    }

    /** Whether this registration is suspected or ever was. */
    boolean wasSuspected() {
        return suspicion != Suspicion.NEVER;
    }

    /**
     * Sets whether the broker is suspected. The controller does not wait for a suspected broker's responses. When the
     * suspicion ends, the channel reconnects without a back-off.
     */
    void setSuspected(boolean suspected) {
        if (suspected == isSuspected()) {
            return;
        }
        suspicion = suspected ? Suspicion.CURRENT : Suspicion.ENDED;
        eventLoop.execute(() -> {
            if (suspected) {
                reconnector.warnOfQuietFailure();
                catchUp.giveUp();
                allAcknowledged();
            } else if (!isReady() || inFlight != null) {
                // A new connection is faster: after an outage, TCP may wait many seconds before it retransmits.
                moveTo(reconnector.endpoint());
            }
        });
    }

    /** Publishes {@link LinkEvent.CaughtUp} once the broker has responded to all requests, or cannot be reached. */
    void reportWhenCaughtUp(boolean checksStandby) {
        eventLoop.execute(() -> {
            catchUp.request(
                    checksStandby,
                    isBehind -> shared.publish(new LinkEvent.CaughtUp(term.epoch(), brokerId, isBehind)));
            if (reconnector.endpoint().isEmpty() || reconnector.failures() > 0) {
                catchUp.giveUp();
            } else {
                sendNext();
            }
        });
    }

    /** Whether no connection has shown that the broker does not know a {@link HandoverQuestion}. */
    boolean mayKnowHandovers() {
        return mayKnowHandovers;
    }

    void askLeader(long questionId, HandoverQuestion question) {
        eventLoop.execute(() -> {
            questions.add(questionId, question);
            if (isReady()) {
                sendNext();
            } else {
                questions.giveUp();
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
                needsMetadataCheck = false;
                outbox.brokerHasNoState();
            }
            moveTo(at);
            eventLoop.schedule(METRICS_AFTER_MS, () -> metrics.open(this::queueSize));
        });
    }

    /** Updates the registration. If the broker's address has changed, all unsent requests go to the new address. */
    void registered(BrokerRegistration now, Optional<Endpoint> at) {
        broker = now;
        eventLoop.execute(() -> {
            if (!at.equals(reconnector.endpoint())) {
                moveTo(at);
            }
        });
    }

    private void moveTo(Optional<Endpoint> at) {
        queries.moveTo(at);
        reconnector.moveTo(at);
        if (at.isEmpty()) {
            questions.giveUp();
            allAcknowledged();
        }
    }

    /** Called when the broker has just started, before the announcement that contains the complete state. */
    void hasStarted() {
        eventLoop.execute(outbox::brokerHasNoState);
    }

    /**
     * Queues this broker's part of the announcements.
     *
     * @param unserved new partitions whose metadata waits for {@link #served}, but at most {@link #MAX_UNSERVED_MS}
     * @param deletions the number of topic deletions in this term, including those in these announcements
     */
    void announce(Announcements announcements, PartitionSet unserved, long deletions) {
        boolean isAwaited = !isSuspected();
        if (isAwaited) {
            shared.add();
        }
        eventLoop.execute(() -> {
            unacknowledged += isAwaited ? 1 : 0;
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
            if (reconnector.endpoint().isEmpty()) {
                allAcknowledged();
            }
            if (isOwn() && yields == 0) {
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

    /** Releases the metadata of these new partitions, because their leaders now serve them. Any thread. */
    void served(PartitionSet partitions) {
        eventLoop.execute(() -> release(partitions));
    }

    private void release(PartitionSet partitions) {
        outbox.served(partitions);
        sendNext();
    }

    /** Sends nothing more, and stops waiting for responses. Only {@link #served} may be called afterwards. */
    void close() {
        metrics.close();
        eventLoop.execute(() -> {
            catchUp.giveUp();
            moveTo(Optional.empty());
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

    /** Checks whether the broker's metadata cache is empty, before the first control request fills it. */
    @Override
    public void connected(BrokerConnection made) {
        if (!needsMetadataCheck) {
            begin(made);
            return;
        }
        reconnector.onResponse(made, made.knowsBrokers(), hasMetadata -> {
            needsMetadataCheck = false;
            if (!hasMetadata) {
                outbox.brokerHasNoState();
            }
            begin(made);
        });
    }

    @Override
    public void disconnected() {
        questions.giveUp();
        catchUp.giveUp();
    }

    /** Starts to send over a new connection, beginning with the request that was in flight on the previous one. */
    private void begin(BrokerConnection made) {
        mayKnowHandovers = made.knowsHandovers();
        reconnector.use(made);
        if (inFlight != null) {
            if (inFlight.batch() instanceof Outbox.Batch.UpdateMetadata repeated) {
                renewLater(repeated);
            }
            send(made, inFlight);
        } else {
            sendNext();
        }
    }

    private void renewLater(Outbox.Batch.UpdateMetadata repeated) {
        outbox.repeated(repeated);
        int number = ++repeatedMetadata;
        eventLoop.schedule(LATE_COPY_MS, () -> {
            if (number == repeatedMetadata) {
                outbox.renewDoubtfulMetadata();
                sendNext();
            }
        });
    }

    private void sendNext() {
        queueSize = outbox.size();
        if (!isReady() || inFlight != null) {
            return;
        }
        BrokerConnection connection = reconnector.connection().orElseThrow();
        Optional<RequestSource.Outgoing> next = requests.next(connection::version, yieldsToOthers());
        if (next.isPresent()) {
            metrics.sent(!requests.isEmpty());
            if (!outbox.hasDeletions()) {
                deletionsSent = deletionsQueued;
            }
            send(connection, next.get());
            return;
        }
        questions.sendOver(connection);
        if (requests.isEmpty()) {
            allAcknowledged();
            catchUp.caughtUp(connection);
        }
    }

    /**
     * Whether this channel holds back metadata until the other brokers have theirs. The controller's own broker gets a
     * large update last, since applying it competes with the controller for processors. That does not apply if the
     * broker has replicas, because its clients then need the metadata to find the new leaders.
     */
    private boolean yieldsToOthers() {
        return isOwn() && outbox.hasMuchMetadata() && !outbox.brokerHasReplicas();
    }

    private boolean isOwn() {
        return brokerId == term.controllerId();
    }

    /**
     * Waits until no announcements arrive and the other brokers have acknowledged theirs, or for a bounded time; then
     * sends the metadata. The wait also ends when the channel closes, which leaves it without an address.
     */
    private void awaitQuiet() {
        yields++;
        int announcedBefore = announced;
        eventLoop.schedule(YIELD_MS, () -> {
            boolean isQuiet = announced == announcedBefore && !shared.hasMoreThan(unacknowledged);
            if (isQuiet || yields >= MAX_YIELDS || reconnector.endpoint().isEmpty()) {
                yields = 0;
                outbox.quietPeriodBegan();
                sendNext();
            } else {
                awaitQuiet();
            }
        });
    }

    private void send(BrokerConnection over, RequestSource.Outgoing outgoing) {
        inFlight = outgoing;
        reconnector.onResponse(over, over.send(outgoing.body()), response -> {
            Invariant.check(outgoing.equals(inFlight), "One control request to a broker is in flight at a time");
            refusal(over, response.controlError())
                    .ifPresentOrElse(reconnector::requestRefused, () -> accepted(outgoing.batch(), response));
        });
    }

    /** Returns why the request has to be sent again; empty if the broker has processed it. */
    private Optional<String> refusal(BrokerConnection over, Errors error) {
        if (error == Errors.STALE_BROKER_EPOCH) {
            // Either the broker has registered again, and this channel will be closed, or another broker has its
            // address.
            return Optional.of("the broker at this address has a broker epoch newer than " + broker.epoch());
        }
        if (error == Errors.UNKNOWN_SERVER_ERROR && reconnector.failures() < MAX_REPEATS && isBeforeKafka26(over)) {
            // Up to 2.5.0, a broker that has just registered again returns this error until it has learned its new
            // epoch.
            return Optional.of("it responds with " + error.name() + ", and may not know its broker epoch yet");
        }
        if (error == Errors.CLUSTER_AUTHORIZATION_FAILED) {
            Optional<String> principal = connector.principal();
            String why = "it responds with " + error.name()
                    + ", since this node's principal lacks ClusterAction on the cluster"
                    + principal.map(name -> " (it is " + name + ")").orElse(" (that broker's log of denials names it)");
            connector.obstacles().met(brokerId, new Obstacle(Obstacle.Cause.AUTHORIZATION, why));
            return Optional.of(why);
        }
        return Optional.empty();
    }

    private static boolean isBeforeKafka26(BrokerConnection connection) {
        return connection
                .version(ApiKeys.STOP_REPLICA, ControlRequestBuilder.FIRST_STOP_REPLICA_WITH_STATES)
                .isEmpty();
    }

    private void accepted(Outbox.Batch batch, BrokerResponse response) {
        inFlight = null;
        reconnector.requestAccepted();
        connector.obstacles().authorized(brokerId);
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
}
