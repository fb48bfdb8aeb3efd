package io.regent.broker.replica.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.DamagedRecordsException;
import io.regent.broker.log.LogSlice;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.replica.fetcher.SteppedFetcher;
import io.regent.broker.replica.history.Judge.Batch;
import io.regent.broker.replica.history.Judge.Item;
import io.regent.broker.replica.history.Judge.Span;
import io.regent.broker.replica.history.Judge.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.FileRecords.TimestampAndOffset;
import org.apache.kafka.common.record.Record;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.storage.internals.log.FetchDataInfo;
import org.apache.kafka.storage.internals.log.FetchIsolation;

/** Asks a replica that has caught up everything that a client can ask, and compares the responses with the judge's. */
final class Audit {
    private final PartitionLog log;
    private final Judge judge;
    private final Random random;
    private final boolean isDamaged;
    private final List<Item> stored = new ArrayList<>();
    private final Judge.View expected;

    /** The records that one fetch delivers, and the reader's position after it. */
    private record Fetched(List<Item> items, long position) {}

    Audit(PartitionLog log, Judge judge, Random random) {
        this(log, judge, random, false);
    }

    /** Checks that a damaged replica refuses only the fetches that meet its damage, and skips nothing in the others. */
    static void aroundDamage(PartitionLog log, Judge judge, Random random) {
        Audit audit = new Audit(log, judge, random, true);
        audit.checkFetches(FetchIsolation.HIGH_WATERMARK, log.highWatermark());
        audit.checkFetches(FetchIsolation.TXN_COMMITTED, log.lastStableOffset());
    }

    /**
     * Checks one fetch from a replica that may not know of its damage yet: it delivers what was written, and skips
     * nothing. A batch's leader epoch, which no checksum covers, is not compared.
     */
    static void firstFetch(PartitionLog log, Judge judge, long offset, int maxBytes) {
        Fetched fetched = fetch(log, offset, maxBytes, FetchIsolation.HIGH_WATERMARK);
        Set<Long> present = fetched.items().stream().map(Item::offset).collect(Collectors.toSet());
        List<Item> written = judge.view(log.logStartOffset(), present).records(offset, fetched.position(), false);
        assertThat(withoutEpochs(fetched.items()))
                .as("a fetch of %d bytes at offset %d, before any scan", maxBytes, offset)
                .isEqualTo(withoutEpochs(written));
    }

    private static List<Item> withoutEpochs(List<Item> items) {
        return items.stream()
                .map(item -> new Item(item.offset(), 0, item.timestamp(), item.key(), item.value()))
                .toList();
    }

    private Audit(PartitionLog log, Judge judge, Random random, boolean isDamaged) {
        this.isDamaged = isDamaged;
        this.log = log;
        this.judge = judge;
        this.random = random;
        assertThat(log.logEndOffset()).as("the log end").isEqualTo(judge.end());
        for (long offset = log.logStartOffset(); offset < judge.end(); ) {
            if (isWithheld(offset, FetchIsolation.LOG_END)) {
                offset++;
                continue;
            }
            Fetched fetched = fetch(log, offset, Integer.MAX_VALUE, FetchIsolation.LOG_END);
            assertThat(fetched.position()).as("the position after a fetch").isGreaterThan(offset);
            stored.addAll(fetched.items());
            offset = fetched.position();
        }
        expected = judge.view(
                log.logStartOffset(), stored.stream().map(Item::offset).collect(Collectors.toSet()));
    }

    void run(Producers producers, int leaderEpoch) {
        assertThat(stored).as("the stored records").isEqualTo(expected.recordsAndMarkers());
        requireWithin("the last stable offset", log.lastStableOffset(), expected.stableOffset(log.highWatermark()));
        checkFetches(FetchIsolation.HIGH_WATERMARK, log.highWatermark());
        checkFetches(FetchIsolation.TXN_COMMITTED, log.lastStableOffset());
        checkTimes();
        checkEpochs();
        judge.batches().stream().filter(producers::mayRetry).forEach(batch -> checkRetry(batch, leaderEpoch));
    }

    /** Fetches once from each offset. A consumer keeps only its position, so that covers every series of fetches. */
    private void checkFetches(FetchIsolation isolation, long bound) {
        for (long offset = log.logStartOffset(); offset <= bound; offset++) {
            if (isWithheld(offset, isolation)) {
                continue;
            }
            int maxBytes = drawFetchSize(random);
            Fetched fetched = fetch(log, offset, maxBytes, isolation);
            long end = fetched.position() == offset ? bound : Math.min(bound, fetched.position());
            assertThat(fetched.items())
                    .as("a fetch (%s) of %d bytes at offset %d", isolation, maxBytes, offset)
                    .isEqualTo(expected.records(offset, end, isolation == FetchIsolation.TXN_COMMITTED));
        }
    }

    private boolean isWithheld(long offset, FetchIsolation isolation) {
        try {
            if (isDamaged) {
                log.read(offset, 1, isolation, true);
            }
            return false;
        } catch (DamagedRecordsException e) {
            assertThat(e.range().endOffset()).as("the end of the damage").isGreaterThan(offset);
            return true;
        } catch (KafkaStorageException e) {
            return isolation == FetchIsolation.TXN_COMMITTED && log.firstDoubtfulOffset(offset) <= offset;
        }
    }

    /** Draws a size between one byte and more than a segment. */
    static int drawFetchSize(Random random) {
        return 1 + random.nextInt(1 << random.nextInt(7, 14));
    }

    /** Drops aborted records as clients do. Only a read up to the log end delivers the markers. */
    private static Fetched fetch(PartitionLog log, long offset, int maxBytes, FetchIsolation isolation) {
        FetchDataInfo data = log.read(offset, maxBytes, isolation, true);
        List<AbortedTransaction> toCome = new ArrayList<>(data.abortedTransactions.orElse(List.of()));
        toCome.sort(Comparator.comparingLong(AbortedTransaction::firstOffset));
        Set<Long> aborting = new HashSet<>();
        List<Item> items = new ArrayList<>();
        long position = offset;
        Records sent = data.records instanceof LogSlice slice ? slice.verified() : data.records;
        for (RecordBatch batch : SteppedFetcher.inMemory(sent).batches()) {
            while (!toCome.isEmpty() && toCome.getFirst().firstOffset() <= batch.lastOffset()) {
                aborting.add(toCome.removeFirst().producerId());
            }
            for (Record record : batch) {
                if (batch.isControlBatch() && ControlRecordType.parse(record.key()) == ControlRecordType.ABORT) {
                    aborting.remove(batch.producerId());
                }
                boolean isHidden = batch.isControlBatch()
                        ? isolation != FetchIsolation.LOG_END
                        : aborting.contains(batch.producerId());
                if (!isHidden && record.offset() >= offset) {
                    items.add(itemOf(batch, record));
                }
            }
            position = batch.nextOffset();
        }
        return new Fetched(items, position);
    }

    private static Item itemOf(RecordBatch batch, Record record) {
        String key = batch.isControlBatch() ? "" : Utils.utf8(record.key());
        String value = batch.isControlBatch() || !record.hasValue() ? "" : Utils.utf8(record.value());
        return new Item(record.offset(), batch.partitionLeaderEpoch(), record.timestamp(), key, value);
    }

    private void checkTimes() {
        for (Batch batch : judge.batches()) {
            long timestamp = batch.items().getLast().timestamp() + random.nextInt(2);
            checkTime(timestamp, expected.firstAtOrAfter(timestamp));
        }
        checkTime(ListOffsetsRequest.MAX_TIMESTAMP, expected.newest());
    }

    private void checkTime(long timestamp, Optional<Item> wanted) {
        assertThat(log.fetchOffsetByTimestamp(timestamp))
                .as("the offset for timestamp %d", timestamp)
                .isEqualTo(wanted.map(item ->
                        new TimestampAndOffset(item.timestamp(), item.offset(), Optional.of(item.leaderEpoch()))));
    }

    private void checkEpochs() {
        // This comes first, because a query for an epoch's end would correct wrong epochs.
        stored.stream()
                .filter(item -> item.offset() >= log.logStartOffset())
                .forEach(item -> assertThat(log.epochAt(item.offset())).hasValue(item.leaderEpoch()));
        int newest = stored.isEmpty() ? -1 : stored.getLast().leaderEpoch();
        for (int epoch = 0; epoch <= newest; epoch++) {
            long end = log.endOffsetForEpoch(epoch).map(OffsetAndEpoch::offset).orElse(-1L);
            requireWithin("the end of epoch " + epoch, end, expected.endOfEpoch(epoch));
        }
    }

    private void checkRetry(Batch batch, int leaderEpoch) {
        Set<Verdict> right = expected.verdictsOn(batch);
        // An audit must not change the log.
        if (!right.contains(Verdict.STORED_AGAIN)) {
            assertThat(retry(batch, leaderEpoch))
                    .as("the verdict on a retry of %s", batch)
                    .isIn(right);
        }
    }

    private Verdict retry(Batch batch, int leaderEpoch) {
        try {
            return Producers.send(batch, log, leaderEpoch) == batch.first() ? Verdict.RECOGNIZED : Verdict.STORED_AGAIN;
        } catch (OutOfOrderSequenceException | InvalidProducerEpochException e) {
            return Verdict.REFUSED;
        }
    }

    private static void requireWithin(String what, long offset, Span span) {
        assertThat(offset).as(what).isBetween(span.from(), span.to());
    }
}
