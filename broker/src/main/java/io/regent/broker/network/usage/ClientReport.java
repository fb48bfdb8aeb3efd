package io.regent.broker.network.usage;

import java.util.List;
import java.util.function.Predicate;

/** What one broker tells about its clients. Immutable. */
public sealed interface ClientReport {
    /**
     * The clients that the broker remembers.
     *
     * @param sinceMs when the broker began to watch
     * @param nowMs the time of this report, by the same clock as its other times
     * @param dropped how often the broker has forgotten or left out a client for lack of room
     * @param droppedOutdated how many of those had used request versions that Kafka 4 lacks
     */
    record Listing(long sinceMs, long nowMs, long dropped, long droppedOutdated, List<ClientUsage> clients)
            implements ClientReport {
        public Listing {
            clients = List.copyOf(clients);
        }

        /** Returns the same clients without their other topics. */
        public Listing withTopics(Predicate<String> shown) {
            return new Listing(
                    sinceMs,
                    nowMs,
                    dropped,
                    droppedOutdated,
                    clients.stream().map(client -> client.withTopics(shown)).toList());
        }
    }

    /** Why there is no listing. */
    enum Missing implements ClientReport {
        /** The broker is Kafka's. */
        UNSUPPORTED,
        /** The caller lacks DESCRIBE on the cluster. */
        DENIED,
        /** A disk of the broker has stalled. */
        STALLED
    }
}
