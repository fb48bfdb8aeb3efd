package io.regent.admin.dump;

import com.google.common.io.ByteStreams;
import io.regent.admin.output.Document;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * A cursor over the entries that an index had when it was opened. A missing file has none. Kafka's classes for indexes
 * would create the file, and trim it under a running broker. One thread.
 */
final class IndexFile implements Closeable {
    enum Kind {
        OFFSET(".index", 8),
        TIME(".timeindex", 12),
        TRANSACTION(".txnindex", 34);

        final String suffix;
        final int entryBytes;

        Kind(String suffix, int entryBytes) {
            this.suffix = suffix;
            this.entryBytes = entryBytes;
        }
    }

    /**
     * One entry of an index.
     *
     * @param value the position, timestamp or producer id that the index has for the offset
     * @param stableOffset present only in a transaction index
     */
    record Entry(long offset, long value, OptionalLong stableOffset, Document fields) {}

    private final Kind kind;
    private final Segment segment;
    private final Path file;
    private final boolean exists;
    private final long bytes;
    private final long entries;
    private final InputStream in;
    private long passed;
    private Optional<Entry> current = Optional.empty();

    IndexFile(Segment segment, Kind kind) throws IOException {
        this.kind = kind;
        this.segment = segment;
        file = Segment.sibling(segment.file(), kind.suffix);
        exists = Files.isRegularFile(file) && segment.baseOffset().isPresent();
        bytes = exists ? Files.size(file) : 0;
        entries = countEntries();
        in = open();
    }

    private InputStream open() throws IOException {
        return exists ? new BufferedInputStream(Files.newInputStream(file)) : InputStream.nullInputStream();
    }

    /** The entries end where the zeros of a preallocated file begin. Only the first entry can itself be all zeros. */
    private long countEntries() throws IOException {
        byte[] zeros = new byte[kind.entryBytes];
        long count = 0;
        try (InputStream all = open()) {
            for (long read = 1; read <= bytes / zeros.length; read++) {
                byte[] entry = all.readNBytes(zeros.length);
                if (entry.length == zeros.length && !Arrays.equals(entry, zeros)) {
                    count = read;
                } else if (read > 1) {
                    break;
                }
            }
        }
        return count;
    }

    /** Returns the next entry and moves past it, if it fulfils the condition. */
    Optional<Entry> takeIf(Predicate<Entry> condition) throws IOException {
        if (current.isEmpty() && passed < entries) {
            byte[] entry = new byte[kind.entryBytes];
            ByteStreams.readFully(in, entry);
            current = Optional.of(parse(ByteBuffer.wrap(entry)));
        }
        Optional<Entry> taken = current.filter(condition);
        if (taken.isPresent()) {
            current = Optional.empty();
            passed++;
        }
        return taken;
    }

    Optional<Entry> take() throws IOException {
        return takeIf(any -> true);
    }

    private Entry parse(ByteBuffer entry) {
        long base = segment.baseOffset().orElseThrow();
        return switch (kind) {
            case OFFSET -> entry(base + entry.getInt(), "position", entry.getInt());
            case TIME -> entry(base + entry.getInt(Long.BYTES), "timestamp", entry.getLong());
            case TRANSACTION -> {
                // A version precedes the four numbers.
                LongBuffer aborted = entry.position(Short.BYTES).asLongBuffer();
                yield new Entry(
                        aborted.get(2),
                        aborted.get(0),
                        OptionalLong.of(aborted.get(3)),
                        Document.of("producerId", aborted.get(0))
                                .with("firstOffset", aborted.get(1))
                                .with("lastOffset", aborted.get(2))
                                .with("lastStableOffset", aborted.get(3)));
            }
        };
    }

    private static Entry entry(long offset, String name, long value) {
        return new Entry(
                offset,
                value,
                OptionalLong.empty(),
                Document.of("offset", offset).with(name, value));
    }

    /** What is wrong with the file, given that each entry that matches a batch has been taken. */
    Optional<String> fault() throws IOException {
        Optional<Entry> unmatched = take();
        if (unmatched.isPresent()) {
            return Optional.of(
                    "Entry " + passed + " " + unmatched.get().fields() + " matches no batch of the segment.");
        }
        if (bytes % kind.entryBytes != 0 && !segment.isActive()) {
            return Optional.of(
                    "Its " + bytes + " bytes are no whole number of entries of " + kind.entryBytes + " bytes.");
        }
        boolean hasZeros = bytes / kind.entryBytes > Math.max(entries, 1);
        return hasZeros && !segment.isLast() && !segment.isInUse()
                ? Optional.of("Entry " + (entries + 1) + " consists of zeros, although the segment is closed.")
                : Optional.empty();
    }

    Path file() {
        return file;
    }

    boolean exists() {
        return exists;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
