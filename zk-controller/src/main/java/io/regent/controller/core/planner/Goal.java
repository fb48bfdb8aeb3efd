package io.regent.controller.core.planner;

import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * What a plan should achieve, besides replacing the replicas on drained and dead brokers and in failed directories.
 *
 * @param topics the topics that may be moved
 * @param replicationFactor for all of these topics; empty to keep that of each partition
 * @param onlyNeeded whether the plan copies only what it must replace or add. Otherwise it also repairs racks and evens
 *     out the load
 * @param countsOtherTopics whether the other topics count towards the load of a broker. If so, the movable ones make up
 *     for their skew
 * @param successors for a broker that is emptied, the one that gets its replicas
 */
public record Goal(
        Predicate<String> topics,
        OptionalInt replicationFactor,
        Measure measure,
        boolean onlyNeeded,
        boolean countsOtherTopics,
        Map<Integer, Integer> successors) {

    public static final Goal HEAL = new Goal(topic -> true, OptionalInt.empty(), Measure.COUNT, true);

    /** What should be even among brokers. */
    public enum Measure {
        COUNT,
        SIZE
    }

    /** A goal for which all topics count, and the planner chooses all destinations. */
    public Goal(Predicate<String> topics, OptionalInt replicationFactor, Measure measure, boolean onlyNeeded) {
        this(topics, replicationFactor, measure, onlyNeeded, true, Map.of());
    }
}
