package io.regent.admin.health;

import com.google.common.collect.ImmutableMap;
import io.regent.admin.common.Units;
import io.regent.admin.reading.LogDir;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.common.HealthFinding;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The failed log directories of a live broker. Immutable.
 *
 * @param paths empty if the broker's directories could not be read
 * @param offlineReplicas how many replicas of the broker are offline and still assigned to it
 */
public record DiskFailure(int broker, List<String> paths, long offlineReplicas) {
    private static final HealthFinding.Kind FAILED =
            new HealthFinding.Kind("log-directory-failed", "broker {} has {}{}");

    /**
     * @param directories empty if unknown. Only then do offline replicas decide, since a broker that is shutting down
     *     has them too
     */
    public static Optional<DiskFailure> of(int broker, List<LogDir> directories, List<PartitionMetadata> partitions) {
        List<String> failed =
                directories.stream().filter(LogDir::hasFailed).map(LogDir::path).toList();
        long offline = partitions.stream()
                .filter(partition -> partition.offlineReplicas().contains(broker))
                .count();
        boolean hasFailed = directories.isEmpty() ? offline > 0 : !failed.isEmpty();
        return hasFailed ? Optional.of(new DiskFailure(broker, failed, offline)) : Optional.empty();
    }

    /** As with a dead broker, the cluster is healthy again once the replicas have been replaced. */
    boolean isProblem() {
        return offlineReplicas > 0;
    }

    HealthFinding finding() {
        String loss = switch (paths.size()) {
            case 0 -> "probably lost a log directory";
            case 1 -> "lost its log directory " + paths.getFirst();
            default -> "lost its log directories " + String.join(", ", paths);
        };
        return FAILED.of(broker, loss, isProblem() ? ", with " + Units.count(offlineReplicas, "replica") : "");
    }

    Map<String, Object> document() {
        return ImmutableMap.of("broker", broker, "paths", paths, "offlineReplicas", offlineReplicas);
    }
}
