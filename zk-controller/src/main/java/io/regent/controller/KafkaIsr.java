package io.regent.controller;

import io.regent.metadata.Replicas;
import java.util.function.IntPredicate;

/**
 * Follows the ISR that Apache Kafka's controller would have for one partition. Regent's own ISR never loses a member that this one keeps,
 * except to let writes continue, and no comparison of logs ends before a member of this one is back. Pure.
 *
 * <p>Kafka removes a member when its session ends, and keeps the last one. Two things hide that order from Regent's controller:
 *
 * <ul>
 *   <li>A Regent broker may register again before its old session has ended. Sessions end in the order of the failures, so the member that
 *       was alive last stands first in the list. It stays when it restarts, and any other member leaves.
 *   <li>After a whole cluster has stopped, Regent's controller starts while the old sessions last, whereas Kafka's starts afterwards and
 *       finds the ISR unchanged. So members leave only in favour of a broker that is confirmed: this node has seen it alive, and
 *       its session has not ended together with others.
 * </ul>
 *
 * @param isOnline whether a replica's broker is live and serves it
 * @param continues whether a replica is online or suspected, and its broker has not restarted after a crash in this step
 * @param mayBeOnline whether a replica is online or its broker is suspected
 * @param hasRestarted whether a replica is doubtful
 * @param hasBounced see {@link Restarts#hasBounced}. Kafka's controller treats such a broker as gone first
 */
record KafkaIsr(
        IntPredicate isOnline,
        IntPredicate continues,
        IntPredicate mayBeOnline,
        IntPredicate hasRestarted,
        IntPredicate hasBounced,
        IntPredicate isConfirmed) {

    /** @param members not empty; the one that was alive last is the first, as in the result */
    Replicas next(Replicas members) {
        Replicas continuing = members.filter(continues);
        int survivor = survivor(members, continuing);
        return Replicas.of(survivor).union(isConfirmed.test(survivor) ? continuing : members);
    }

    private int survivor(Replicas members, Replicas continuing) {
        int last = members.get(0);
        Replicas alive = continuing.filter(isOnline);
        if (!alive.isEmpty()) {
            return alive.get(0);
        }
        // Under Kafka, a broker that has restarted has outlasted the sessions of those that failed before it.
        if (!hasBounced.test(last) && (mayBeOnline.test(last) || hasRestarted.test(last))) {
            return last;
        }
        Replicas successors = isConfirmed.test(last) ? continuing : members.filter(isOnline);
        return successors.isEmpty() ? last : successors.get(0);
    }
}
