package io.regent.admin.reading;

import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.apache.kafka.common.Uuid;

/**
 * The traffic of a topic's partitions, and its sums, which are NaN unless every part is known. Immutable.
 *
 * @param atMs the time of the reading, by a monotonic clock
 * @param partitions by number; those whose leader has reported them at some time
 */
public record TopicRates(
        Uuid id, long atMs, Map<Integer, Traffic> partitions, double recordsPerSecond, double bytesPerSecond) {
    public static final TopicRates NONE = new TopicRates(Uuid.ZERO_UUID, 0, Map.of(), Double.NaN, Double.NaN);

    /**
     * A partition that is not reported, as while its leader changes, keeps its rate for this long, and for one reading
     * at least.
     */
    public static final long BRIDGED_MS = 10_000;

    public TopicRates next(TopicMetadata topic, IntPredicate isAlive, Map<Integer, Logs.OfPartition> logs, long nowMs) {
        // A topic that was created again has other offsets.
        Map<Integer, Traffic> next = new HashMap<>(id.equals(topic.id()) ? partitions : Map.of());
        double records = 0;
        double bytes = 0;
        for (PartitionMetadata state : topic.partitions().toList()) {
            observation(state, logs.get(state.partition()), nowMs)
                    .ifPresent(now -> next.compute(
                            state.partition(),
                            (number, before) -> before == null ? Traffic.first(now) : before.next(now)));
            Traffic traffic = next.get(state.partition());
            if (traffic != null && traffic.last().atMs() >= Math.min(atMs, nowMs - BRIDGED_MS)) {
                records += traffic.recordsPerSecond();
                bytes += traffic.bytesPerSecond();
            } else if (isAlive.test(state.leader())) {
                // Without a live leader, nothing is written; with a silent one, anything may be.
                records = Double.NaN;
                bytes = Double.NaN;
            }
        }
        return new TopicRates(topic.id(), nowMs, next, records, bytes);
    }

    private static Optional<Traffic.Observation> observation(
            PartitionMetadata state, Logs.OfPartition log, long nowMs) {
        if (log.records().isEmpty()) {
            return Optional.empty();
        }
        double bytes = log.bytes().isPresent() ? (double) log.bytes().getAsLong() : Double.NaN;
        return Optional.of(new Traffic.Observation(
                nowMs, state.leader(), log.start().getAsLong(), log.end().getAsLong(), bytes));
    }
}
