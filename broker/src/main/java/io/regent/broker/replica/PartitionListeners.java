package io.regent.broker.replica;

import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/** The listeners of one partition, each with the leadership in which it was added. Any thread may call it. */
final class PartitionListeners {
    private final List<Registration> all = new CopyOnWriteArrayList<>();

    /** @param ledSince see {@link LeaderState#ledSince}; empty when another broker led */
    private record Registration(PartitionListener listener, OptionalInt ledSince) {}

    void add(PartitionListener listener, OptionalInt ledSince) {
        all.add(new Registration(listener, ledSince));
    }

    void remove(PartitionListener listener) {
        all.removeIf(registration -> registration.listener.equals(listener));
    }

    /**
     * Notifies the listeners that were added in the present leadership: see
     * {@link PartitionListener#onHighWatermarkUpdated}.
     */
    void notifyHighWatermark(TopicPartition partition, long offset, OptionalInt ledSince) {
        for (Registration registration : all) {
            if (ledSince.isPresent() && ledSince.equals(registration.ledSince)) {
                registration.listener.onHighWatermarkUpdated(partition, offset);
            }
        }
    }

    void notifyAndRemoveAll(Consumer<PartitionListener> notification) {
        all.forEach(registration -> notification.accept(registration.listener));
        all.clear();
    }
}
