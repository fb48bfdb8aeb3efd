package io.regent.controller.loop;

import com.google.common.collect.Maps;
import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.decision.Reason;
import io.regent.controller.core.event.PlanReadings;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Operations;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PlanStatus;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Turns what happens during a plan over time into {@link PlanReadings}. Used by the loop only, for one plan in one
 * term.
 */
final class PlanMonitor {

    /** How long no move begins after an ISR has shrunk: half of the default of {@code replica.lag.time.max.ms}. */
    static final long HOLD_MS = 15_000;

    /**
     * The window over which the rate is measured. Brokers enforce a rate over 11 s and copy in bursts, so a shorter
     * window would make the measured rate jump.
     */
    static final long RATE_WINDOW_MS = 11_000;

    /**
     * How long a move may make no progress before it counts as stalled. Several moves share one throttle, so each may
     * wait for more than one window.
     */
    static final long STALL_MS = 2 * RATE_WINDOW_MS;

    private record Sample(long atMs, long bytes) {}

    private record Shrink(long atMs, PartitionId partition) {}

    private final Map<Integer, BrokerDisks> disks = new HashMap<>();
    private final Deque<Sample> bytesDone = new ArrayDeque<>();

    /** The smallest gap to its leader that each running move has had, and since when. */
    private Map<PartitionId, Sample> smallestGaps = new HashMap<>();

    /** The last removal of each broker from an ISR. */
    private final SortedMap<Integer, Shrink> shrinks = new TreeMap<>();

    /** The partitions that keep their leaders at the end of the plan. */
    private final Set<PartitionId> unfit = new HashSet<>();

    void markUnfit(PartitionId partition) {
        unfit.add(partition);
    }

    void reported(int brokerId, BrokerDisks reported) {
        disks.put(brokerId, reported);
    }

    void decided(Decision decision, long nowMs) {
        removedByLeaders(decision).forEach((id, partition) -> shrinks.put(id, new Shrink(nowMs, partition)));
        Operations operations = decision.image().operations();
        PlanStatus status =
                operations.progress().of(operations.head().orElseThrow()).status();
        boolean hasChanged = !operations
                .progress()
                .equals(decision.delta().before().operations().progress());
        if (hasChanged) {
            bytesDone.add(new Sample(nowMs, status.transfer().bytesDone()));
            trackGaps(status, nowMs);
        }
    }

    /**
     * Only a leader's own change shows that a follower lags. The controller shrinks ISRs when brokers die or moves end.
     */
    private static Map<Integer, PartitionId> removedByLeaders(Decision decision) {
        ClusterImage before = decision.delta().before();
        ClusterImage after = decision.image();
        Map<Integer, PartitionId> removed = new HashMap<>();
        for (Decision.Change change : decision.changes()) {
            if (change.reason() == Reason.ISR_CHANGED) {
                PartitionId partition = change.partition();
                before.state(partition).isr().without(after.state(partition).isr()).stream()
                        .filter(after.assignment(partition).replicas()::contains)
                        .forEach(id -> removed.put(id, partition));
            }
        }
        // A leader before Kafka 2.7 writes its state itself, and that state is already in the image before the step. So
        // only the replicas missing from the ISR show a shrink.
        decision.followUps()
                .statesToAnnounce()
                .forEach(
                        partition -> after
                                .assignment(partition)
                                .origin()
                                .without(after.state(partition).isr())
                                .stream()
                                .filter(id -> after.isReplicaOnline(id, partition))
                                .forEach(id -> removed.put(id, partition)));
        return removed;
    }

    private void trackGaps(PlanStatus status, long nowMs) {
        Map<PartitionId, Sample> next = new HashMap<>();
        for (PlanStatus.Running move : status.running()) {
            Sample current = new Sample(nowMs, move.bytesTotal() - move.bytesDone());
            Sample smallest = smallestGaps.getOrDefault(move.partition(), current);
            // A gap of 0 at first means that no size was known.
            boolean gained = current.bytes() < smallest.bytes() || (smallest.bytes() == 0 && current.bytes() > 0);
            next.put(move.partition(), gained ? current : smallest);
        }
        smallestGaps = next;
    }

    PlanReadings readings(long nowMs, Set<Integer> unheard) {
        Set<PartitionId> stalled = smallestGaps.entrySet().stream()
                .filter(gap -> nowMs - gap.getValue().atMs() >= STALL_MS)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        shrinks.values().removeIf(shrink -> nowMs - shrink.atMs() >= HOLD_MS);
        return new PlanReadings(
                disks,
                unheard,
                Maps.transformValues(shrinks, Shrink::partition),
                stalled,
                unfit,
                bytesPerSecond(nowMs));
    }

    private long bytesPerSecond(long nowMs) {
        while (!bytesDone.isEmpty() && nowMs - bytesDone.peek().atMs() > RATE_WINDOW_MS) {
            bytesDone.remove();
        }
        // Sizes arrive once in a query interval, so a shorter span would show a jump as a rate.
        if (bytesDone.isEmpty() || nowMs - bytesDone.peek().atMs() < 2 * PlanPacer.QUERY_MS) {
            return 0;
        }
        return Math.max(0, bytesDone.peekLast().bytes() - bytesDone.peek().bytes())
                * 1_000
                / (nowMs - bytesDone.peek().atMs());
    }
}
