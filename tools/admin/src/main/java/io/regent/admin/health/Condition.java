package io.regent.admin.health;

import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;

/** The condition of a partition, worst first. */
public enum Condition {
    LEADERLESS,
    BELOW_MIN_ISR,
    UNDER_REPLICATED,
    /** It lacks only replicas that a reassignment is adding, and these are online. */
    COPYING,
    IN_SYNC;

    /** As in the JSON, where scripts rely on "under-replicated" for a partition that is copied. */
    public String text() {
        return (this == COPYING ? UNDER_REPLICATED : this)
                .name()
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    }

    /**
     * Judges a partition that has a live leader.
     *
     * @param inSync the live members of its ISR
     * @param minIsr as its leader applies it
     * @param isCopying whether a replica is online, and a reassignment is adding it
     */
    public static Condition ofLed(List<Integer> replicas, List<Integer> inSync, int minIsr, IntPredicate isCopying) {
        if (inSync.size() < minIsr) {
            return BELOW_MIN_ISR;
        }
        if (inSync.size() >= replicas.size()) {
            return IN_SYNC;
        }
        return replicas.stream().allMatch(id -> inSync.contains(id) || isCopying.test(id)) ? COPYING : UNDER_REPLICATED;
    }
}
