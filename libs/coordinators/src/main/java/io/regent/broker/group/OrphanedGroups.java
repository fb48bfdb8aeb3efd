package io.regent.broker.group;

import io.regent.metadata.Feature;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts the groups whose feature is off, as when a Kafka controller has removed it. Their members are refused
 * anyway, and compaction would keep their records forever. Thread-safe; no call blocks.
 */
public final class OrphanedGroups {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanedGroups.class);

    private final Supplier<Collection<GroupPartition>> led;
    private final Time time;
    private final AtomicBoolean mayExist = new AtomicBoolean();
    private volatile Runnable listener = () -> {};

    OrphanedGroups(Supplier<Collection<GroupPartition>> led, Time time) {
        this.led = led;
        this.time = time;
    }

    /** Sets the listener that runs whenever a {@link #step} becomes necessary. */
    public void onSuspicion(Runnable wake) {
        listener = wake;
    }

    /** Called when the features have changed. */
    public void suspect() {
        mayExist.set(true);
        listener.run();
    }

    void loaded(GroupPartition partition) {
        if (partition.hasTopics()) {
            suspect();
        }
    }

    public boolean mayExist() {
        return mayExist.get();
    }

    /**
     * Converts some of the groups. It must be repeated while they {@link #mayExist}.
     *
     * @param refresh brings {@code isOff} up to date. It runs after groups were found, since another coordinator may
     *     have created them under a feature that this broker has not heard of yet
     */
    public CompletableFuture<Void> step(Predicate<Feature> isOff, Supplier<CompletableFuture<Void>> refresh) {
        mayExist.set(false);
        return GroupConversion.all(led.get().stream()
                .filter(GroupPartition::hasTopics)
                .flatMap(partition -> Stream.of(Feature.values())
                        .filter(isOff)
                        .map(feature -> convert(partition, feature, isOff, refresh))));
    }

    private CompletableFuture<Void> convert(
            GroupPartition partition,
            Feature feature,
            Predicate<Feature> isOff,
            Supplier<CompletableFuture<Void>> refresh) {
        GroupConversion conversion = new GroupConversion(partition, time);
        return conversion
                .list(List.of(feature.groupType()))
                // The partition is loading or has moved. The next load raises the suspicion again.
                .exceptionally(inactive -> List.of())
                .thenCompose(groups -> {
                    if (groups.isEmpty()) {
                        return CompletableFuture.completedFuture(null);
                    }
                    mayExist.set(true);
                    return refresh.get()
                            .thenCompose(current -> conversion.convert(groups, state -> isOff.test(feature)))
                            .thenRun(() -> {
                                if (isOff.test(feature)) {
                                    LOG.warn(
                                            "Converted {} groups of {} to empty classic groups, because the feature {} has been removed. Their offsets are kept",
                                            feature.groupType(),
                                            partition.id(),
                                            feature);
                                }
                            });
                });
    }
}
