package io.regent.it.storage.mishap;

import java.util.stream.IntStream;

/** What a row's topic holds. Unless a constant says otherwise, that is 500 records in five segments. */
enum Content {
    PLAIN,
    /** A segment is larger than what the scenes' quota allows in one burst. */
    BULKY,
    /** Each of the fifty batches has its own segment. */
    FRAGMENTED,
    /** DeleteRecords has removed the two oldest segments. */
    TRIMMED,
    /** The cleaner has removed one record of each batch. */
    COMPACTED,
    /**
     * As {@link #COMPACTED}. The cleaner has also removed the oldest segment's last batch, and merged pairs of
     * segments.
     */
    MERGED,
    /** Transactions have three batches, and some span two segments. The middle segment has an abort marker. */
    TRANSACTIONAL,
    /**
     * A group has consumed the first of two records in each of 15 partitions. The steps change the group's partition of
     * {@code __consumer_offsets}, which has these commits in five segments.
     */
    OFFSETS;

    static final int BATCHES = 50;
    static final int BATCH_RECORDS = 10;
    static final int RECORDS = BATCHES * BATCH_RECORDS;
    static final int TRANSACTION_BATCHES = 3;
    static final int TRIMMED_RECORDS = 200;
    static final int COMMITS = 15;

    boolean isCompacted() {
        return this == COMPACTED || this == MERGED;
    }

    int partitions() {
        return this == OFFSETS ? COMMITS : 1;
    }

    /** Returns a size with room for whole batches and a few markers, so that all products roll at the same offsets. */
    int segmentBytes() {
        int batchBytes = 61 + BATCH_RECORDS * (valueBytes() + 13);
        return (this == FRAGMENTED ? 1 : 10) * batchBytes + batchBytes / 2;
    }

    private int valueBytes() {
        return this == BULKY ? 20_000 : 100;
    }

    String keyOf(int record) {
        return "%04d".formatted(hasSharedKey(record) ? 0 : record);
    }

    private boolean hasSharedKey(int record) {
        return record % BATCH_RECORDS == 0 || (this == MERGED && record / BATCH_RECORDS == 9);
    }

    String valueOf(int record) {
        return "<%03d".formatted(record) + ".".repeat(valueBytes() - 5) + ">";
    }

    static boolean isAborted(int transaction) {
        return transaction % 5 == 1;
    }

    /** Whether no consumer may receive this record, because it is aborted or deleted. */
    boolean forbids(int record) {
        return (this == TRANSACTIONAL && isAborted(record / BATCH_RECORDS / TRANSACTION_BATCHES))
                || (this == TRIMMED && record < TRIMMED_RECORDS);
    }

    /** Whether a consumer should receive this record. A value that a later one replaces is not required. */
    boolean requires(int record) {
        if (this == OFFSETS) {
            return record < COMMITS;
        }
        return !forbids(record) && !(isCompacted() && hasSharedKey(record));
    }

    int requiredRecords() {
        return (int) IntStream.range(0, RECORDS).filter(this::requires).count();
    }
}
