package io.regent.broker.log.batch;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** Reads gzip without optional header fields for a {@link Decompressor}, with one inflater. */
final class GzipFrames {
    /** The magic number, the method deflate, and no flags. */
    private static final int START = 0x00088B1F;

    private static final int HEADER_BYTES = 10;

    private final Inflater inflater = new Inflater(true);
    private final CRC32 checksum = new CRC32();

    /**
     * Decompresses {@code in} into {@code out}, advancing both direct buffers.
     *
     * @return whether a whole frame was read
     */
    boolean decompress(ByteBuffer in, ByteBuffer out) throws DataFormatException {
        if (in.order(ByteOrder.LITTLE_ENDIAN).getInt(in.position()) != START) {
            return false;
        }
        int from = out.position();
        try {
            inflater.setInput(in.position(in.position() + HEADER_BYTES));
            int length = inflater.inflate(out);
            checksum.update(out.slice(from, length));
            return inflater.finished() && in.getInt() == (int) checksum.getValue() && in.getInt() == length;
        } finally {
            // The reset also drops the inflater's reference to the request's buffer.
            inflater.reset();
            checksum.reset();
        }
    }
}
