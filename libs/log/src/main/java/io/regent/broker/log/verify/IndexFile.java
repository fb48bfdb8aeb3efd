package io.regent.broker.log.verify;

import com.google.common.collect.ImmutableMap;
import com.google.common.util.concurrent.Uninterruptibles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.Utils;

/**
 * A cursor over the entries of an index. A missing file has none. Kafka's classes for indexes would create the file,
 * map it, and trim it under a running broker. Used by one thread.
 */
public final class IndexFile implements Closeable {
    private static final int ENTRIES_PER_READ = 1024;

    /** How long a running broker may take to write an entry after its batch. */
    private static final Duration WRITE_TIME = Duration.ofMillis(200);

    public enum Kind {
        OFFSET(".index", 8),
        TIME(".timeindex", 12),
        TRANSACTION(".txnindex", 34);

        public final String suffix;
        final int entryBytes;

        Kind(String suffix, int entryBytes) {
            this.suffix = suffix;
            this.entryBytes = entryBytes;
        }
    }

    /** One entry. In a transaction index, a version precedes its four numbers. */
    public record Entry(Kind kind, long baseOffset, ByteBuffer bytes) {
        /** The offset by which the index is sorted. */
        public long offset() {
            return switch (kind) {
                case OFFSET -> baseOffset + bytes.getInt(0);
                case TIME -> baseOffset + bytes.getInt(Long.BYTES);
                case TRANSACTION -> bytes.getLong(Short.BYTES + 2 * Long.BYTES);
            };
        }

        /** The position, timestamp or producer id that the index has for the offset. */
        long value() {
            return switch (kind) {
                case OFFSET -> bytes.getInt(Integer.BYTES);
                case TIME -> bytes.getLong(0);
                case TRANSACTION -> bytes.getLong(Short.BYTES);
            };
        }

        short version() {
            return bytes.getShort(0);
        }

        long firstOffset() {
            return bytes.getLong(Short.BYTES + Long.BYTES);
        }

        long stableOffset() {
            return bytes.getLong(Short.BYTES + 3 * Long.BYTES);
        }

        boolean isZeros() {
            return bytes.equals(ByteBuffer.allocate(kind.entryBytes));
        }

        /** The fields by their names, in their order. */
        public ImmutableMap<String, Long> fields() {
            return switch (kind) {
                case OFFSET -> ImmutableMap.of("offset", offset(), "position", value());
                case TIME -> ImmutableMap.of("offset", offset(), "timestamp", value());
                case TRANSACTION ->
                    ImmutableMap.of(
                            "producerId",
                            value(),
                            "firstOffset",
                            firstOffset(),
                            "lastOffset",
                            offset(),
                            "lastStableOffset",
                            stableOffset());
            };
        }
    }

    private final Path file;
    private final Kind kind;
    private final long baseOffset;
    private Optional<FileChannel> channel = Optional.empty();
    private Optional<String> readFailure = Optional.empty();
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private long bufferStart;
    private long bytes;
    private long passed;

    public IndexFile(Path file, Kind kind, long baseOffset) throws IOException {
        this.file = file;
        this.kind = kind;
        this.baseOffset = baseOffset;
        bytes = presentBytes();
    }

    private long presentBytes() throws IOException {
        if (channel.isEmpty() && Files.isRegularFile(file)) {
            channel = Optional.of(FileChannel.open(file));
        }
        return channel.isPresent() ? channel.get().size() : 0;
    }

    /** Ignores the file behind this length. */
    public void limitTo(long length) {
        bytes = Math.min(bytes, length);
    }

    /** Ignores the last entries, as far as they name this offset or later ones. */
    public void limitBelow(long offset) {
        while (passed < entries()
                && last().filter(entry -> entry.offset() >= offset).isPresent()) {
            bytes -= kind.entryBytes;
        }
    }

    /**
     * Ignores the zeros of a preallocated file. Only the first entry can itself be all zeros.
     *
     * @param isGrowing whether a broker may be writing, so that it means nothing if entries follow the zeros
     */
    void ignorePadding(boolean isGrowing) {
        long count = kind == Kind.TRANSACTION ? entries() : 0;
        for (long index = count; index < entries() && !(isGrowing && index > Math.max(count, 1)); index++) {
            if (!at(index).isZeros()) {
                count = index + 1;
            }
        }
        if (isGrowing || bytes % kind.entryBytes == 0) {
            bytes = count * kind.entryBytes;
        }
    }

    /**
     * Adds the next entry that a running broker has written since the file was opened, unless it lies beyond an offset.
     *
     * @param waits whether the broker must be about to write it
     */
    void extend(boolean waits, long offset) throws IOException {
        if (passed < entries()) {
            return;
        }
        if (waits && presentBytes() < bytes + kind.entryBytes) {
            Uninterruptibles.sleepUninterruptibly(WRITE_TIME);
        }
        if (presentBytes() >= bytes + kind.entryBytes) {
            bytes += kind.entryBytes;
            limitBelow(offset + 1);
        }
    }

    /** Returns the next entry and moves past it, if it fulfils the condition. */
    Optional<Entry> takeIf(Predicate<Entry> condition) {
        Optional<Entry> taken = passed < entries() ? Optional.of(at(passed)).filter(condition) : Optional.empty();
        if (taken.isPresent()) {
            passed++;
        }
        return taken;
    }

    public Optional<Entry> take() {
        return takeIf(any -> true);
    }

    Optional<Entry> last() {
        return entries() == 0 ? Optional.empty() : Optional.of(at(entries() - 1));
    }

    private long entries() {
        return bytes / kind.entryBytes;
    }

    /** What cannot be read appears as zeros. */
    private Entry at(long index) {
        long position = index * kind.entryBytes;
        if (position < bufferStart || position >= bufferStart + buffer.capacity()) {
            long first = index - index % ENTRIES_PER_READ;
            bufferStart = first * kind.entryBytes;
            buffer = ByteBuffer.allocate((int) Math.min(ENTRIES_PER_READ, entries() - first) * kind.entryBytes);
            try {
                Utils.readFully(channel.orElseThrow(), buffer, bufferStart);
            } catch (IOException e) {
                readFailure = Optional.of("It cannot be read: " + e.getMessage());
            }
        }
        return new Entry(kind, baseOffset, buffer.slice((int) (position - bufferStart), kind.entryBytes));
    }

    /** Returns a sentence about the entry that was taken last. */
    String sentence(Entry taken, String predicate) {
        return "Entry " + passed + " " + (taken.isZeros() ? "consists of zeros" : taken.fields() + " " + predicate)
                + ".";
    }

    /** What is wrong with the file, given that each entry that matches a batch has been taken. */
    Optional<String> fault() {
        Optional<String> unmatched = take().map(entry -> sentence(entry, "matches no batch of the segment"));
        if (readFailure.isEmpty() && unmatched.isEmpty() && bytes % kind.entryBytes != 0) {
            return Optional.of(
                    "Its " + bytes + " bytes are no whole number of entries of " + kind.entryBytes + " bytes.");
        }
        return readFailure.or(() -> unmatched);
    }

    public Path file() {
        return file;
    }

    public boolean exists() {
        return channel.isPresent();
    }

    public long bytes() {
        return bytes;
    }

    @Override
    public void close() throws IOException {
        if (channel.isPresent()) {
            channel.get().close();
        }
    }
}
