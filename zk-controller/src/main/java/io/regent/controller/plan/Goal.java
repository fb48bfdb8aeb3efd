package io.regent.controller.plan;

import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * What a plan should achieve, besides respecting racks and emptying drained and dead brokers.
 *
 * @param topics the topics that may be moved; the others still count towards the load of their brokers
 * @param replicationFactor for all of these topics; empty to keep that of each partition
 * @param onlyEmptying whether only replicas on drained and dead brokers may move, as for healing
 */
public record Goal(Predicate<String> topics, OptionalInt replicationFactor, Measure measure, boolean onlyEmptying) {

    public static final Goal BALANCE = new Goal(topic -> true, OptionalInt.empty(), Measure.COUNT, false);

    public static final Goal HEAL = new Goal(topic -> true, OptionalInt.empty(), Measure.COUNT, true);

    /** What should be even among brokers. */
    public enum Measure {
        COUNT,
        SIZE
    }
}
