package io.regent.controller.link;

import io.regent.controller.core.decision.Term;
import io.regent.controller.link.transport.Body;
import io.regent.controller.link.transport.BrokerConnection;
import io.regent.metadata.BrokerRegistration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes the batches of an {@link Outbox} as requests to its broker, one after the other. Used by one thread.
 *
 * <p>A batch that cannot be encoded is split until the partition that causes the error is alone, and only that one is
 * left out.
 */
final class RequestSource {

    private static final Logger LOG = LoggerFactory.getLogger(RequestSource.class);

    /** The oldest supported versions: those of Kafka 2.4. */
    private static final short LEADER_AND_ISR_LOWEST = 4;

    private static final short UPDATE_METADATA_LOWEST = 6;
    private static final short STOP_REPLICA_LOWEST = 2;

    private final Term term;
    private final int brokerId;
    private final long brokerEpoch;
    private final ControlRequestBuilder requests;
    private final UpdateMetadataCache metadata;
    private final Outbox outbox;
    private final Deque<Outbox.Batch> taken = new ArrayDeque<>();

    /** The requests that were found unsupported; each kind is logged once. */
    private final Set<ApiKeys> unsupported = EnumSet.noneOf(ApiKeys.class);

    /** As {@link BrokerConnection#version}. */
    interface Versions {
        Optional<Short> version(ApiKeys key, short lowest);
    }

    /** A request and the batch that it was made from. */
    record Outgoing(Outbox.Batch batch, Body body) {}

    RequestSource(BrokerRegistration broker, TermContext shared, Outbox outbox) {
        this.term = shared.term();
        this.brokerId = broker.id();
        this.brokerEpoch = broker.epoch();
        this.requests = shared.requests();
        this.metadata = shared.metadata();
        this.outbox = outbox;
    }

    boolean isEmpty() {
        return taken.isEmpty() && outbox.isEmpty();
    }

    /**
     * The next request; empty if nothing may be sent now.
     *
     * @param over provides the versions that the broker supports
     * @param withoutMetadata see {@link Outbox#next(boolean)}
     */
    Optional<Outgoing> next(Versions over, boolean withoutMetadata) {
        while (!taken.isEmpty() || take(over, withoutMetadata)) {
            Outbox.Batch batch = taken.getFirst();
            Optional<Body> body = Optional.empty();
            List<Outbox.Batch> halves = List.of();
            try {
                body = body(batch, over);
            } catch (RuntimeException e) {
                halves = batch.halves();
                if (halves.isEmpty()) {
                    LOG.error("[{}] cannot encode a request to broker {}; dropping it: {}", term, brokerId, batch, e);
                }
            }
            taken.removeFirst();
            halves.reversed().forEach(taken::addFirst);
            if (body.isPresent()) {
                return Optional.of(new Outgoing(batch, body.get()));
            }
        }
        return Optional.empty();
    }

    private boolean take(Versions over, boolean withoutMetadata) {
        outbox.next(withoutMetadata).ifPresent(batch -> {
            if (batch instanceof Outbox.Batch.StopReplicas stops && !hasStatesInStopReplica(over)) {
                taken.addAll(stops.byDeleteFlag());
            } else {
                taken.add(batch);
            }
        });
        return !taken.isEmpty();
    }

    private static boolean hasStatesInStopReplica(Versions over) {
        return over.version(ApiKeys.STOP_REPLICA, ControlRequestBuilder.FIRST_STOP_REPLICA_WITH_STATES)
                .isPresent();
    }

    private Optional<Body> body(Outbox.Batch batch, Versions over) {
        return switch (batch) {
            case Outbox.Batch.LeaderAndIsr sent ->
                version(over, ApiKeys.LEADER_AND_ISR, LEADER_AND_ISR_LOWEST)
                        .map(v -> hasAllIds(sent) ? v : LEADER_AND_ISR_LOWEST)
                        .map(v -> requests.leaderAndIsr(sent, brokerEpoch, v));
            case Outbox.Batch.UpdateMetadata sent ->
                version(over, ApiKeys.UPDATE_METADATA, UPDATE_METADATA_LOWEST)
                        .map(v -> metadata.of(sent, v, brokerEpoch));
            case Outbox.Batch.StopReplicas sent ->
                version(over, ApiKeys.STOP_REPLICA, STOP_REPLICA_LOWEST)
                        .map(v -> requests.stopReplicas(sent, brokerEpoch, v));
        };
    }

    /**
     * Only the lowest version's response has names. Later ones have ids alone, and cannot tell topics without one
     * apart.
     */
    private static boolean hasAllIds(Outbox.Batch.LeaderAndIsr batch) {
        for (TopicStates topic : batch.topics()) {
            if (!TopicSerializer.id(topic).isPresent()) {
                return false;
            }
        }
        return true;
    }

    private Optional<Short> version(Versions over, ApiKeys key, short lowest) {
        Optional<Short> version = over.version(key, lowest);
        if (version.isEmpty() && unsupported.add(key)) {
            LOG.error(
                    "[{}] broker {} supports no version of {} that this controller can send, and gets none. Kafka 2.4 or newer is required",
                    term,
                    brokerId,
                    key);
        }
        return version;
    }
}
