package io.regent.metadata;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * What a broker reports about its log directories that are online. Immutable.
 *
 * @param logBytes the size of each log that was asked for and exists
 * @param volumes one for each log directory; empty if the broker is too old to report them (before Kafka 3.3)
 * @param damaged all partitions whose logs have known damage, whether they were asked for or not
 */
public record BrokerDisks(Map<PartitionId, Long> logBytes, List<Volume> volumes, Set<PartitionId> damaged) {

    /** Moves leave this share of each volume free, for what producers write meanwhile. */
    public static final int RESERVE_PERCENT = 5;

    public record Volume(long totalBytes, long usableBytes) {

        /** What moves may add. */
        public long roomBytes() {
            return Math.max(0, usableBytes - totalBytes / 100 * RESERVE_PERCENT);
        }
    }

    public BrokerDisks {
        // The hashes of numbered topics lie close together, which makes the linear probing of Map.copyOf slow.
        logBytes = Collections.unmodifiableMap(new HashMap<>(logBytes));
        volumes = List.copyOf(volumes);
        damaged = Set.copyOf(damaged);
    }

    public BrokerDisks(Map<PartitionId, Long> logBytes, List<Volume> volumes) {
        this(logBytes, volumes, Set.of());
    }

    /** The room of the fullest volume, since a broker chooses the directory of a new log without regard to space. */
    public OptionalLong roomBytes() {
        return volumes.stream().mapToLong(Volume::roomBytes).min();
    }
}
