package io.regent.broker.log.segment;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.AbortedTxn;
import org.apache.kafka.storage.internals.log.TransactionIndex;

/**
 * Reads an open transaction index from an offset on. Any thread may call it. Kafka's class always begins with the first
 * entry, and makes two system calls for each.
 *
 * <p>It uses the index's own channel. That survives a rename, needs no further descriptor, and its position tells how
 * long the file must be.
 */
public final class TransactionIndexReader {
    /** An entry is a version and four numbers. */
    public static final int ENTRY_BYTES = Short.BYTES + 4 * Long.BYTES;

    /** These entries fill about one page. */
    private static final int ENTRIES_PER_READ = 120;

    private static final Method CHANNEL = channelMethod();

    private TransactionIndexReader() {}

    /**
     * Passes the entries to a reader in their order, until it returns true. It may skip those whose markers lie below
     * the offset. A closed index has no entries.
     *
     * @return whether the reader has returned true
     * @throws KafkaException if the file cannot be read or has become shorter, or an entry has an unknown version
     */
    public static boolean readFrom(TransactionIndex index, long offset, Predicate<AbortedTxn> reader) {
        try {
            if (!(CHANNEL.invoke(index) instanceof FileChannel file)) {
                return false;
            }
            long count = file.position() / ENTRY_BYTES;
            for (long at = shortlyBefore(offset, file, count); at < count; at += ENTRIES_PER_READ) {
                for (AbortedTxn entry : entries(file, at, (int) Math.min(ENTRIES_PER_READ, count - at))) {
                    if (reader.test(entry)) {
                        return true;
                    }
                }
            }
            return false;
        } catch (IOException e) {
            throw new KafkaException("Cannot read " + index.file(), e);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Cannot get the channel of " + index.file(), e);
        }
    }

    /**
     * Bisects the entries, which are sorted by the offsets of their markers. To skip any, it needs two neighbours that
     * begin before their markers, so that neither a damaged entry nor a page of zeros hides others.
     */
    private static long shortlyBefore(long offset, FileChannel file, long count) throws IOException {
        long low = 0;
        long high = count;
        while (high - low > ENTRIES_PER_READ) {
            long middle = (low + high) / 2;
            if (entries(file, middle, 2).stream()
                    .allMatch(entry -> entry.firstOffset() < entry.lastOffset() && entry.lastOffset() < offset)) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static List<AbortedTxn> entries(FileChannel file, long first, int count) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(count * ENTRY_BYTES);
        Utils.readFully(file, bytes, first * ENTRY_BYTES);
        if (bytes.hasRemaining()) {
            throw new KafkaException("A transaction index has become shorter");
        }
        List<AbortedTxn> entries = new ArrayList<>(count);
        bytes.flip();
        while (bytes.hasRemaining()) {
            if (bytes.getShort() > AbortedTxn.CURRENT_VERSION) {
                throw new KafkaException("An entry of a transaction index has an unknown version");
            }
            entries.add(new AbortedTxn(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.getLong()));
        }
        return entries;
    }

    private static Method channelMethod() {
        try {
            Method method = TransactionIndex.class.getDeclaredMethod("channelOrNull");
            method.setAccessible(true);
            return method;
        } catch (NoSuchMethodException e) {
            throw new LinkageError("Kafka's transaction index has changed", e);
        }
    }
}
