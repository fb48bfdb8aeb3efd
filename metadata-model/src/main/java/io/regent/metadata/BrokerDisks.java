package io.regent.metadata;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * What a broker reports about its log directories that are online. Immutable.
 *
 * @param logBytes the size of each log that was asked for and exists
 * @param volumes one for each log directory; empty if the broker is too old to report them (before Kafka 3.3)
 */
public record BrokerDisks(Map<PartitionId, Long> logBytes, List<Volume> volumes) {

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
    }

    /** The room of the fullest volume, since a broker chooses the directory of a new log without regard to space. */
    public OptionalLong roomBytes() {
        return volumes.stream().mapToLong(Volume::roomBytes).min();
    }
}
