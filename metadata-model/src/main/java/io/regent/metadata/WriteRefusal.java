package io.regent.metadata;

/**
 * Why the leader of a partition refuses a write. The append, the health report and the check before a broker's stop all
 * call {@link #of}, so they cannot disagree. Pure.
 */
public enum WriteRefusal {
    /** The leader accepts the write. */
    NONE,
    STALLED_DISK,
    FENCED,
    /** The topic's own settings, such as min.insync.replicas, may forbid what the broker's defaults allow. */
    UNREAD_CONFIG,
    UNDER_MIN_ISR,
    SHORT_OF_SPACE,
    /** If the leader's clock were far behind, the followers would delete the records at once. */
    UNCONFIRMED_TIME;

    /** The facts about a real or an expected leader. This is a view, so that an append allocates nothing for it. */
    public interface Leader {
        /** Whether the partition's disk has stalled, and the cluster has declared the broker dead for it. */
        boolean isStalled();

        /** Whether another broker may lead by now. */
        boolean isFenced();

        boolean lacksConfig();

        int isrSize();

        /** The value of min.insync.replicas, capped at the number of replicas. */
        int minIsr();

        boolean lacksSpace();

        /** Whether records would get a time of day that no other machine has confirmed. */
        boolean lacksConfirmedTime();
    }

    /** @param fromProducer false for the writes of coordinators, which may use the reserve of a disk */
    public static WriteRefusal of(Leader leader, boolean fromProducer, boolean acksAll) {
        if (leader.isStalled()) {
            return STALLED_DISK;
        }
        if (leader.isFenced()) {
            return FENCED;
        }
        if (leader.lacksConfig()) {
            return UNREAD_CONFIG;
        }
        if (acksAll && leader.isrSize() < leader.minIsr()) {
            return UNDER_MIN_ISR;
        }
        if (fromProducer && leader.lacksSpace()) {
            return SHORT_OF_SPACE;
        }
        if (fromProducer && acksAll && leader.lacksConfirmedTime()) {
            return UNCONFIRMED_TIME;
        }
        return NONE;
    }
}
