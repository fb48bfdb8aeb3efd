package io.regent.broker.network.memory;

import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * One connection's place in the queue for {@link RequestMemory}: it waits, and then has a turn to read one request.
 * Confined to the connection's event loop.
 */
public final class MemoryTurn {
    /** Ends the turn of a peer that is slow to send its request, since other connections wait behind it. */
    private static final int MAX_TURN_MS = 250;

    private final ScheduledExecutorService eventLoop;
    private final Runnable resume;

    private boolean waiting;
    private boolean closed;
    /** Null unless the connection has its turn. */
    private Turn turn;

    private record Turn(RequestMemory memory, int bytes, Future<?> timeout) {}

    /** @param resume runs on the event loop when a turn begins */
    public MemoryTurn(ScheduledExecutorService eventLoop, Runnable resume) {
        this.eventLoop = eventLoop;
        this.resume = resume;
    }

    /**
     * Whether a request of this size may be read now. If not, the connection is queued.
     *
     * @param crowded whether it needs a turn even if the memory is not full, so that few requests are read at a time
     */
    public boolean admits(RequestMemory memory, int bytes, boolean crowded) {
        if (!waiting && turn == null && (crowded || memory.isFull())) {
            waiting = true;
            memory.await(() -> beginLater(memory, bytes), bytes);
        }
        return !waiting;
    }

    public boolean isWaiting() {
        return waiting;
    }

    private boolean beginLater(RequestMemory memory, int bytes) {
        try {
            eventLoop.execute(() -> begin(memory, bytes));
            return true;
        } catch (RejectedExecutionException threadEnded) {
            return false;
        }
    }

    private void begin(RequestMemory memory, int bytes) {
        waiting = false;
        if (closed) {
            memory.endTurn(bytes);
        } else {
            turn = new Turn(memory, bytes, eventLoop.schedule(this::end, MAX_TURN_MS, TimeUnit.MILLISECONDS));
            resume.run();
        }
    }

    /** Ends the connection's turn, if it has one. */
    public void end() {
        if (turn != null) {
            turn.timeout().cancel(false);
            turn.memory().endTurn(turn.bytes());
            turn = null;
        }
    }

    /** Gives up the turn, also one that is still to come. */
    public void close() {
        closed = true;
        end();
    }
}
