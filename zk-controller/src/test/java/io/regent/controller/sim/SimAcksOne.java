package io.regent.controller.sim;

import io.regent.metadata.Replicas;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalInt;

/** The writes with acks=1 that wait at a Regent leader. It models the broker's {@code AcksOneProgress}. */
final class SimAcksOne {

    /** How long a write waits until the leader asks to remove the members that lack it. */
    static final long WAIT_MS = 4_000;

    private static final long SESSION_MS = SimNode.SESSION_TIMEOUT_MS;

    private record Write(int offset, long sinceMs) {}

    private final Deque<Write> waiting = new ArrayDeque<>();
    private long noControllerFromMs = Long.MAX_VALUE;
    private long awaitsSecondCopyUntilMs;

    void appended(int offset, long nowMs) {
        waiting.add(new Write(offset, nowMs));
    }

    /** Ends all waits, and returns the offset of the last write. */
    OptionalInt acknowledge() {
        OptionalInt last = waiting.isEmpty()
                ? OptionalInt.empty()
                : OptionalInt.of(waiting.getLast().offset());
        waiting.clear();
        return last;
    }

    void failAll() {
        waiting.clear();
    }

    void failExpired(long nowMs) {
        while (!waiting.isEmpty() && nowMs - waiting.getFirst().sinceMs() > 2 * WAIT_MS + SESSION_MS) {
            waiting.removeFirst();
        }
    }

    boolean isOverdue(long nowMs) {
        return !waiting.isEmpty() && nowMs - waiting.getFirst().sinceMs() >= WAIT_MS;
    }

    void proposed(long nowMs) {
        noControllerFromMs = nowMs + SESSION_MS;
    }

    /** Whether a change of the ISR has had no response for a session timeout. A refusal is a response. */
    boolean lacksController(SimBroker.Replica led, long nowMs) {
        return !led.requestedIsr.isEmpty() && !led.refused && nowMs >= noControllerFromMs;
    }

    void lastFollowerLeaves(long nowMs) {
        awaitsSecondCopyUntilMs = nowMs + SESSION_MS - WAIT_MS;
    }

    boolean awaitsSecondCopy(Replicas isr, long nowMs) {
        return isr.size() == 1 && nowMs < awaitsSecondCopyUntilMs;
    }
}
