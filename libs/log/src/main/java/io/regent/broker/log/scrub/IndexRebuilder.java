package io.regent.broker.log.scrub;

import com.google.common.io.Closer;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.SegmentLease;
import io.regent.broker.log.files.ReplacementFile;
import io.regent.broker.log.segment.DamagedRange;
import io.regent.broker.log.segment.IndexBuilder;
import io.regent.broker.log.segment.SegmentWalk;
import io.regent.broker.log.verify.TransactionCheck;
import io.regent.broker.log.verify.TransactionTracker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.AbortedTxn;
import org.apache.kafka.storage.internals.log.TransactionIndex;

/**
 * Derives the indexes of a segment from its batches while the log is in use. Only what is appended meanwhile is read
 * under the log's lock. Each new file is flushed before it replaces the old one, and is right on its own, so a crash
 * leaves each index as it was or rebuilt. Used once, by one thread.
 */
final class IndexRebuilder {
    /** How often the rebuild catches up with the appends before it makes them wait. */
    private static final int CATCH_UP_ROUNDS = 3;

    private final PartitionLog log;
    private final ScrubbedSegment old;
    private final ReplacementFile offsets;
    private final ReplacementFile times;
    private final ReplacementFile aborts;
    private final TransactionCheck transactions;
    private final IndexBuilder indexes;
    private int position;
    private long nextOffset;

    /**
     * @param tracker has reached the segment's start
     * @param files removes the files that were not installed
     */
    IndexRebuilder(PartitionLog log, ScrubbedSegment old, TransactionTracker tracker, Closer files) throws IOException {
        this.log = log;
        this.old = old;
        log.space().requireRoom();
        offsets = files.register(new ReplacementFile(old.segment.offsetIndexFile()));
        times = files.register(new ReplacementFile(old.segment.timeIndexFile()));
        aborts = files.register(new ReplacementFile(old.segment.txnIndex().file()));
        nextOffset = old.extent.baseOffset();
        indexes = new IndexBuilder(nextOffset, log.config().indexInterval, offsets.out, times.out);
        transactions = new TransactionCheck(nextOffset, old.indexes.aborts(), tracker, false, this::write);
    }

    /** Replaces the offset index and the time index, and on request the transaction index. */
    void run(boolean withTransactions) throws IOException {
        read(old);
        flush();
        // A throttled read might never catch up with the appends.
        SegmentWalk.Source appended = old.segment.log().channel()::read;
        for (int round = 0; round < CATCH_UP_ROUNDS; round++) {
            read(appended);
        }
        old.lease.commit(() -> {
            read(appended);
            transactions.skipTo(old.lease.extent().endOffset());
            indexes.indexLargest();
            flush();
            log.maintenance().replaceIndexes(old.segment, () -> install(withTransactions));
        });
        Utils.flushDirIfExists(log.dir().toPath());
    }

    /** Puts the new files in their places, and returns the segment's transaction index from now on. */
    private TransactionIndex install(boolean withTransactions) throws IOException {
        TransactionIndex former = old.segment.txnIndex();
        // Open the file first, so that a lack of descriptors cannot leave the segment with files that were replaced.
        TransactionIndex index =
                withTransactions ? new TransactionIndex(old.extent.baseOffset(), aborts.path.toFile()) : former;
        offsets.install();
        times.install();
        if (withTransactions) {
            index.renameTo(former.file());
        }
        return index;
    }

    private void flush() throws IOException {
        for (ReplacementFile file : List.of(offsets, times, aborts)) {
            file.flush();
        }
    }

    private void read(SegmentWalk.Source source) throws IOException {
        SegmentWalk walk = new SegmentWalk(source, old.lease.extent(), position, nextOffset);
        while (walk.hasNext()) {
            switch (walk.next()) {
                case SegmentWalk.Sound sound -> {
                    transactions.add(sound.header(), sound.batch());
                    indexes.add(sound.header());
                }
                case DamagedRange range -> {
                    if (range.endOffset() > Math.max(range.firstOffset(), log.logStartOffset())) {
                        throw new SegmentLease.Ended();
                    }
                }
            }
        }
        position = walk.position();
        nextOffset = walk.nextOffset();
    }

    private void write(AbortedTxn entry) {
        try {
            aborts.out.writeShort(entry.version());
            aborts.out.writeLong(entry.producerId());
            aborts.out.writeLong(entry.firstOffset());
            aborts.out.writeLong(entry.lastOffset());
            aborts.out.writeLong(entry.lastStableOffset());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
