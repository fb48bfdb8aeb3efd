package io.regent.broker.log.disk;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that holds a little space for the moment when something else has filled the disk. Its content has no meaning.
 *
 * <p>Even without this file, a broker with a full disk can start, serve reads and delete topics. Only its very first
 * start needs free space, to write {@code meta.properties}. A log directory still goes offline if the disk's last free
 * block is taken just before the broker writes to an index.
 */
final class Ballast {
    private static final Logger LOG = LoggerFactory.getLogger(Ballast.class);
    private static final long MAX_BYTES = 16 << 20;
    private static final int BLOCK_BYTES = 64 << 10;

    /** A disk with more free space gets no ballast yet, which spares most tests and laptops the write. */
    private static final long NEEDED_BELOW_BYTES = 4L << 30;

    private final File file;

    Ballast(File logDir) {
        this.file = new File(logDir, ".ballast");
    }

    static long bytesFor(long reserveBytes) {
        return Math.min(reserveBytes / 4, MAX_BYTES);
    }

    void createIfNeeded(long freeBytes, long reserveBytes) {
        if (freeBytes >= NEEDED_BELOW_BYTES
                || freeBytes / 2 < reserveBytes
                || file.length() >= bytesFor(reserveBytes)) {
            return;
        }
        byte[] block = new byte[BLOCK_BYTES];
        try (OutputStream out = Files.newOutputStream(file.toPath())) {
            for (long written = 0; written < bytesFor(reserveBytes); written += block.length) {
                // Zeros would take no space on a file system that compresses.
                ThreadLocalRandom.current().nextBytes(block);
                out.write(block);
            }
        } catch (IOException e) {
            LOG.debug("Cannot write {}; the next check tries again", file, e);
        }
    }

    /** Deletes the file, and returns whether there was one. */
    boolean release() {
        boolean deleted = file.delete();
        if (deleted) {
            LOG.warn("Deleted {} to make room on a full disk. The broker writes it again when space is free", file);
        }
        return deleted;
    }
}
