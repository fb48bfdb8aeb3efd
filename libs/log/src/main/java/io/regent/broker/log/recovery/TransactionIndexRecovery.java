package io.regent.broker.log.recovery;

import io.regent.broker.log.ProducerRecovery;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.LogSegment;

/**
 * Derives or checks the transaction index of a segment that is being recovered. Used by the thread that loads the log.
 */
sealed interface TransactionIndexRecovery {
    /** Called before the segment's first batch, unless recovery begins at a resume point. */
    void begin() throws IOException;

    /** Takes the next sound batch of format 2. */
    void add(RecordBatch batch) throws IOException;

    /**
     * Derives the index anew.
     *
     * @param producers the state before the first batch, which advances with the batches
     */
    record Derived(LogSegment segment, ProducerRecovery producers) implements TransactionIndexRecovery {
        @Override
        public void begin() throws IOException {
            segment.txnIndex().reset();
        }

        @Override
        public void add(RecordBatch batch) throws IOException {
            producers.replay(segment, batch);
        }
    }

    /** Keeps the index, since damage may hide a marker that it knows, and looks for aborts that it lacks. */
    final class Kept implements TransactionIndexRecovery {
        private final LogSegment segment;
        private final Set<Long> indexedMarkers = new HashSet<>();
        private final Set<Long> idleProducers = new HashSet<>();
        private boolean lacksAbort;

        Kept(LogSegment segment) {
            this.segment = segment;
        }

        @Override
        public void begin() {
            segment.txnIndex().allAbortedTxns().forEach(entry -> indexedMarkers.add(entry.lastOffset()));
        }

        @Override
        public void add(RecordBatch batch) {
            if (!batch.isControlBatch()) {
                idleProducers.remove(batch.producerId());
            } else if (idleProducers.add(batch.producerId())) {
                // A marker that directly follows another of its producer ends no transaction, and has no entry.
                for (Record marker : batch) {
                    lacksAbort |= ControlRecordType.parse(marker.key()) == ControlRecordType.ABORT
                            && !indexedMarkers.contains(marker.offset());
                }
            }
        }

        boolean lacksAbort() {
            return lacksAbort;
        }
    }
}
