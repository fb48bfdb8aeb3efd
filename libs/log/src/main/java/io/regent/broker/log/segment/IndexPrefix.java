package io.regent.broker.log.segment;

import java.io.File;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.CRC32C;

/** The length and the checksum of the first entries of an index file. */
public record IndexPrefix(int bytes, int checksum) {
    private static final int CHUNK_BYTES = 64 * 1024;

    /** Reads the start of a file. The result is shorter than requested if the file is, or if it cannot be opened. */
    public static IndexPrefix read(File index, int bytes) throws IOException {
        if (bytes == 0) {
            return new IndexPrefix(0, 0);
        }
        try (InputStream in = new FileInputStream(index)) {
            CRC32C checksum = new CRC32C();
            byte[] chunk = new byte[Math.min(bytes, CHUNK_BYTES)];
            int total = 0;
            int count;
            do {
                count = in.readNBytes(chunk, 0, Math.min(chunk.length, bytes - total));
                checksum.update(chunk, 0, count);
                total += count;
            } while (count > 0);
            return new IndexPrefix(total, (int) checksum.getValue());
        } catch (FileNotFoundException e) {
            return new IndexPrefix(0, 0);
        }
    }

    public boolean begins(File index) throws IOException {
        return equals(read(index, bytes));
    }
}
