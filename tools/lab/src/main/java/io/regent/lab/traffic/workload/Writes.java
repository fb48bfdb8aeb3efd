package io.regent.lab.traffic.workload;

import io.regent.admin.common.Units;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.record.CompressionType;

/**
 * The Produce requests of a workload. Each connection has one in flight.
 *
 * @param partitions of the topic
 * @param batches in a request, each for another partition
 * @param records in a batch
 * @param valueBytes of a record
 * @param rotating whether a connection writes to all partitions of its broker in turn, or always to the same
 * @param acksOne whether the requests have {@code acks=1} and no idempotence. Otherwise they are idempotent and have
 *     {@code acks=all}.
 */
record Writes(
        int connections,
        int partitions,
        int batches,
        int records,
        int valueBytes,
        CompressionType codec,
        boolean rotating,
        boolean acksOne) {
    static final Writes SMALL = new Writes(32, 6, 1, 1, 100, CompressionType.NONE, false);
    static final Writes SMALL_ACKS_ONE = SMALL.withAcksOne();
    static final Writes WIDE = new Writes(3, 600, 50, 7, 100, CompressionType.NONE, true);
    static final Writes SCATTERED = new Writes(1, 1_000, 1, 1, 100, CompressionType.NONE, true);
    static final Writes BACKLOG = new Writes(1, 1, 1, 312, 200, CompressionType.NONE, false);
    static final Writes KILOBYTES = new Writes(6, 6, 1, 16, 1_000, CompressionType.NONE, false);

    /** Creates idempotent writes with {@code acks=all}. */
    Writes(
            int connections,
            int partitions,
            int batches,
            int records,
            int valueBytes,
            CompressionType codec,
            boolean rotating) {
        this(connections, partitions, batches, records, valueBytes, codec, rotating, false);
    }

    private Writes withAcksOne() {
        return new Writes(connections, partitions, batches, records, valueBytes, codec, rotating, true);
    }

    static Writes single(int partitions) {
        return new Writes(1, partitions, 1, 1, 100, CompressionType.NONE, false);
    }

    /** One request to each broker, with a record for its share of the partitions. */
    static Writes everyPartition(int partitions, int brokers) {
        return new Writes(brokers, partitions, Math.ceilDiv(partitions, brokers), 1, 100, CompressionType.NONE, true);
    }

    /** What a Java producer sends to three brokers: a batch for each partition of a broker, in requests under 1 MB. */
    static Writes messages(int recordsInBatch) {
        return new Writes(
                3,
                100,
                Math.min(Math.ceilDiv(100, 3), 1_000 / recordsInBatch),
                recordsInBatch,
                1_024,
                CompressionType.NONE,
                true);
    }

    /** Batches of 64 KB before compression. */
    static Writes large(CompressionType codec) {
        return new Writes(6, 6, 1, BACKLOG.records, BACKLOG.valueBytes, codec, false);
    }

    /**
     * The partitions of each request that a connection repeats. Partition p is led by the broker with the index p %
     * brokers.
     */
    List<List<Integer>> requestsOf(int connection, int brokers) {
        if (!rotating) {
            return List.of(List.of(connection % partitions));
        }
        List<Integer> led = IntStream.range(0, partitions)
                .filter(partition -> partition % brokers == connection % brokers)
                .boxed()
                .toList();
        return IntStream.range(0, Math.ceilDiv(led.size(), batches))
                .mapToObj(request -> led.subList(request * batches, Math.min(led.size(), (request + 1) * batches)))
                .toList();
    }

    /** The bytes of the values in a request, before compression. */
    long payloadBytes() {
        return (long) batches * records * valueBytes;
    }

    String description() {
        return Units.count(connections, "connection") + ", a request has " + Units.count(records, "record") + " of "
                + valueBytes + " B" + (codec == CompressionType.NONE ? "" : " in " + codec.name) + " for "
                + (partitions == 1 ? "" : (batches == 1 ? "" : "each of ") + batches + " of ")
                + Units.count(partitions, "partition") + (acksOne ? "; acks=1" : "");
    }
}
