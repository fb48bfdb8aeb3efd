package io.regent.broker.coordination;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.replica.PartitionRegistry;
import io.regent.common.HealthFinding;
import io.regent.metadata.znode.ClusterIdZnode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.internals.Topic;

/**
 * Tells coordinators and health reports whether a restore of ZooKeeper is unfinished, by the hold on a topic. Such a
 * restore may have left out a topic, and may be repeated with it. Any thread may call it.
 */
public final class RestoreHold {
    private static final HealthFinding.Kind ON_HOLD = new HealthFinding.Kind(
            "restore-hold",
            "topics are on hold after a restore, so none of their records expire and the disks fill;"
                    + " end the hold with \"regent backup finish\"");

    private RestoreHold() {}

    /** Whether the log of an internal topic is on hold. Other topics need not have this lag. */
    static boolean isOn(PartitionLog log) {
        return log.config().compactionLagMs == ClusterIdZnode.Restore.HOLD;
    }

    /** Returns a warning if any log of this broker is on hold. */
    public static List<HealthFinding> warnings(PartitionRegistry partitions) {
        return partitions.online().stream()
                        .flatMap(partition -> partition.log().stream())
                        .anyMatch(log ->
                                isOn(log) || log.config().originals().containsValue(ClusterIdZnode.Restore.HOLD_TEXT))
                ? List.of(ON_HOLD.of())
                : List.of();
    }

    /** Makes the lookup of a topic's partitions fail during a hold, so that no transaction marker is dropped. */
    static Function<String, CompletableFuture<Integer>> guard(
            PartitionRegistry partitions, Function<String, CompletableFuture<Integer>> lookup) {
        return topic -> holdsTransactions(partitions)
                ? CompletableFuture.failedFuture(new IllegalStateException("A restore of ZooKeeper is not finished"))
                : lookup.apply(topic);
    }

    private static boolean holdsTransactions(PartitionRegistry partitions) {
        return partitions.leading().stream()
                .filter(partition -> partition.topicPartition().topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME))
                .flatMap(partition -> partition.log().stream())
                .anyMatch(RestoreHold::isOn);
    }
}
