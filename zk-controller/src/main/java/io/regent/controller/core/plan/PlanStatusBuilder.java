package io.regent.controller.core.plan;

import io.regent.controller.core.event.PlanReadings;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PlanHead;
import io.regent.metadata.PlanStatus;
import io.regent.metadata.PlanStatus.Phase;
import io.regent.metadata.PlanStatus.Running;
import io.regent.metadata.PlanStatus.Skipped;
import io.regent.metadata.PlanStatus.Transfer;
import io.regent.metadata.PlanStatus.Waiting;
import io.regent.metadata.Replicas;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Collects what one step of a plan finds into its {@link PlanStatus}. Used by one thread, for one step. */
final class PlanStatusBuilder {

    /** Enough for one reason per broker of a rack. */
    private static final int MAX_REASONS = 20;

    private static final String STALLED =
            "the copy does not gain on the leader: producers may write faster than the rate allows, or the new replica cannot fetch";

    private final ClusterImage now;
    private final PlanHead head;
    private final PlanReadings readings;

    private int done;
    private int skipped;
    private long bytesSettled;
    private long bytesCopied;
    private final List<Skipped> firstSkipped;
    private final Set<String> notes;
    private final SortedSet<Integer> awaited = new TreeSet<>();
    private boolean hasUnsettled;
    private boolean hasAdvanced;

    /** Whether a move cannot end until the cluster changes. */
    private boolean hasObstacle;

    private final List<Running> running = new ArrayList<>();
    private final Map<String, Waiting> waiting = new TreeMap<>();

    /** What each broker of the unsettled copies has yet to receive. */
    private final BrokerSums bytesLeft = new BrokerSums();

    PlanStatusBuilder(ClusterImage now, PlanHead head, PlanReadings readings, PlanStatus last) {
        this.now = now;
        this.head = head;
        this.readings = readings;
        this.done = last.done();
        this.skipped = last.skipped();
        this.bytesSettled = last.transfer().bytesSettled();
        this.firstSkipped = new ArrayList<>(last.firstSkipped());
        this.notes = new LinkedHashSet<>(last.notes());
    }

    /** @param wasCopied false if the partition had its planned replicas before the plan came to it */
    void done(Move move, boolean wasCopied) {
        done++;
        bytesSettled += wasCopied ? readings.bytesOf(move) * move.added().size() : 0;
    }

    void skipped(Move move, String reason) {
        skipped++;
        if (firstSkipped.size() < PlanStatus.MAX_LISTED) {
            firstSkipped.add(new Skipped(move.partition(), reason));
        }
    }

    /** The step has prepared or reverted a move, or a move waits for a copy that is running. */
    void advanced() {
        hasAdvanced = true;
    }

    /** Adds a sentence that stays in the status. */
    void note(String sentence) {
        if (notes.size() < MAX_REASONS) {
            notes.add(sentence);
        }
    }

    void running(Move move, Optional<String> obstacle) {
        hasObstacle |= obstacle.isPresent();
        PartitionId partition = move.partition();
        long copied =
                move.added().stream().mapToLong(id -> bytesCopied(move, id)).sum();
        bytesCopied += copied;
        // Corrects the planned size, which counts for each unsettled move.
        move.added().stream()
                .forEach(id -> bytesLeft.add(id, readings.bytesOf(move) - bytesCopied(move, id) - move.bytes()));
        running.add(new Running(
                partition,
                move.from(),
                move.to(),
                now.state(partition).leader(),
                copied,
                readings.bytesOf(move) * move.added().size(),
                obstacle.or(() ->
                        readings.stalled().contains(partition) ? Optional.of(whyStalled(move)) : Optional.empty())));
    }

    private String whyStalled(Move move) {
        Replicas lagging = move.to().without(now.state(move.partition()).isr());
        if (lagging.isEmpty()) {
            return "the removed replicas " + move.removed() + " have not confirmed that they have stopped";
        }
        if (SoundCopies.isStoppedByDamage(move, now, readings)) {
            return "the copy cannot pass the damaged records of its leader; see regent health";
        }
        return move.from().containsAll(lagging)
                ? "the old replica on broker " + lagging.get(0) + " is not in sync"
                : STALLED;
    }

    private long bytesCopied(Move move, int brokerId) {
        long whole = readings.bytesOf(move);
        return now.state(move.partition()).isr().contains(brokerId)
                ? whole
                : Math.min(whole, readings.logBytes(brokerId, move.partition()).orElse(0L));
    }

    void waiting(Move move, String reason) {
        waiting(move, reason, 1);
    }

    void waiting(Move example, String reason, int moves) {
        hasObstacle |= !reason.equals(MoveSlots.WAITS_FOR_TURN);
        waiting.merge(
                reason,
                new Waiting(reason, moves, example.partition()),
                (first, next) -> new Waiting(reason, first.moves() + moves, first.example()));
    }

    /** Called for each move that is neither done nor skipped, so it allocates nothing. */
    void unsettled(Move move) {
        hasUnsettled = true;
        boolean copies = false;
        for (int i = 0; i < move.to().size(); i++) {
            int id = move.to().get(i);
            if (!now.isLive(id) && !move.from().hasSameIds(move.to())) {
                awaited.add(id);
            }
            if (!move.from().contains(id)) {
                copies = true;
                bytesLeft.add(id, move.bytes());
            }
        }
        for (int i = 0; copies && i < move.from().size(); i++) {
            bytesLeft.add(move.from().get(i), 0);
        }
    }

    /** The brokers that may send or receive for an unsettled move. */
    Set<Integer> copyingBrokers() {
        return bytesLeft.toMap().keySet();
    }

    PlanStatus status(Phase phase) {
        List<Running> listed = running.stream()
                .sorted(Comparator.comparing((Running move) -> move.obstacle().isEmpty())
                        .thenComparing(Running::partition))
                .limit(PlanStatus.MAX_LISTED)
                .toList();
        List<Waiting> reasons = waiting.values().stream()
                .sorted(Comparator.comparingInt(Waiting::moves).reversed())
                .limit(phase.hasEnded() ? 0 : MAX_REASONS)
                .toList();
        boolean isStuck =
                (phase == Phase.RUNNING || phase == Phase.CANCELLING) && hasUnsettled && !hasAdvanced && !isCopying();
        return new PlanStatus(
                phase,
                done,
                skipped,
                firstSkipped,
                running.size(),
                listed,
                reasons,
                transfer(phase),
                notes(phase),
                isStuck,
                phase.hasEnded() ? new TreeSet<>() : awaited);
    }

    private boolean isCopying() {
        return running.stream().anyMatch(move -> move.obstacle().isEmpty());
    }

    private Transfer transfer(Phase phase) {
        long left =
                bytesLeft.toMap().values().stream().mapToLong(Long::longValue).sum();
        long bytesDone = bytesSettled + bytesCopied;
        long rate = phase.hasEnded() ? 0 : readings.bytesPerSecond();
        boolean canEnd = phase == Phase.RUNNING && isCopying() && !hasObstacle && awaited.isEmpty();
        return new Transfer(
                bytesSettled,
                bytesDone,
                bytesDone + left,
                rate,
                canEnd ? secondsLeft(left, rate) : OptionalLong.empty());
    }

    /**
     * By the measured rate; but the broker with most to receive is no faster than the limit, even when it is the only
     * one left.
     */
    private OptionalLong secondsLeft(long left, long measured) {
        long busiest = bytesLeft.toMap().values().stream()
                .mapToLong(Long::longValue)
                .max()
                .orElse(0);
        LongStream byLimit = head.bytesPerSecond().stream().map(limit -> Math.ceilDiv(busiest, limit));
        LongStream byMeasured = LongStream.of(measured).filter(rate -> rate > 0).map(rate -> Math.ceilDiv(left, rate));
        return LongStream.concat(byLimit, byMeasured).max();
    }

    private List<String> notes(Phase phase) {
        Stream<String> notEmptied = head.emptied().stream()
                .filter(id -> phase == Phase.FINISHED && now.hostsAny(id) && !now.isAbandoned(id))
                .map(id -> "Broker " + id
                        + " still has replicas, which the plan did not cover or skipped. Plan again to empty it.");
        return Stream.concat(notes.stream(), notEmptied).toList();
    }
}
