package io.regent.controller.core.leadership;

import io.regent.metadata.Replicas;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * The outcomes of {@link ElectionRules} in one step. A broker with many partitions has far fewer different lists of
 * replicas, so most partitions reuse the outcome of an earlier one. Used by one thread, for one image.
 */
final class RuleOutcomes {
    /** Bounds the memory of a step in which hardly any partitions are alike. */
    private static final int MAX_KEPT = 50_000;

    /** Everything that the rules read of a partition, as long as no replica is in a failed log directory. */
    record Input(Replicas replicas, int leader, Replicas isr, Replicas crashed, OptionalInt topicMinIsr) {
        // Written out for the reason given in PartitionState.
        @Override
        public boolean equals(Object other) {
            return other instanceof Input that
                    && replicas.equals(that.replicas)
                    && leader == that.leader
                    && isr.equals(that.isr)
                    && crashed.equals(that.crashed)
                    && topicMinIsr.equals(that.topicMinIsr);
        }

        @Override
        public int hashCode() {
            return 31 * (31 * replicas.hashCode() + leader) + isr.hashCode();
        }
    }

    record Outcome(int leader, Replicas isr) {}

    private final Map<Input, Outcome> kept = new HashMap<>();

    Outcome of(Input input, Supplier<Outcome> rules) {
        Outcome outcome = kept.get(input);
        if (outcome == null) {
            outcome = rules.get();
            if (kept.size() < MAX_KEPT) {
                kept.put(input, outcome);
            }
        }
        return outcome;
    }
}
