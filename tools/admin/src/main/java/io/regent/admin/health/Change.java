package io.regent.admin.health;

import io.regent.broker.metadata.PartitionMetadata;
import java.util.Optional;

/**
 * One partition's state changed. Immutable.
 *
 * @param atMs when this broker learned of it, in milliseconds since 1970
 * @param before empty for a new partition
 * @param after empty for a deleted one
 */
public record Change(
        long atMs,
        String topic,
        int partition,
        Optional<PartitionMetadata> before,
        Optional<PartitionMetadata> after,
        String reason) {}
