package io.regent.broker.log.segment;

import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.File;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;

/**
 * Replaces the content of an index file that is not mapped. For a small segment, mapping and resizing its indexes would
 * cost more than checking its records. Used by one thread. It flushes nothing to the disk.
 */
public final class IndexWriter implements Closeable {
    private static final int PAGE_BYTES = 4096;
    private static final int FULL_BELOW_BYTES = 1 << 20;

    /** A multiple of the entry sizes of both indexes. */
    private static final int WHOLE_ENTRIES_BYTES = 24;

    private final int keptBytes;
    private final FileChannel channel;
    private final DataOutputStream entries;

    /** @param keptBytes the length of the entries that stay at the start of the file */
    public IndexWriter(File file, int keptBytes) throws IOException {
        this.keptBytes = keptBytes;
        // The file is overwritten and not emptied first, because ext4 starts to write an emptied file when it is
        // closed.
        this.channel = FileChannel.open(file.toPath(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (keptBytes > 0) {
            channel.position(keptBytes);
        }
        this.entries = new DataOutputStream(new BufferedOutputStream(new WhileThereIsRoom(file)));
    }

    /**
     * Drops the entries for which a full disk has no room, so that the broker can start. A short offset index only
     * slows lookups, and {@code TimeIndexChecks} rebuilds a short time index before it is trusted.
     */
    private final class WhileThereIsRoom extends FilterOutputStream {
        private final File file;
        private boolean full;

        WhileThereIsRoom(File file) {
            super(Channels.newOutputStream(channel));
            this.file = file;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                if (!full) {
                    out.write(bytes, offset, length);
                }
            } catch (IOException e) {
                full = file.getTotalSpace() > 0 && file.getUsableSpace() < FULL_BELOW_BYTES;
                if (!full) {
                    throw e;
                }
            }
        }
    }

    /** Returns the stream for the entries; see {@link IndexBuilder}. */
    public DataOutputStream entries() {
        return entries;
    }

    /** Ends the file after the last entry, because whoever maps an index takes all of the file for entries. */
    @Override
    public void close() throws IOException {
        try (channel) {
            int size = keptBytes + entries.size();
            // To overwrite a part of a page, the kernel would first read that page from the disk.
            entries.write(new byte[Math.floorMod(-size, PAGE_BYTES)]);
            entries.flush();
            long written = channel.position();
            channel.truncate(written >= size ? size : written - written % WHOLE_ENTRIES_BYTES);
        }
    }
}
