package io.regent.controller.sim;

import io.regent.metadata.LogEnd;
import io.regent.metadata.LogQuestion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * The records of one replica, by number. They survive a restart of the process; unflushed ones do not survive a failure
 * of the machine.
 */
public final class SimLog {

    /** Stands for a record below the log start, and matches any record. */
    private static final int DELETED = -1;

    /** By offset. Those below the log start stay in the list, but are neither reported nor compared. */
    private final List<Integer> records = new ArrayList<>();

    /** The leader epoch of each record. */
    private final List<Integer> epochs = new ArrayList<>();

    private int flushed;
    private int start;

    public List<Integer> records() {
        return records;
    }

    /** The records by offset, with a placeholder for each deleted one. */
    public List<Integer> retained() {
        List<Integer> retained = new ArrayList<>(records);
        Collections.fill(retained.subList(0, start), DELETED);
        return retained;
    }

    /** Moves the log start to the log end. */
    void deleteAll() {
        start = records.size();
    }

    public SimLog copy() {
        SimLog copy = new SimLog();
        copy.follow(this);
        return copy;
    }

    /** Whether this log contains the other one, and more. */
    public boolean hasMoreThan(SimLog other) {
        return records.size() > other.records.size() && sameAs(other.retained()) == other.records.size();
    }

    /** Whether the longer of the two logs contains the shorter one, with the same leader epochs. */
    public boolean agreesWith(SimLog other) {
        int common = Math.min(records.size(), other.records.size());
        return common == 0 || hasSameEntry(other, common - 1);
    }

    /** The offset of the first of these records that this log lacks, and that was not deleted. */
    public OptionalInt firstMissing(List<Integer> others) {
        return IntStream.range(sameAs(others), others.size())
                .filter(offset -> others.get(offset) != DELETED)
                .findFirst();
    }

    void append(int record, int leaderEpoch) {
        records.add(record);
        epochs.add(leaderEpoch);
    }

    boolean contains(int record) {
        return records.lastIndexOf(record) >= 0;
    }

    /** Where the log ends if the records from this offset on are left out. */
    LogEnd end(long limit) {
        int offset = (int) Math.min(records.size(), limit);
        OptionalLong checksum = offset <= start || limit == LogQuestion.NO_LIMIT
                ? OptionalLong.empty()
                : OptionalLong.of(records.get(offset - 1));
        return new LogEnd(offset <= start ? LogEnd.NO_EPOCH : epochs.get(offset - 1), offset, checksum)
                .startingAt(start);
    }

    /**
     * Copies the leader's log. A record that the leader has in another epoch is truncated too: it was retried there.
     */
    void follow(SimLog leader) {
        int same = Math.min(records.size(), leader.records.size());
        while (same > 0 && !hasSameEntry(leader, same - 1)) {
            same--;
        }
        truncateTo(same);
        epochs.addAll(leader.epochs.subList(records.size(), leader.records.size()));
        records.addAll(leader.records.subList(records.size(), leader.records.size()));
        start = Math.max(start, leader.start);
    }

    private boolean hasSameEntry(SimLog other, int offset) {
        return records.get(offset).equals(other.records.get(offset))
                && epochs.get(offset).equals(other.epochs.get(offset));
    }

    /** The length of the common prefix of this log and these records. */
    public int sameAs(List<Integer> others) {
        int same = 0;
        while (same < Math.min(records.size(), others.size())
                && (same < start
                        || others.get(same) == DELETED
                        || records.get(same).equals(others.get(same)))) {
            same++;
        }
        return same;
    }

    private void truncateTo(int size) {
        records.subList(size, records.size()).clear();
        epochs.subList(size, epochs.size()).clear();
        flushed = Math.min(flushed, size);
        start = Math.min(start, size);
    }

    void flush() {
        flushed = records.size();
    }

    /** The machine fails. */
    void loseUnflushed() {
        truncateTo(Math.max(start, flushed));
    }
}
