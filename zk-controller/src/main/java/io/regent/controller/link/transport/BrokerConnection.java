package io.regent.controller.link.transport;

import io.regent.metadata.LogEnd;
import io.regent.metadata.LogQuestion;
import io.regent.metadata.PartitionId;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * One connection to a broker. It requests the broker's API versions first; then it sends requests, whose responses
 * arrive in the same sequence.
 *
 * <p>Confined to its {@link BrokerTransport.EventLoop}. It never reconnects: when the connection is lost, all in-flight
 * requests fail, and the listener is called once.
 */
public interface BrokerConnection extends AutoCloseable {

    /** Called on the event loop. */
    interface Listener {
        /** The broker's versions are known, and requests may be sent. */
        void ready();

        /** The connection could not be made, or was lost. */
        void closed(String reason);
    }

    /**
     * The highest version of a request that both sides support.
     *
     * @param lowest the lowest version that the caller supports
     * @return empty if there is none
     */
    Optional<Short> version(ApiKeys key, short lowest);

    /**
     * Sends a request. The future fails with {@link java.io.IOException} if the connection is lost first, or after a
     * timeout.
     */
    CompletableFuture<BrokerResponse> send(Body body);

    /** Whether the broker's ApiVersions response shows that it knows the question of {@link HandoverTags}. */
    default boolean knowsHandovers() {
        return false;
    }

    /**
     * Whether the broker has metadata about any live broker. It has none if no controller has sent it anything since it
     * started. Only Apache Kafka's brokers are checked, because they may lose data if their first requests contain only
     * a part of the state. For other brokers the result is true.
     *
     * @return a future that fails if the connection is lost first
     */
    default CompletableFuture<Boolean> knowsBrokers() {
        return CompletableFuture.completedFuture(true);
    }

    /**
     * Reads where the broker's logs end, whether or not the broker leads them.
     *
     * @return the log ends, without the partitions that the broker cannot report now. The future fails if the
     *     connection is lost first
     */
    default CompletableFuture<SortedMap<PartitionId, LogEnd>> logEnds(SortedMap<PartitionId, LogQuestion> questions) {
        return new LogEndReader(this).read(questions);
    }

    /**
     * The broker's static or default {@code min.insync.replicas}.
     *
     * @return {@link io.regent.metadata.KnownBrokers#UNKNOWN_MIN_ISR} if the broker refuses to report it; fails if the
     *     connection is lost first
     */
    default CompletableFuture<Integer> minIsr(int brokerId) {
        return BrokerSettingsReader.minIsr(this, brokerId);
    }

    /**
     * Closes the connection: in-flight requests fail, and what has not reached the broker never will. The listener is
     * not called.
     */
    @Override
    void close();
}
