package io.regent.lab.traffic.workload;

import io.regent.admin.common.Units;
import io.regent.lab.node.StoredLogs;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** The batches of a topic, as acknowledged or as stored, in constant space for each partition. One thread. */
final class Ledger {
    /** An odd number whose products spread over all bits. */
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private final long[] records;

    /** Sums, since connections see their acknowledgements in any order. */
    private final long[] digests;

    Ledger(int partitions) {
        records = new long[partitions];
        digests = new long[partitions];
    }

    /** The batches with a valid checksum in the files of one broker. */
    static Ledger storedIn(Path logDir, String topic, int partitions) {
        Ledger stored = new Ledger(partitions);
        new StoredLogs(logDir).scan(topic, partitions, (batch, partition) -> {
            if (batch.isValid()) {
                stored.add(partition, batch.baseOffset(), batch.countOrNull(), batch.checksum());
            }
        });
        return stored;
    }

    void add(int partition, long baseOffset, int count, long checksum) {
        long mixed = (baseOffset * SPREAD + checksum) * SPREAD;
        records[partition] += count;
        digests[partition] += mixed ^ (mixed >>> Integer.SIZE);
    }

    long records() {
        return LongStream.of(records).sum();
    }

    /** Describes the first partition in which a replica does not hold exactly these batches at these offsets. */
    Optional<String> differenceFrom(Ledger stored) {
        return IntStream.range(0, records.length)
                .filter(partition -> records[partition] != stored.records[partition]
                        || digests[partition] != stored.digests[partition])
                .mapToObj(partition ->
                        "partition " + partition + " holds " + Units.count(stored.records[partition], "record")
                                + (records[partition] == stored.records[partition]
                                        ? ", but not those that were acknowledged"
                                        : " instead of the " + Units.number(records[partition]) + " acknowledged"))
                .findFirst();
    }
}
