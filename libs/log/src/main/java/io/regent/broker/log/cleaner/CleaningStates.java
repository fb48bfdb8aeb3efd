package io.regent.broker.log.cleaner;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Makes sure that only one party at a time changes a log's old segments: the cleaner, retention, or a caller that
 * paused the cleaner. Any thread may call it. It never touches a log.
 */
final class CleaningStates {
    @GuardedBy("this")
    private final Map<TopicPartition, State> states = new HashMap<>();

    /** Thrown in a cleaning pass that another thread aborts. */
    static final class CleaningAbortedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        CleaningAbortedException(TopicPartition topicPartition) {
            super("Cleaning of " + topicPartition + " was aborted");
        }
    }

    /**
     * The state of a log that is busy or paused; a free log has none. Pauses are counted, and include callers that
     * still wait for a pass to end.
     */
    private static final class State {
        private boolean busy;
        private int pauses;
    }

    /**
     * Reserves a log for a pass.
     *
     * @return false if the log is busy or paused
     */
    synchronized boolean tryBegin(TopicPartition topicPartition) {
        if (states.containsKey(topicPartition)) {
            return false;
        }
        State state = new State();
        state.busy = true;
        states.put(topicPartition, state);
        return true;
    }

    synchronized void end(TopicPartition topicPartition) {
        State state = states.get(topicPartition);
        state.busy = false;
        forgetIfFree(topicPartition, state);
        notifyAll();
    }

    /** @throws CleaningAbortedException when another thread waits for the pass to end */
    synchronized void throwIfAborted(TopicPartition topicPartition) {
        if (states.get(topicPartition).pauses > 0) {
            throw new CleaningAbortedException(topicPartition);
        }
    }

    /** Aborts a running pass, waits until it has ended, and lets none start until {@link #resume}. */
    synchronized void pause(TopicPartition topicPartition) {
        State state = states.computeIfAbsent(topicPartition, key -> new State());
        state.pauses++;
        boolean interrupted = false;
        // A pass checks for pauses after each chunk, so the wait is short. An interrupt is deferred, because a
        // truncation must not overlap a pass.
        while (state.busy) {
            try {
                wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    synchronized void resume(TopicPartition topicPartition) {
        State state = states.get(topicPartition);
        state.pauses--;
        forgetIfFree(topicPartition, state);
    }

    @GuardedBy("this")
    private void forgetIfFree(TopicPartition topicPartition, State state) {
        if (!state.busy && state.pauses == 0) {
            states.remove(topicPartition);
        }
    }
}
