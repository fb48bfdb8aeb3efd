package io.regent.broker.log;

import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.CompletedTxn;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.ProducerAppendInfo;

/** What the recovery of a segment does with its transaction index. Used by the thread that loads the log. */
sealed interface RecoveredTransactions {
    /** Called before the segment's first batch, unless recovery begins at a resume point. */
    void begin() throws IOException;

    /** Takes the next sound batch of format 2. */
    void add(RecordBatch batch) throws IOException;

    /**
     * Derives the index anew.
     *
     * @param producers the state before the first batch, which advances with the batches
     */
    record Derived(LogSegment segment, ProducerStates producers) implements RecoveredTransactions {
        @Override
        public void begin() throws IOException {
            segment.txnIndex().reset();
        }

        @Override
        public void add(RecordBatch batch) throws IOException {
            if (batch.hasProducerId()) {
                updateProducer(batch);
            }
            producers.setEndOffset(batch.nextOffset());
        }

        private void updateProducer(RecordBatch batch) throws IOException {
            ProducerAppendInfo update = producers.prepareUpdate(batch.producerId(), AppendOrigin.REPLICATION);
            Optional<CompletedTxn> ended = update.append(batch, Optional.empty());
            producers.update(update);
            if (ended.isPresent()) {
                segment.updateTxnIndex(ended.get(), producers.lastStableOffset(ended.get()));
                producers.completeTxn(ended.get());
                // The state would keep each completed transaction, and a segment can have millions.
                producers.transactions().dropDecidedBelow(Long.MAX_VALUE);
            }
        }
    }

    /** Keeps the index, since damage may hide a marker that it knows, and looks for aborts that it lacks. */
    final class Kept implements RecoveredTransactions {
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
