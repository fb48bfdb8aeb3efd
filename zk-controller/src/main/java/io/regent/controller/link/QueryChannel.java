package io.regent.controller.link;

import io.regent.controller.core.decision.BrokerQuery;
import io.regent.controller.core.decision.Term;
import io.regent.controller.core.event.Event;
import io.regent.controller.link.transport.BrokerConnection;
import io.regent.controller.link.transport.BrokerTransport;
import io.regent.controller.port.LinkEvent;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.LogEnd;
import io.regent.metadata.LogQuestion;
import io.regent.metadata.PartitionId;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs the queries of one term against one registration of a broker, and retries them until the broker responds. It has
 * a connection of its own, so that no control request waits for a query, and only while a query is open. Keeps the
 * newest query of each partition, so its size is bounded by their number. Confined to its event loop.
 */
final class QueryChannel {

    private static final Logger LOG = LoggerFactory.getLogger(QueryChannel.class);

    /**
     * The most partitions in one request, so that it keeps neither the broker nor the event loop from other work for
     * long.
     */
    static final int MAX_PARTITIONS = 2_000;

    /** How soon settings that were denied are asked for again, so that a right that is granted later takes effect. */
    private static final long DENIED_SETTINGS_RETRY_MS = 60_000;

    private record Queried(long number, LogQuestion question) {}

    private final Term term;
    private final int brokerId;
    private final long brokerEpoch;
    private final BrokerTransport.EventLoop eventLoop;
    private final Consumer<LinkEvent> listener;

    /** The partitions to ask for next. A partition is in at most one of the three maps. */
    private final TreeMap<PartitionId, Queried> due = new TreeMap<>();

    private final SortedMap<PartitionId, Queried> inFlight = new TreeMap<>();
    /** The partitions that the broker could not report. They are due again after a back-off, and after all others. */
    private final SortedMap<PartitionId, Queried> failed = new TreeMap<>();

    /** How many queries of the settings await a response. */
    private int settingsQueries;

    private Optional<Endpoint> endpoint = Optional.empty();
    private BrokerConnection connection;
    /** Whether the connection is ready and has no request in flight. */
    private boolean isFree;

    private boolean awaitsReconnect;
    private boolean awaitsRetry;
    private boolean awaitsSettingsRetry;
    private long retries;
    private long reconnects;

    QueryChannel(
            Term term, BrokerRegistration broker, BrokerTransport.EventLoop eventLoop, Consumer<LinkEvent> listener) {
        this.term = term;
        this.brokerId = broker.id();
        this.brokerEpoch = broker.epoch();
        this.eventLoop = eventLoop;
        this.listener = listener;
    }

    void add(BrokerQuery query) {
        switch (query) {
            case BrokerQuery.Settings settings -> settingsQueries++;
            case BrokerQuery.LogEnds ends ->
                ends.questions().forEach((partition, question) -> {
                    inFlight.remove(partition);
                    failed.remove(partition);
                    due.put(partition, new Queried(ends.number(), question));
                });
        }
        proceed();
    }

    /** Sends open queries to this address from now on; with none, nothing is sent. */
    void moveTo(Optional<Endpoint> at) {
        endpoint = at;
        disconnect();
        proceed();
    }

    private void proceed() {
        boolean hasWork = settingsQueries > 0 || !due.isEmpty();
        if (connection == null) {
            if (hasWork && !awaitsReconnect) {
                endpoint.ifPresent(at -> connection = eventLoop.connect(brokerId, at, new ConnectionListener()));
            }
        } else if (isFree) {
            if (settingsQueries > 0) {
                readSettings();
            } else if (hasWork) {
                readLogEnds();
            } else if (failed.isEmpty()) {
                disconnect();
            }
        }
        if (due.isEmpty() && inFlight.isEmpty() && endpoint.isPresent()) {
            planRetry();
        }
    }

    private void planRetry() {
        if (failed.isEmpty()) {
            retries = 0;
        } else if (!awaitsRetry) {
            awaitsRetry = true;
            eventLoop.schedule(Reconnector.BACKOFF.backoff(retries++), () -> {
                awaitsRetry = false;
                due.putAll(failed);
                failed.clear();
                proceed();
            });
        }
    }

    /** The response counts only for the queries that were made before the request. */
    private void readSettings() {
        int queries = settingsQueries;
        isFree = false;
        whenRead(connection.minIsr(brokerId), minIsr -> {
            settingsQueries -= queries;
            for (int i = 0; i < queries; i++) {
                publish(new Event.SettingsReceived(brokerId, brokerEpoch, minIsr));
            }
            if (minIsr == KnownBrokers.UNKNOWN_MIN_ISR) {
                planSettingsRetry();
            }
        });
    }

    private void planSettingsRetry() {
        if (!awaitsSettingsRetry) {
            awaitsSettingsRetry = true;
            eventLoop.schedule(DENIED_SETTINGS_RETRY_MS, () -> {
                awaitsSettingsRetry = false;
                add(new BrokerQuery.Settings(brokerId, brokerEpoch));
            });
        }
    }

    private void readLogEnds() {
        SortedMap<PartitionId, LogQuestion> questions = new TreeMap<>();
        while (!due.isEmpty() && inFlight.size() < MAX_PARTITIONS) {
            Map.Entry<PartitionId, Queried> next = due.pollFirstEntry();
            inFlight.put(next.getKey(), next.getValue());
            questions.put(next.getKey(), next.getValue().question());
        }
        isFree = false;
        whenRead(connection.logEnds(questions), this::logEndsRead);
    }

    private void logEndsRead(SortedMap<PartitionId, LogEnd> ends) {
        SortedMap<Long, SortedMap<PartitionId, LogEnd>> byQuery = new TreeMap<>();
        inFlight.forEach((partition, queried) -> {
            if (ends.containsKey(partition)) {
                byQuery.computeIfAbsent(queried.number(), number -> new TreeMap<>())
                        .put(partition, ends.get(partition));
            } else {
                failed.put(partition, queried);
            }
        });
        inFlight.clear();
        byQuery.forEach((number, some) -> publish(new Event.LogEndsReceived(brokerId, brokerEpoch, number, some)));
    }

    @SuppressWarnings("ReferenceEquality") // Each connection is one object.
    private <T> void whenRead(CompletableFuture<T> reading, Consumer<T> action) {
        BrokerConnection over = connection;
        // As a task of its own: a reading that is complete at once must not recurse.
        var _ = reading.whenCompleteAsync(
                (result, failure) -> {
                    if (over != connection) {
                        return;
                    }
                    if (failure != null) {
                        reconnectLater(failure.toString());
                        return;
                    }
                    reconnects = 0;
                    action.accept(result);
                    isFree = true;
                    proceed();
                },
                eventLoop);
    }

    private void publish(Event response) {
        listener.accept(new LinkEvent.ResponseReceived(term.epoch(), response));
    }

    private void disconnect() {
        BrokerConnection old = connection;
        connection = null;
        isFree = false;
        failed.putAll(inFlight);
        inFlight.clear();
        if (old != null) {
            old.close();
        }
    }

    private void reconnectLater(String reason) {
        disconnect();
        // A node that cannot reach itself has a warning of its own, with the cure.
        LOG.atLevel(reconnects == 0 && brokerId != term.controllerId() ? Level.WARN : Level.DEBUG)
                .log("[{}] a query to broker {} failed and will be retried: {}", term, brokerId, reason);
        awaitsReconnect = true;
        eventLoop.schedule(Reconnector.BACKOFF.backoff(reconnects++), () -> {
            awaitsReconnect = false;
            proceed();
        });
    }

    private final class ConnectionListener implements BrokerConnection.Listener {
        @Override
        public void ready() {
            isFree = true;
            proceed();
        }

        @Override
        public void closed(String reason) {
            reconnectLater(reason);
        }
    }
}
