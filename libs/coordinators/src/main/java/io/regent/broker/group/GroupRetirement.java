package io.regent.broker.group;

import io.regent.broker.group.port.OffsetsTopic;
import io.regent.metadata.Feature;
import io.regent.metadata.RetirementReport;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the groups of features that are being disabled by empty classic groups, which keep their offsets. An
 * instance serves one attempt to disable the features, and must be created after these groups have stopped admitting
 * members. Thread-safe; no call blocks.
 */
public final class GroupRetirement {
    private static final Logger LOG = LoggerFactory.getLogger(GroupRetirement.class);

    private static final String EMPTY = "Empty";

    private final int featuresVersion;
    private final List<String> types;
    private final Supplier<Map<GroupPartition, Integer>> led;
    private final OffsetsTopic logs;
    private final Time time;

    /**
     * The end offset of each log when no group was left to convert. It covers conversions that an earlier leader did
     * not replicate.
     */
    private final Map<GroupPartition, Long> retiredAt = new ConcurrentHashMap<>();

    /** @param led returns the partitions that this broker leads, each with its leader epoch */
    GroupRetirement(
            int featuresVersion,
            Collection<Feature> features,
            Supplier<Map<GroupPartition, Integer>> led,
            OffsetsTopic logs,
            Time time) {
        this.featuresVersion = featuresVersion;
        this.types = features.stream().map(Feature::groupType).toList();
        this.led = led;
        this.logs = logs;
        this.time = time;
    }

    public int featuresVersion() {
        return featuresVersion;
    }

    /**
     * Converts some of the groups, and reports the state. A partition that is loading or cannot be written is left for
     * a later step.
     */
    public CompletableFuture<RetirementReport> step() {
        Map<GroupPartition, Integer> epochs = led.get();
        retiredAt.keySet().retainAll(epochs.keySet());
        Queue<String> withMembers = new ConcurrentLinkedQueue<>();
        return GroupConversion.all(epochs.keySet().stream()
                        .filter(partition -> !retiredAt.containsKey(partition))
                        .map(partition -> retire(partition, withMembers).exceptionally(failure -> {
                            LOG.debug("Cannot convert the groups of {} yet", partition.id(), failure);
                            return null;
                        })))
                .thenApply(done -> {
                    SortedMap<Integer, Integer> retired = new TreeMap<>();
                    epochs.forEach((partition, epoch) -> {
                        if (isReplicated(partition)) {
                            retired.put(partition.id().partition(), epoch);
                        }
                    });
                    return new RetirementReport(featuresVersion, retired, List.copyOf(withMembers));
                });
    }

    private CompletableFuture<Void> retire(GroupPartition partition, Queue<String> withMembers) {
        GroupConversion conversion = new GroupConversion(partition, time);
        return conversion.list(types).thenCompose(groups -> {
            if (groups.isEmpty()) {
                logs.leaderLog(partition.id()).ifPresent(log -> retiredAt.put(partition, log.logEndOffset()));
            }
            groups.stream()
                    .filter(group -> !EMPTY.equals(group.groupState()))
                    .forEach(group -> withMembers.add(group.groupId()));
            return conversion.convert(withMembers.isEmpty() ? groups : List.of(), EMPTY::equals);
        });
    }

    private boolean isReplicated(GroupPartition partition) {
        Long end = retiredAt.get(partition);
        return end != null
                && logs.leaderLog(partition.id())
                        .filter(log -> log.highWatermark() >= end)
                        .isPresent()
                && !partition.hasResigned();
    }
}
