package io.regent.controller.decision;

import java.util.List;

/**
 * A part of a decision: writes to ZooKeeper, and what is sent to brokers once they are durable.
 *
 * @param writes go in one multi; may be empty
 * @param announcements to be sent when these writes, and those of the decision's commits before this one, are durable
 * @param followersOnly whether it only writes states of partitions that keep their leader; it may wait until the new leaders are announced
 * @param endsPortion whether brokers get time to carry it out before the next one is written
 * @param afterAllBefore whether it may be written only when all earlier commits are durable: it checks no version that would make
 *     it fail along with them
 */
public record Commit(
        List<Write> writes,
        Announcements announcements,
        boolean followersOnly,
        boolean endsPortion,
        boolean afterAllBefore) {

    public Commit(List<Write> writes, Announcements announcements, boolean followersOnly) {
        this(writes, announcements, followersOnly, false, false);
    }

    public Commit {
        writes = List.copyOf(writes);
    }
}
