package io.regent.broker.api.records;

import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.replica.PartitionRegistry;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Finds the current leaders for a client that sent a request to the wrong broker, and collects their endpoints
 * (KIP-951).
 *
 * <p>Used for one response.
 */
final class CurrentLeaders {
    /** A partition's leader; both are -1 when it is not known. */
    record Leader(int id, int epoch) {}

    private static final Leader UNKNOWN = new Leader(MetadataResponse.NO_LEADER_ID, -1);

    private final Function<TopicPartition, Optional<Leader>> replicas;
    private final MetadataSnapshot now;
    private final ListenerName listener;
    private final Map<Integer, Node> named = new TreeMap<>();

    /** @param replicas returns the leader that this broker's replica of a partition follows, if there is a replica */
    CurrentLeaders(Function<TopicPartition, Optional<Leader>> replicas, MetadataSnapshot now, ListenerName listener) {
        this.replicas = replicas;
        this.now = now;
        this.listener = listener;
    }

    static CurrentLeaders knownTo(PartitionRegistry partitions, MetadataSnapshot now, ListenerName listener) {
        return new CurrentLeaders(
                id -> partitions
                        .find(id)
                        .map(replica -> new Leader(replica.leaderId().orElse(UNKNOWN.id()), replica.leaderEpoch())),
                now,
                listener);
    }

    /**
     * The leader of a partition. A replica on this broker knows a new leader before the metadata does, and requests
     * that wait on the partition are completed at that moment.
     */
    Leader of(TopicPartition partition) {
        Leader leader = replicas.apply(partition)
                .or(() -> now.partition(partition).map(known -> new Leader(known.leader(), known.leaderEpoch())))
                .orElse(UNKNOWN);
        now.node(leader.id(), listener).ifPresent(node -> named.put(node.id(), node));
        return leader;
    }

    /** The brokers that {@link #of} returned so far, with their endpoints on the client's listener. */
    Collection<Node> named() {
        return named.values();
    }
}
