package io.regent.broker.replica.control;

import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies listeners of changes of leadership. Any thread may add one. When one fails, the others are still notified.
 */
public final class LeadershipListeners {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipListeners.class);

    private final List<LeadershipListener> listeners = new CopyOnWriteArrayList<>();

    /** Notifies it of every change from now on. */
    public void add(LeadershipListener listener) {
        listeners.add(listener);
    }

    /** See {@link LeadershipListener#onLeader}. */
    void leads(TopicPartition partition, int leaderEpoch) {
        notifyAll(listener -> listener.onLeader(partition, leaderEpoch));
    }

    /** See {@link LeadershipListener#onResigned}. */
    void resigned(TopicPartition partition, OptionalInt leaderEpoch) {
        notifyAll(listener -> listener.onResigned(partition, leaderEpoch));
    }

    private void notifyAll(Consumer<LeadershipListener> change) {
        for (LeadershipListener listener : listeners) {
            try {
                change.accept(listener);
            } catch (Throwable e) {
                LOG.error("A listener failed to handle a leadership change; the other listeners are still notified", e);
            }
        }
    }
}
