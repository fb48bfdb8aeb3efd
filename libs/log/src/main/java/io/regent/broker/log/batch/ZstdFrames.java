package io.regent.broker.log.batch;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdDecompressCtx;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Reads frames of zstd for a {@link Decompressor}, with one context. It uses zstd's streaming interface, as Kafka does:
 * decompression in one call does not check the sizes of window and blocks.
 */
final class ZstdFrames {
    private static final int MAGIC = 0xFD2FB528;
    private static final int SINGLE_SEGMENT = 0x20;

    /**
     * The largest accepted window is 8 MB, which level 19 uses. A limit is needed because the context keeps a buffer of
     * that size.
     */
    private static final int MAX_WINDOW_DESCRIPTOR = (23 - 10) << 3;

    /**
     * The size of the first read by Kafka's stream. A frame that is known to fit into the first read is decompressed in
     * one call.
     */
    private static final int FIRST_READ_BYTES = 16 * 1024;

    private final ZstdDecompressCtx context = new ZstdDecompressCtx();

    /**
     * Decompresses {@code in} into {@code out}, advancing both direct buffers.
     *
     * @return whether a whole frame was read
     */
    boolean decompress(ByteBuffer in, ByteBuffer out) {
        if (in.order(ByteOrder.LITTLE_ENDIAN).getInt(in.position()) != MAGIC
                || !hasSmallWindow(in)
                || out.remaining() < FIRST_READ_BYTES) {
            return false;
        }
        context.reset();
        int limit = out.limit();
        return context.decompressDirectByteBufferStream(out.limit(out.position() + FIRST_READ_BYTES), in)
                || context.decompressDirectByteBufferStream(out.limit(limit), in);
    }

    private static boolean hasSmallWindow(ByteBuffer in) {
        int header = in.position() + Integer.BYTES;
        if ((in.get(header) & SINGLE_SEGMENT) == 0) {
            return Byte.toUnsignedInt(in.get(header + 1)) <= MAX_WINDOW_DESCRIPTOR;
        }
        long contentBytes = Zstd.getFrameContentSize(in);
        return contentBytes > 0 && contentBytes <= Decompressor.BUFFER_BYTES;
    }
}
