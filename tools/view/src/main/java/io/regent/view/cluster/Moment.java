package io.regent.view.cluster;

import java.util.List;
import java.util.OptionalInt;

/**
 * What the controller had announced at one moment, in short: a step of the timeline. Immutable.
 *
 * @param atMs when this broker learned of it, in milliseconds since 1970
 * @param controller which node announced it
 * @param live the ids of the live brokers
 * @param leaderless how many partitions had no live leader
 */
record Moment(long atMs, OptionalInt controller, List<Integer> live, int leaderless, int underReplicated) {
    /** Whether nothing but the time differs. */
    boolean isSame(Moment other) {
        return equals(new Moment(atMs, other.controller, other.live, other.leaderless, other.underReplicated));
    }
}
