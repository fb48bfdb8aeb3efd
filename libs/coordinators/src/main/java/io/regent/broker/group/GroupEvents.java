package io.regent.broker.group;

import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.coordinator.group.runtime.CoordinatorEvent;
import org.apache.kafka.coordinator.group.runtime.CoordinatorEventProcessor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the events of one partition sequentially on the coordinator's threads. Any thread may submit. */
record GroupEvents(TopicPartition partition, CoordinatorEventProcessor processor) {
    private static final Logger LOG = LoggerFactory.getLogger(GroupEvents.class);

    /** Submits an event that no request waits for. A failure is logged. */
    void submit(Runnable work) {
        submit(work, failure -> {
            if (!(failure instanceof CoordinatorNotAvailableException)) {
                LOG.error("The group coordinator failed to process an event for {}", partition, failure);
            }
        });
    }

    /** @param onFailure receives what {@code work} throws, or COORDINATOR_NOT_AVAILABLE if the processor is closed */
    void submit(Runnable work, Consumer<Throwable> onFailure) {
        try {
            processor.enqueueLast(new Event(partition, work, onFailure, Time.SYSTEM.milliseconds()));
        } catch (RejectedExecutionException closed) {
            onFailure.accept(Errors.COORDINATOR_NOT_AVAILABLE.exception());
        }
    }

    private record Event(TopicPartition key, Runnable work, Consumer<Throwable> onFailure, long createdTimeMs)
            implements CoordinatorEvent {
        @Override
        public void run() {
            try {
                work.run();
            } catch (Throwable failure) {
                onFailure.accept(failure);
            }
        }

        /** Called instead of {@link #run} when the event processor is closed. */
        @Override
        public void complete(Throwable rejection) {
            onFailure.accept(Errors.COORDINATOR_NOT_AVAILABLE.exception());
        }
    }
}
