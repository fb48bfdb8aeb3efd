package io.regent.broker.log.batch;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.xerial.snappy.Snappy;

/**
 * Reads snappy for a {@link Decompressor}: the chunks of snappy-java, or the single block that librdkafka writes.
 * Stateless.
 */
final class SnappyFrames {
    private static final long MAGIC = 0x82534E4150505900L;

    /** The version of the format, and the oldest one that can read it. */
    private static final long VERSIONS = 0x00000001_00000001L;

    private SnappyFrames() {}

    /**
     * Decompresses {@code in} into {@code out}, advancing both direct buffers.
     *
     * @return whether a whole frame was read
     */
    static boolean decompress(ByteBuffer in, ByteBuffer out) throws IOException {
        if (in.getLong(in.position()) != MAGIC) {
            return readBlock(in.remaining(), in, out);
        }
        boolean isValid = in.position(in.position() + Long.BYTES).getLong() == VERSIONS;
        while (isValid && in.hasRemaining()) {
            isValid = readBlock(in.getInt(), in, out);
        }
        return isValid;
    }

    private static boolean readBlock(int length, ByteBuffer in, ByteBuffer out) throws IOException {
        ByteBuffer block = in.slice(in.position(), length);
        // Check the length first: the native code writes as many bytes as the block declares, even beyond the buffer.
        int announced = Snappy.uncompressedLength(block);
        if (announced <= 0 || announced > out.remaining()) {
            return false;
        }
        out.position(out.position() + Snappy.uncompress(block, out.slice()));
        in.position(in.position() + length);
        return true;
    }
}
