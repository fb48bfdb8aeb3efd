package io.regent.broker.replica;

import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/** The listeners of one partition. Any thread may call it. */
final class PartitionListeners {
    private final List<Registration> all = new CopyOnWriteArrayList<>();

    /**
     * @param ledSince {@link LeaderState#ledSince} when the listener was added, or empty if this broker was a follower
     */
    private record Registration(PartitionListener listener, OptionalInt ledSince) {}

    void add(PartitionListener listener, OptionalInt ledSince) {
        all.add(new Registration(listener, ledSince));
    }

    void remove(PartitionListener listener) {
        all.removeIf(registration -> registration.listener.equals(listener));
    }

    /**
     * Notifies a listener only if this broker has been the leader ever since the listener was added. Otherwise the
     * offsets that it waits for may hold another leader's records.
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
