package io.regent.controller.status;

import io.regent.controller.core.decision.Decision;
import io.regent.controller.core.incident.DecisionSteps;
import io.regent.controller.core.incident.Sighting;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Carries what the loop sees to the thread that records incidents, and holds it back during a failover. Thread-safe; no
 * call does more than to move references and to wake the reader. Times are those of the loop's timers.
 */
public final class Sightings {
    /** The time after a failover's last event in which brokers and clients still need the processors. */
    static final long QUIET_MS = 1_000;

    /** Events that never pause, or a broker that acknowledges nothing, hold the record back no longer than this. */
    static final long MAX_HOLD_MS = 10_000;

    /** Far more than ten seconds bring. Further sightings are lost. */
    private static final int MAX_WAITING = 4_096;

    public record Timed(Sighting sighting, long atMs) {}

    private final Deque<Timed> waiting = new ArrayDeque<>();
    private Runnable wakeReader = () -> {};
    private boolean isOpen;
    private boolean hasUnacknowledged;

    /** Whether the next acknowledgement ends a stage of a failover. */
    private boolean isAnnouncing;

    private boolean isLoading;
    private int unstored;
    private long quietFromMs = Long.MIN_VALUE;
    private long firstMs;

    /** Nothing is kept until there is a reader. */
    public synchronized void open() {
        isOpen = true;
    }

    /** Sets what runs when a sighting arrives while none waits. It must not block. */
    public synchronized void onFirst(Runnable listener) {
        wakeReader = listener;
    }

    public synchronized boolean isEmpty() {
        return waiting.isEmpty();
    }

    public synchronized void add(Sighting sighting, long nowMs) {
        if (!isOpen || waiting.size() == MAX_WAITING) {
            return;
        }
        if (waiting.isEmpty()) {
            firstMs = nowMs;
            wakeReader.run();
        }
        if (!(sighting instanceof Sighting.Changed)) {
            quietFromMs = nowMs + QUIET_MS;
        } else if (!waiting.isEmpty() && waiting.getLast().sighting() instanceof Sighting.Changed) {
            waiting.removeLast();
        }
        waiting.add(new Timed(sighting, nowMs));
    }

    public synchronized void elected(int epoch, long nowMs) {
        isLoading = true;
        add(new Sighting.Elected(epoch), nowMs);
    }

    public synchronized void decided() {
        isLoading = false;
        unstored++;
    }

    public synchronized void durable(Decision decision, long decidedMs, long nowMs) {
        unstored--;
        if (DecisionSteps.mayHaveAny(decision)) {
            isAnnouncing |= decision.beginsTerm()
                    || !decision.changes().isEmpty()
                    || decision.followUps().shutdown().isPresent();
            add(new Sighting.Stored(decision, nowMs - decidedMs), nowMs);
            // The last commits of a decision may announce nothing, so the brokers may have acknowledged already.
            if (!hasUnacknowledged) {
                acknowledged(nowMs);
            }
        } else if (!decision.delta().isEmpty()
                || !decision.delta()
                        .before()
                        .suspected()
                        .equals(decision.image().suspected())) {
            add(new Sighting.Changed(decision.image()), nowMs);
        }
    }

    public synchronized void sent() {
        hasUnacknowledged = true;
    }

    public synchronized void acknowledged(long nowMs) {
        hasUnacknowledged = false;
        if (isAnnouncing) {
            isAnnouncing = false;
            add(new Sighting.Acknowledged(), nowMs);
        }
    }

    public synchronized void termEnded(long nowMs) {
        isLoading = false;
        hasUnacknowledged = false;
        unstored = 0;
        isAnnouncing = false;
        add(new Sighting.TermEnded(), nowMs);
    }

    /** Whether no failover is in progress, or the sightings have waited long enough. */
    public synchronized boolean areDue(long nowMs) {
        return (!isLoading && unstored == 0 && !isAnnouncing && nowMs >= quietFromMs) || nowMs - firstMs >= MAX_HOLD_MS;
    }

    public synchronized List<Timed> take() {
        List<Timed> taken = List.copyOf(waiting);
        waiting.clear();
        return taken;
    }
}
