package io.regent.controller.sim;

import io.regent.controller.sim.runtime.SimClock;
import io.regent.metadata.PartitionId;
import java.util.HashMap;
import java.util.Map;

/**
 * The producers of all partitions. Each partition has an idempotent one with acks=all, which repeats its record at
 * every leader until it is acknowledged, and one with acks=1, whose records have odd numbers.
 */
public final class SimProducers {

    private final SimClock clock;
    private final SimCounters counters;
    private final Map<PartitionId, Integer> unacknowledged = new HashMap<>();

    private final Map<PartitionId, Long> acknowledgedMs = new HashMap<>();
    private int records;
    private long idleUntilMs;

    SimProducers(SimClock clock, SimCounters counters) {
        this.counters = counters;
        this.clock = clock;
    }

    /**
     * The producers have no new records for this time, and only retry. So logs keep the ends that a failure has left.
     */
    void idleFor(long ms) {
        idleUntilMs = clock.nowMs() + ms;
    }

    /** Writes with acks=all to a leader that accepts writes. It appends a repeated record only if its log lacks it. */
    void writeTo(PartitionId partition, SimBroker.Replica led) {
        Integer repeated = unacknowledged.get(partition);
        if (repeated != null && !led.log.contains(repeated)) {
            counters.reach(Situation.RECORD_RETRIED);
            led.log.append(repeated, led.leaderEpoch);
        } else if (repeated == null && clock.nowMs() >= idleUntilMs) {
            int record = 2 * records++;
            unacknowledged.put(partition, record);
            led.log.append(record, led.leaderEpoch);
        }
    }

    /** Writes with acks=1 to a leader that accepts such writes. Returns whether the producer had a record. */
    boolean writeWithAcksOne(SimBroker.Replica led) {
        if (clock.nowMs() < idleUntilMs) {
            return false;
        }
        led.log.append(2 * records++ + 1, led.leaderEpoch);
        return true;
    }

    /** The leader acknowledges all records of its log with acks=all, a repeated one as a duplicate. */
    void acknowledged(PartitionId partition, SimBroker.Replica led) {
        Integer awaited = unacknowledged.get(partition);
        if (awaited != null && led.log.contains(awaited)) {
            unacknowledged.remove(partition);
            acknowledgedMs.put(partition, clock.nowMs());
        }
    }

    /** When a write with acks=all last succeeded. */
    long acknowledgedMs(PartitionId partition) {
        return acknowledgedMs.getOrDefault(partition, 0L);
    }
}
