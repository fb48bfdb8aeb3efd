package io.regent.admin.logdirs;

import io.regent.metadata.BrokerDisks.Volume;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * One log directory, as its broker reports it. Immutable.
 *
 * @param volume its file system, which Kafka reports from 3.3 on
 * @param replicas the size of each in bytes
 * @param copies the bytes that have been copied of each replica that is moving here
 */
public record LogDir(
        String path,
        boolean isOnline,
        Optional<Volume> volume,
        Map<TopicPartition, Long> replicas,
        Map<TopicPartition, Long> copies) {
    /** Two readings of a busy file system may differ by this share of its size. */
    private static final double READING_DRIFT = 0.0001;

    /** The size of its replicas and unfinished copies. */
    public long bytes() {
        return Stream.concat(replicas.values().stream(), copies.values().stream())
                .mapToLong(Long::longValue)
                .sum();
    }

    /** Brokers do not identify file systems, so equal size and free space are the only evidence. */
    boolean sharesDiskWith(LogDir other) {
        return volume.isPresent()
                && other.volume.isPresent()
                && volume.get().totalBytes() == other.volume.get().totalBytes()
                && Math.abs(volume.get().usableBytes() - other.volume.get().usableBytes())
                        <= READING_DRIFT * volume.get().totalBytes();
    }
}
