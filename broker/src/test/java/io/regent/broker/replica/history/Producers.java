package io.regent.broker.replica.history;

import com.google.common.base.Strings;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.PartitionLog;
import io.regent.broker.replica.history.Judge.Batch;
import io.regent.broker.replica.history.Judge.Item;
import io.regent.broker.replica.history.Judge.Kind;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/** Draws what the producers of a history write next: one plain producer, an idempotent one, and transactional ones. */
final class Producers {
    private static final long IDEMPOTENT = 0;

    private final Random random;
    private final Time time;
    private final int transactionalProducers;
    private final int keys;

    /** How many batches a producer writes in a row, on average. */
    private final int meanBurst;

    private long producer = 1;

    /** The lowest epoch of new work. A producer that has expired continues with a new epoch. */
    private int lowestEpoch;

    Producers(Random random, Time time) {
        this.random = random;
        this.time = time;
        this.transactionalProducers = 1 + random.nextInt(4);
        this.meanBurst = 1 + random.nextInt(4);
        this.keys = 2 + random.nextInt(25);
    }

    /** Notes that the brokers may have forgotten every producer that has no open transaction. */
    void expire() {
        lowestEpoch += 100;
    }

    boolean mayRetry(Batch batch) {
        return !batch.kind().isMarker() && batch.producerEpoch() >= lowestEpoch;
    }

    Batch next(Judge written, int leaderEpoch) {
        if (random.nextInt(meanBurst) == 0) {
            producer = random.nextLong(Judge.NO_PRODUCER, transactionalProducers + 1L);
        }
        if (producer == Judge.NO_PRODUCER) {
            return plain(written, leaderEpoch);
        }
        List<Batch> own = written.batchesOf(producer);
        Optional<Batch> last = own.reversed().stream().findFirst();
        Optional<Batch> open = last.filter(batch -> batch.kind().isInTransaction());
        // A producer with a higher id has longer transactions.
        if (open.isPresent() && random.nextLong(producer) == 0) {
            return marker(open.get(), written, leaderEpoch);
        }
        Kind drawn = random.nextBoolean() ? Kind.COMMITTED : Kind.ABORTED;
        Kind kind = producer == IDEMPOTENT ? Kind.PLAIN : open.map(Batch::kind).orElse(drawn);
        int epoch = Math.max(last.map(Batch::producerEpoch).orElse(0), open.isPresent() ? 0 : lowestEpoch);
        int sequence = own.stream()
                .filter(batch -> batch.producerEpoch() == epoch && !batch.kind().isMarker())
                .mapToInt(batch -> batch.items().size())
                .sum();
        return new Batch(kind, producer, epoch, sequence, items(written.end(), leaderEpoch));
    }

    Batch plain(Judge written, int leaderEpoch) {
        return new Batch(Kind.PLAIN, Judge.NO_PRODUCER, -1, -1, items(written.end(), leaderEpoch));
    }

    /** Ends the transaction of a batch. Some aborts are timeouts, which fence the producer. */
    Batch marker(Batch open, Judge written, int leaderEpoch) {
        boolean aborts = open.kind() == Kind.ABORTED;
        int epoch = open.producerEpoch() + (aborts && random.nextInt(5) == 0 ? 1 : 0);
        Item item = new Item(written.end(), leaderEpoch, time.milliseconds(), "", "");
        return new Batch(aborts ? Kind.ABORT_MARKER : Kind.COMMIT_MARKER, open.producer(), epoch, -1, List.of(item));
    }

    private List<Item> items(long first, int leaderEpoch) {
        return LongStream.rangeClosed(first, first + random.nextInt(4))
                .mapToObj(offset -> new Item(
                        offset,
                        leaderEpoch,
                        time.milliseconds() + random.nextInt(-200, 200),
                        "k" + random.nextInt(keys),
                        random.nextInt(6) == 0 ? "" : offset + "@" + leaderEpoch))
                .toList();
    }

    /** Appends a batch as a leader does, and returns the offset of the acknowledgement. */
    static long send(Batch batch, PartitionLog log, int leaderEpoch) {
        AppendOrigin origin = batch.kind().isMarker() ? AppendOrigin.COORDINATOR : AppendOrigin.CLIENT;
        return log.appendAsLeader(encode(batch), leaderEpoch, origin, VerificationGuard.SENTINEL)
                .firstOffset();
    }

    private static MemoryRecords encode(Batch batch) {
        short epoch = (short) batch.producerEpoch();
        if (batch.kind().isMarker()) {
            ControlRecordType type =
                    batch.kind() == Kind.ABORT_MARKER ? ControlRecordType.ABORT : ControlRecordType.COMMIT;
            return MemoryRecords.withEndTransactionMarker(
                    batch.items().getFirst().timestamp(), batch.producer(), epoch, new EndTransactionMarker(type, 0));
        }
        SimpleRecord[] records = batch.items().stream()
                .map(item -> LogFixture.record(item.timestamp(), item.key(), Strings.emptyToNull(item.value())))
                .toArray(SimpleRecord[]::new);
        return batch.kind().isInTransaction()
                ? MemoryRecords.withTransactionalRecords(
                        Compression.NONE, batch.producer(), epoch, batch.sequence(), records)
                : LogFixture.idempotent(batch.producer(), epoch, batch.sequence(), records);
    }
}
