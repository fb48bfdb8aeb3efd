package io.regent.broker.group.events;

import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the events of one partition sequentially. Any thread may submit. */
public record GroupEvents(TopicPartition partition, Processor processor) {
    private static final Logger LOG = LoggerFactory.getLogger(GroupEvents.class);

    /** Submits an event that no request waits for. A failure is logged. */
    public void submit(Runnable work) {
        submit(work, failure -> {
            if (!(failure instanceof CoordinatorNotAvailableException)) {
                LOG.error("The group coordinator failed to process an event for {}", partition, failure);
            }
        });
    }

    /** @param onFailure receives what {@code work} throws, or COORDINATOR_NOT_AVAILABLE if the processor is closed */
    public void submit(Runnable work, Consumer<Throwable> onFailure) {
        submit(work, onFailure, false);
    }

    /** @param mayRunHere see {@link Processor#submit} */
    public void submit(Runnable work, Consumer<Throwable> onFailure, boolean mayRunHere) {
        processor.submit(new Event(partition, work, onFailure), mayRunHere);
    }

    /** Runs or rejects each event once, and runs those of a partition in the order of their submission. */
    public interface Processor {
        /**
         * @param mayRunHere whether the calling thread may run it. That thread must hold no lock, and may block on a
         *     disk
         */
        void submit(Event event, boolean mayRunHere);
    }

    /** No method throws, so an event cannot end the thread that runs it. */
    public record Event(TopicPartition partition, Runnable work, Consumer<Throwable> onFailure) {
        public void run() {
            try {
                work.run();
            } catch (Throwable failure) {
                fail(failure);
            }
        }

        /** Called instead of {@link #run} when the processor is closed. */
        void reject() {
            fail(Errors.COORDINATOR_NOT_AVAILABLE.exception());
        }

        private void fail(Throwable failure) {
            try {
                onFailure.accept(failure);
            } catch (Throwable e) {
                LOG.error("The group coordinator failed to report the failure of an event for {}", partition, e);
            }
        }
    }
}
