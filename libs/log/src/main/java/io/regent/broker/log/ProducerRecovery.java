package io.regent.broker.log;

import io.regent.broker.log.files.DamageNotes;
import io.regent.broker.log.files.LogListing;
import io.regent.broker.log.files.ResumePoint;
import io.regent.broker.log.files.ResumePointFile;
import java.io.IOException;
import java.util.Optional;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.storage.internals.log.CompletedTxn;
import org.apache.kafka.storage.internals.log.LogSegment;

/**
 * Rebuilds the producers' state of a log that is being loaded. One state goes from each recovered segment to the next,
 * because creating another would list the directory. Used by the thread that loads the log.
 */
public final class ProducerRecovery {
    private final UnopenedLog log;
    private final ProducerStateLoader loader;
    private final long logStartOffset;
    private Optional<ProducerStates> state = Optional.empty();

    /** Whether the directory may have producer snapshots that the log's listing lacks. */
    private boolean mayHaveNewSnapshots;

    ProducerRecovery(UnopenedLog log, long logStartOffset) {
        this.log = log;
        this.loader = new ProducerStateLoader(log.segments, log.environment.clock());
        this.logStartOffset = logStartOffset;
    }

    /** Brings the state to the start of a segment. Returns false if damage before it may hide a marker. */
    public boolean rebuildBefore(LogSegment segment) throws IOException {
        if (state.isEmpty()) {
            state = Optional.of(newState());
        }
        // The segment may not be among the opened ones yet.
        boolean hasUnseenGaps = log.config.compact && !log.segments.contains(segment.baseOffset());
        // Recovery replays the whole segment, so the snapshot at its start is of use even below the log start.
        long from = Math.min(logStartOffset, segment.baseOffset());
        loader.reload(state.get(), from, segment.baseOffset(), hasUnseenGaps);
        return state.get().isComplete();
    }

    /** Takes the state from a resume point. Returns whether no record lies between the last snapshot and that point. */
    public boolean resumeAt(ResumePoint point) throws IOException {
        ProducerStates resumed = newState();
        state = Optional.of(resumed);
        ResumePointFile.decode(point.producers(), resumed::loadProducerEntry);
        // The state is at the point already, so the truncation only deletes snapshots, and loads none.
        resumed.setEndOffset(point.offset());
        long from = Math.min(logStartOffset, point.baseOffset());
        resumed.truncateAndReload(from, point.offset(), log.segments::contains);
        return resumed.snapshots().latestOffset().orElse(from) == point.offset();
    }

    /** Takes the next batch of format 2, and adds an abort to its segment's transaction index. */
    public void replay(LogSegment segment, RecordBatch batch) throws IOException {
        ProducerStates producers = state.orElseThrow();
        Optional<CompletedTxn> ended = producers.replay(batch);
        if (ended.isPresent()) {
            segment.updateTxnIndex(ended.get(), producers.lastStableOffset(ended.get()));
            producers.completeTxn(ended.get());
            // The state would keep each completed transaction, and a segment can have millions.
            producers.transactions().dropDecidedBelow(Long.MAX_VALUE);
        }
        producers.setEndOffset(batch.nextOffset());
    }

    /** Ends the replay of a segment. A snapshot needs no flush, because its checksum reveals an incomplete one. */
    public void endSegment(boolean takesSnapshot) throws IOException {
        state.orElseThrow().transactions().dropDecidedBelow(Long.MAX_VALUE);
        if (takesSnapshot) {
            state.orElseThrow().takeSnapshot();
        }
    }

    /** Continues with the state of the recovery if that has reached the log end, and otherwise loads it. */
    ProducerStates loadAt(long logStart, long end, boolean isClean, boolean isRebuilt) throws IOException {
        Optional<ProducerStates> atEnd = state.filter(found -> found.endOffset() == end);
        ProducerStates producers = atEnd.isPresent() ? atEnd.get() : newState();
        // The recovery of a rolled segment may have left a stray snapshot that the listing does not show.
        if ((isRebuilt && log.segments.numberOfSegments() > 1) || log.listing().hasStraySnapshots(log.segments)) {
            producers.snapshots().deleteStrays(log.segments.baseOffsets());
        }
        if (atEnd.isEmpty()) {
            // The recovery of a segment deletes the later snapshots, and damage prevents new ones, so their absence
            // proves nothing then.
            boolean isUndisturbed =
                    isClean && !isRebuilt && !log.listing().names().contains(DamageNotes.NAME);
            loader.rebuild(producers, logStart, end, isUndisturbed);
        }
        producers.dateLoadedProducers(log.segments, log.environment.clock().earlierMs());
        return producers;
    }

    /** Forgets the state, since segments have left the log, and returns an empty one that knows the snapshots. */
    ProducerStates restart() throws IOException {
        state = Optional.empty();
        return newState();
    }

    private ProducerStates newState() throws IOException {
        state.ifPresent(log.environment.producerBudget()::unregister);
        LogListing current = mayHaveNewSnapshots ? LogListing.of(log.dir) : log.listing();
        mayHaveNewSnapshots = true;
        return new ProducerStates(log.topicPartition, current, log.environment);
    }
}
