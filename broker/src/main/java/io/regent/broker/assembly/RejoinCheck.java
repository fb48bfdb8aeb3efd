package io.regent.broker.assembly;

import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.UnannouncedTopics;
import io.regent.broker.replica.PartitionRegistry;
import io.regent.broker.replica.Rejoin;
import io.regent.zk.cluster.ClusterZnodes;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** What the {@link InSyncProbe} of a registered broker waits for. One thread at a time; it does not block. */
final class RejoinCheck implements Supplier<Optional<String>> {
    /** The controller usually arrives sooner, which saves reading all topics. */
    private static final long CHECKS_BEFORE_READ = 3_000 / InSyncProbe.CHECK_MS;

    private static final long CHECKS_BETWEEN_READS = 60_000 / InSyncProbe.CHECK_MS;

    private final int brokerId;
    private final MetadataCache metadata;
    private final UnannouncedTopics unannounced;
    private final PartitionRegistry partitions;
    private final ClusterZnodes znodes;
    private CompletableFuture<Boolean> mayHaveReplicas = CompletableFuture.completedFuture(true);
    private long checks;

    RejoinCheck(
            int brokerId,
            MetadataCache metadata,
            UnannouncedTopics unannounced,
            PartitionRegistry partitions,
            ClusterZnodes znodes) {
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.unannounced = unannounced;
        this.partitions = partitions;
        this.znodes = znodes;
    }

    @Override
    public Optional<String> get() {
        // The metadata arrives in parts, and the first has no topics.
        if (unannounced.isEmpty()) {
            return Rejoin.obstacle(brokerId, metadata.current(), partitions::progress);
        }
        if (metadata.current().isAlive(brokerId)) {
            return Optional.of("Waiting for the controller to announce the topics");
        }
        // A pod's name may resolve only once it is ready, so a broker with nothing to rejoin must not wait for that.
        if (++checks % CHECKS_BETWEEN_READS == CHECKS_BEFORE_READ && mayHaveReplicas.isDone()) {
            mayHaveReplicas = znodes.hasReplicasOn(brokerId).exceptionally(unreadable -> true);
        }
        return mayHaveReplicas.getNow(true)
                ? Optional.of("Waiting for the controller to reach this broker at its advertised address;"
                        + " in Kubernetes, its Service needs publishNotReadyAddresses: true")
                : Optional.empty();
    }
}
