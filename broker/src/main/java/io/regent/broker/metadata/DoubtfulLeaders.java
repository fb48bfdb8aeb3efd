package io.regent.broker.metadata;

import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Delays a Metadata or FindCoordinator response for a moment while it would name a leader that is probably dead.
 *
 * <p>A client requests metadata at the moment when its connection to a leader breaks. An immediate response still names
 * the old leader, and a Java client then backs off, longer each time (KIP-580). A response a moment later names the new
 * one. The price: later responses on the same connection, which are sent in order, are delayed as well, by
 * {@link #MAX_DELAY_MS} at most. Any thread may call it; none is blocked.
 */
public final class DoubtfulLeaders {
    /**
     * Longer than the election of new leaders takes, even after one of ZooKeeper's. After that a client is better
     * served by another broker.
     */
    static final long MAX_DELAY_MS = 2_000;

    /** How often it checks whether a doubtful leader is alive after all, which no UpdateMetadata reports. */
    private static final long LOOK_MS = 50;

    private final MetadataCache metadata;
    private final IntPredicate mayHaveJustDied;
    private final long patienceMs;

    /** @param mayHaveJustDied whether a broker may have died a moment ago; soon false again, whether it died or not */
    public DoubtfulLeaders(MetadataCache metadata, IntPredicate mayHaveJustDied) {
        this(metadata, mayHaveJustDied, MAX_DELAY_MS);
    }

    DoubtfulLeaders(MetadataCache metadata, IntPredicate mayHaveJustDied, long patienceMs) {
        this.metadata = metadata;
        this.mayHaveJustDied = mayHaveJustDied;
        this.patienceMs = patienceMs;
    }

    /**
     * Waits while a partition of these topics is led by a broker that may have just died.
     *
     * @param topics names the topics; called again when the cluster has changed
     * @return completes at once when there is nothing to wait for, else on a thread of its own; it never fails
     */
    public CompletableFuture<Void> awaitFailover(Supplier<Collection<String>> topics) {
        return await(
                now -> topics.get().stream()
                        .mapMulti((name, partitions) ->
                                now.topic(name).ifPresent(topic -> topic.forEachPartition(partitions))),
                patienceMs);
    }

    /** As {@link #awaitFailover}, for single partitions. */
    public CompletableFuture<Void> awaitFailoverOf(Collection<TopicPartition> partitions) {
        return await(now -> partitions.stream().map(now::partition).flatMap(Optional::stream), patienceMs);
    }

    private CompletableFuture<Void> await(
            Function<MetadataSnapshot, Stream<PartitionMetadata>> partitions, long leftMs) {
        if (leftMs <= 0 || !isMoving(metadata.current(), partitions)) {
            return CompletableFuture.completedFuture(null);
        }
        // Not on the controller's thread, which must not be held up by the responses to many clients.
        return metadata.await(now -> !isMoving(now, partitions), LOOK_MS)
                .thenComposeAsync(now -> await(partitions, leftMs - LOOK_MS));
    }

    private boolean isMoving(MetadataSnapshot now, Function<MetadataSnapshot, Stream<PartitionMetadata>> partitions) {
        // Thousands of partitions have only a few leaders.
        Set<Integer> sound = new HashSet<>();
        return partitions
                .apply(now)
                .filter(partition -> partition.hasLeader() && !sound.contains(partition.leader()))
                .anyMatch(partition -> {
                    int leader = partition.leader();
                    boolean isDoubtful = mayHaveJustDied.test(leader) || awaitsSuccessor(now, partition);
                    if (!isDoubtful && now.isAlive(leader)) {
                        sound.add(leader);
                    }
                    return isDoubtful;
                });
    }

    /**
     * The controller announces a death before the new leaders, which can follow much later in a large or slow cluster.
     */
    private static boolean awaitsSuccessor(MetadataSnapshot now, PartitionMetadata partition) {
        return now.broker(partition.leader()).isEmpty()
                && partition.isr().stream().anyMatch(id -> now.broker(id).isPresent());
    }
}
