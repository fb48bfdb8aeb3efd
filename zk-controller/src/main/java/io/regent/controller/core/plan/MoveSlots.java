package io.regent.controller.core.plan;

import io.regent.controller.core.event.PlanReadings;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionState;
import io.regent.metadata.PlanHead;
import io.regent.metadata.Replicas;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Counts the copies of a plan that are in progress, and decides whether one more may begin. Used by one thread, for one
 * step.
 */
final class MoveSlots {

    static final String WAITS_FOR_TURN = "it waits for its turn";

    /**
     * The most moves that are prepared or running in the whole cluster. It bounds the progress znode and the record of
     * throttles.
     */
    static final int MAX_ACTIVE = 1_000;

    /**
     * The most topics that get new throttles in one step. Each change leaves a notification in ZooKeeper for 15
     * minutes, and the list of them must fit into one response.
     */
    static final int MAX_THROTTLED_TOPICS = 4;

    /**
     * The size above which a move is large. A smaller partition is copied by one fetch, with the default of
     * {@code replica.fetch.max.bytes}.
     */
    private static final long LARGE_BYTES = 1 << 20;

    /**
     * The number of large copies that use a broker's full rate: one copy continues while the other is replaced by the
     * next.
     */
    private static final int LARGE_COPIES_FOR_RATE = 2;

    private final ClusterImage now;
    private final PlanHead head;
    private final PlanReadings readings;
    private final Map<Integer, Integer> sending = new HashMap<>();
    private final Map<Integer, Integer> receiving = new HashMap<>();
    private final Map<Integer, Integer> sendingLarge = new HashMap<>();
    private final Map<Integer, Integer> receivingLarge = new HashMap<>();
    private final Map<Integer, Long> reservedBytes = new HashMap<>();
    private final Set<String> throttledTopics = new HashSet<>();
    private int active;

    MoveSlots(ClusterImage now, PlanHead head, PlanReadings readings) {
        this.now = now;
        this.head = head;
        this.readings = readings;
    }

    /**
     * Whether the leader and the new replicas have a free slot. A leader that is idle may exceed the limit with one
     * move.
     */
    boolean hasTurn(Move move) {
        int copies = 0;
        for (int i = 0; i < move.to().size(); i++) {
            int id = move.to().get(i);
            if (!move.from().contains(id)) {
                copies++;
                if (receiving.getOrDefault(id, 0) >= head.movesPerBroker()) {
                    return false;
                }
            }
        }
        int sent = sending.getOrDefault(now.state(move.partition()).leader(), 0);
        return active < MAX_ACTIVE && (sent == 0 || sent + copies <= head.movesPerBroker());
    }

    static boolean isLarge(Move move) {
        return move.bytes() > LARGE_BYTES;
    }

    /** Whether the move is large, and its leader and new replicas have too few large copies to use their rate. */
    boolean usesIdleRate(Move move) {
        return isLarge(move)
                && sendingLarge.getOrDefault(now.state(move.partition()).leader(), 0) < LARGE_COPIES_FOR_RATE
                && move.added().stream().allMatch(id -> receivingLarge.getOrDefault(id, 0) < LARGE_COPIES_FOR_RATE);
    }

    boolean mayThrottle(Move move) {
        return head.bytesPerSecond().isEmpty()
                || throttledTopics.size() < MAX_THROTTLED_TOPICS
                || throttledTopics.contains(move.partition().topic());
    }

    /** Why a move that is ready must wait. */
    Optional<String> obstacle(Move move) {
        return hasTurn(move) ? overload(move).or(() -> fullDisk(move)) : Optional.of(WAITS_FOR_TURN);
    }

    /**
     * Why the move is held back while ISRs shrink. A move that replaces a lagging replica is not held back, since it
     * makes the cluster safer. Lag on a broker that is being emptied is ignored, since it says nothing about the other
     * brokers.
     */
    private Optional<String> overload(Move move) {
        Replicas isr = now.state(move.partition()).isr();
        if (readings.lagging().isEmpty()
                || head.accepted().contains(PlanHead.Risk.OVERLOAD)
                || move.removed().stream()
                        .anyMatch(id -> !isr.contains(id) || readings.lagging().containsKey(id))) {
            return Optional.empty();
        }
        return readings.lagging().entrySet().stream()
                .filter(lagging -> !head.emptied().contains(lagging.getKey()))
                .findFirst()
                .map(lagging -> "it is held back while ISRs shrink: broker " + lagging.getKey() + " fell behind in "
                        + lagging.getValue() + " (resume --accept overload overrides this)");
    }

    private Optional<String> fullDisk(Move move) {
        if (head.accepted().contains(PlanHead.Risk.FULL_DISKS)) {
            return Optional.empty();
        }
        return move.added().without(now.assignment(move.partition()).replicas()).stream()
                .filter(id -> readings.bytesOf(move)
                        > Math.max(0, readings.roomBytes(id) - reservedBytes.getOrDefault(id, 0L)))
                .mapToObj(id -> "it would leave less than " + BrokerDisks.RESERVE_PERCENT + " % of a disk of broker "
                        + id + " free (resume --accept full-disks overrides this)")
                .findFirst();
    }

    void prepare(Move move) {
        throttledTopics.add(move.partition().topic());
        take(move);
    }

    /**
     * Takes the slots for the move's copies. A replica that is in sync, offline or without a leader copies nothing, so
     * a move that is stuck does not block others.
     */
    void take(Move move) {
        active++;
        if (SoundCopies.isStoppedByDamage(move, now, readings)) {
            return;
        }
        PartitionState state = now.state(move.partition());
        move.added().without(state.isr()).stream()
                .filter(id -> state.hasLeader() && now.isReplicaOnline(id, move.partition()))
                .forEach(id -> {
                    sending.merge(state.leader(), 1, Integer::sum);
                    receiving.merge(id, 1, Integer::sum);
                    if (isLarge(move)) {
                        sendingLarge.merge(state.leader(), 1, Integer::sum);
                        receivingLarge.merge(id, 1, Integer::sum);
                    }
                    long copied = readings.logBytes(id, move.partition()).orElse(0L);
                    reservedBytes.merge(id, Math.max(0, readings.bytesOf(move) - copied), Long::sum);
                });
    }
}
