package io.regent.broker.log;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.record.DefaultRecordBatch;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.BatchMetadata;
import org.apache.kafka.storage.internals.log.CompletedTxn;
import org.apache.kafka.storage.internals.log.LogOffsetMetadata;
import org.apache.kafka.storage.internals.log.LogSegments;
import org.apache.kafka.storage.internals.log.ProducerAppendInfo;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.apache.kafka.storage.internals.log.VerificationStateEntry;

/**
 * Checks records about to be appended against what is known of their producers: duplicates, sequence gaps, epochs and
 * transactions (KIP-98, KIP-890). Called under the partition log's lock. It changes no producer's state before the
 * append; the caller applies the {@link Outcome} afterwards.
 */
final class ProducerValidation {
    private final ProducerStates producers;
    private final LogSegments segments;

    ProducerValidation(ProducerStates producers, LogSegments segments) {
        this.producers = producers;
        this.segments = segments;
    }

    /** What an append changes in producer state; a duplicate is not appended. */
    record Outcome(
            Collection<ProducerAppendInfo> updates, List<CompletedTxn> completed, Optional<BatchMetadata> duplicate) {
        static final Outcome NONE = new Outcome(List.of(), List.of(), Optional.empty());
    }

    /**
     * Checks every batch that has a producer id. An unknown producer may begin with any sequence number: its state may
     * have expired, or the topic may have been deleted and created again, and some clients fail permanently when they
     * are refused then.
     *
     * @param first the position of the first batch
     * @throws org.apache.kafka.common.errors.OutOfOrderSequenceException on a sequence gap
     * @throws org.apache.kafka.common.errors.InvalidProducerEpochException on an older producer epoch
     * @throws InvalidTxnStateException on a transactional record that no transaction is known to hold
     * @throws NotEnoughReplicasException on a batch that comes before an earlier one of its transaction
     */
    Outcome check(
            LogOffsetMetadata first,
            Iterable<? extends RecordBatch> batches,
            AppendOrigin origin,
            VerificationGuard guard)
            throws IOException {
        Changes changes = new Changes();
        int position = first.relativePositionInSegment;
        for (RecordBatch batch : batches) {
            if (batch.hasProducerId()) {
                Optional<BatchMetadata> duplicate = duplicateOf(batch, origin);
                if (duplicate.isPresent()) {
                    return new Outcome(List.of(), List.of(), duplicate);
                }
                requireVerified(batch, origin, guard);
                Optional<LogOffsetMetadata> transactionStart = batch.isTransactional()
                        ? Optional.of(new LogOffsetMetadata(batch.baseOffset(), first.segmentBaseOffset, position))
                        : Optional.empty();
                // Kafka's class checks only the epoch of a coordinator's batch, and not its sequence number.
                boolean anySequence = origin == AppendOrigin.CLIENT && isKnownOnlyByMarker(batch);
                changes.add(batch, anySequence ? AppendOrigin.COORDINATOR : origin, transactionStart);
                if (batch.isTransactional()) {
                    // The transaction is open or over now; a later transaction needs a verification of its own.
                    producers.clearVerification(batch.producerId());
                }
            }
            position += batch.sizeInBytes();
        }
        return changes.outcome();
    }

    /** Collects an outcome. Most appends have one producer and end no transaction, and need no collections. */
    private final class Changes {
        private ProducerAppendInfo first;
        private Map<Long, ProducerAppendInfo> several;
        private List<CompletedTxn> completed = List.of();

        void add(RecordBatch batch, AppendOrigin origin, Optional<LogOffsetMetadata> transactionStart) {
            Optional<CompletedTxn> ended =
                    ProducerStates.append(updateOf(batch.producerId(), origin), batch, transactionStart);
            if (ended.isPresent()) {
                completed = completed.isEmpty() ? new ArrayList<>() : completed;
                completed.add(ended.get());
            }
        }

        private ProducerAppendInfo updateOf(long producerId, AppendOrigin origin) {
            if (first == null) {
                first = producers.prepareUpdate(producerId, origin);
            }
            if (first.producerId() == producerId) {
                return first;
            }
            if (several == null) {
                several = new HashMap<>();
                several.put(first.producerId(), first);
            }
            return several.computeIfAbsent(producerId, id -> producers.prepareUpdate(id, origin));
        }

        Outcome outcome() {
            return first == null
                    ? Outcome.NONE
                    : new Outcome(several == null ? List.of(first) : several.values(), completed, Optional.empty());
        }
    }

    private Optional<BatchMetadata> duplicateOf(RecordBatch batch, AppendOrigin origin) throws IOException {
        Optional<ProducerStateEntry> last =
                origin == AppendOrigin.CLIENT ? producers.lastEntry(batch.producerId()) : Optional.empty();
        // The usual batch is the next in sequence, which saves the search.
        if (last.isEmpty()
                || (batch.baseSequence() > 0
                        && batch.baseSequence() - 1 == last.get().lastSeq())) {
            return Optional.empty();
        }
        return DuplicateSearch.find(segments, batch, last.get());
    }

    private void requireVerified(RecordBatch batch, AppendOrigin origin, VerificationGuard guard) {
        boolean fromOutside = origin == AppendOrigin.CLIENT || origin == AppendOrigin.COORDINATOR;
        if (!fromOutside || !batch.isTransactional() || batch.isControlBatch()) {
            return;
        }
        if (!producers.needsVerification(batch.producerId())) {
            return;
        }
        Optional<ProducerStateEntry> last = producers.lastEntry(batch.producerId());
        if (last.isPresent() && batch.producerEpoch() < last.get().producerEpoch()) {
            // The next check rejects an old epoch with its own error. INVALID_TXN_STATE would be fatal to the client.
            return;
        }
        VerificationStateEntry begun = producers.verification(batch.producerId());
        if (begun == null || !begun.verificationGuard().verify(guard)) {
            throw new InvalidTxnStateException("A transactional record of producer " + batch.producerId()
                    + " is not part of a transaction that the coordinator has verified");
        }
        if (origin != AppendOrigin.CLIENT || batch.baseSequence() <= begun.lowestSequence()) {
            return;
        }
        if (last.isPresent() && follows(batch, last.get())) {
            // The lower sequence number belonged to a late duplicate, which is never retried. Clear the entry, or
            // Kafka's sequence check would keep expecting that batch.
            producers.clearVerification(batch.producerId());
        } else {
            // All clients retry NOT_ENOUGH_REPLICAS, and it has no side effects. Some clients abort the
            // transaction after a sequence error.
            throw new NotEnoughReplicasException("Sequence number " + batch.baseSequence() + " of producer "
                    + batch.producerId() + " arrived before " + begun.lowestSequence()
                    + ", which was rejected with a retriable error");
        }
    }

    /** A forgotten producer gets a state without a sequence number if it ends a transaction that wrote nothing here. */
    private boolean isKnownOnlyByMarker(RecordBatch batch) {
        return batch.isTransactional()
                && producers
                        .lastEntry(batch.producerId())
                        .filter(last -> last.isEmpty() && last.producerEpoch() == batch.producerEpoch())
                        .isPresent();
    }

    private static boolean follows(RecordBatch batch, ProducerStateEntry last) {
        return batch.producerEpoch() == last.producerEpoch()
                && batch.baseSequence() == DefaultRecordBatch.incrementSequence(last.lastSeq(), 1);
    }
}
