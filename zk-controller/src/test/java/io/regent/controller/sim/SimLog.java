package io.regent.controller.sim;

import io.regent.metadata.LogEnd;
import java.util.ArrayList;
import java.util.List;

/**
 * The records of one replica, by number. They survive a restart of the process; unflushed ones do not survive a failure of
 * the machine.
 */
final class SimLog {

    private final List<Integer> records = new ArrayList<>();

    /** The leader epoch of each record. */
    private final List<Integer> epochs = new ArrayList<>();

    private int flushed;
    private boolean cut;

    List<Integer> records() {
        return records;
    }

    void append(int record, int leaderEpoch) {
        records.add(record);
        epochs.add(leaderEpoch);
    }

    LogEnd end() {
        return new LogEnd(epochs.isEmpty() ? -1 : epochs.getLast(), records.size());
    }

    /** Copies the leader's log and truncates records that the leader does not have. */
    void follow(SimLog leader) {
        cut = false;
        truncateTo(sameAs(leader.records));
        epochs.addAll(leader.epochs.subList(records.size(), leader.records.size()));
        records.addAll(leader.records.subList(records.size(), leader.records.size()));
    }

    /** The length of the common prefix of this log and these records. */
    int sameAs(List<Integer> others) {
        int same = 0;
        while (same < Math.min(records.size(), others.size())
                && records.get(same).equals(others.get(same))) {
            same++;
        }
        return same;
    }

    private void truncateTo(int size) {
        records.subList(size, records.size()).clear();
        epochs.subList(size, epochs.size()).clear();
        flushed = Math.min(flushed, size);
    }

    void flush() {
        flushed = records.size();
    }

    /** The machine fails. */
    void loseUnflushed() {
        cut |= flushed < records.size();
        truncateTo(flushed);
    }

    /** Whether a machine failure lost records that were not fetched again since. */
    boolean isCut() {
        return cut;
    }
}
