package io.regent.broker.replica;

import java.util.Set;

/**
 * The members of one ISR whose disks are short of space. If the other members suffice, a short leader resigns, and a
 * short follower leaves the ISR once it stops copying. Otherwise producers wait, so that all members stay in sync and
 * transactions can still end.
 */
record ShortReplicas(Set<Integer> ids, int isrSize, int minIsr) {
    boolean othersSuffice() {
        return isrSize - ids.size() >= minIsr;
    }

    /** An ISR that is below its minimum anyway has nothing to lose, and accepts acks=1 as in Kafka. */
    boolean stopProducers() {
        return isrSize >= minIsr && !othersSuffice();
    }
}
