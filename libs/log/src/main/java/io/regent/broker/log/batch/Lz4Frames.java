package io.regent.broker.log.batch;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;

/** Reads the frame format of lz4 for a {@link Decompressor}. Stateless. */
final class Lz4Frames {
    private static final int MAGIC = 0x184D2204;
    private static final int VERSION_1_WITH_INDEPENDENT_BLOCKS = 0x60;
    private static final int BLOCK_CHECKSUMS = 0x10;
    private static final int CONTENT_SIZE = 0x08;
    private static final int CONTENT_CHECKSUM = 0x04;
    private static final int OPTIONS = BLOCK_CHECKSUMS | CONTENT_SIZE | CONTENT_CHECKSUM;
    private static final int BLOCK_SIZE_BITS = 0x70;
    private static final int SMALLEST_BLOCK_SIZE = 0x40;

    private static final LZ4SafeDecompressor BLOCKS =
            LZ4Factory.fastestInstance().safeDecompressor();
    private static final XXHash32 CHECKSUM = XXHashFactory.fastestInstance().hash32();

    private Lz4Frames() {}

    /**
     * Decompresses {@code in} into {@code out}, advancing both direct buffers.
     *
     * @return whether a whole frame was read
     */
    static boolean decompress(ByteBuffer in, ByteBuffer out) {
        if (in.order(ByteOrder.LITTLE_ENDIAN).getInt() != MAGIC) {
            return false;
        }
        int descriptor = in.position();
        int flags = in.get();
        int blockSize = in.get();
        // Like Kafka's stream, this compares neither the size nor the checksum of the content.
        skip(in, (flags & CONTENT_SIZE) == 0 ? 0 : Long.BYTES);
        byte checksum = (byte) (CHECKSUM.hash(in, descriptor, in.position() - descriptor, 0) >> 8);
        if (in.get() != checksum
                || (flags & ~OPTIONS) != VERSION_1_WITH_INDEPENDENT_BLOCKS
                || (blockSize & ~BLOCK_SIZE_BITS) != 0
                || blockSize < SMALLEST_BLOCK_SIZE) {
            return false;
        }
        int maxBlockBytes = 1 << (8 + 2 * (blockSize >> 4));
        for (int header = in.getInt(); header != 0; header = in.getInt()) {
            int from = in.position();
            if (!readBlock(header, maxBlockBytes, in, out)) {
                return false;
            }
            if ((flags & BLOCK_CHECKSUMS) != 0 && CHECKSUM.hash(in, from, in.position() - from, 0) != in.getInt()) {
                return false;
            }
        }
        skip(in, (flags & CONTENT_CHECKSUM) == 0 ? 0 : Integer.BYTES);
        return true;
    }

    /** @param header the block's length, with the highest bit set if it is not compressed */
    private static boolean readBlock(int header, int maxBlockBytes, ByteBuffer in, ByteBuffer out) {
        int length = header & Integer.MAX_VALUE;
        if (length > maxBlockBytes || length > in.remaining()) {
            return false;
        }
        int written = length;
        if (header < 0) {
            out.put(out.position(), in, in.position(), length);
        } else {
            written = BLOCKS.decompress(
                    in, in.position(), length, out, out.position(), Math.min(maxBlockBytes, out.remaining()));
        }
        skip(in, length);
        skip(out, written);
        // Decline an empty block, because Kafka's stream treats it as the end of the frame.
        return written > 0;
    }

    private static void skip(ByteBuffer buffer, int bytes) {
        buffer.position(buffer.position() + bytes);
    }
}
