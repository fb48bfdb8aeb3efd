package io.regent.broker.network.decode;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Splits the byte stream of one connection into frames: a size of four bytes, then as many bytes.
 *
 * <p>Confined to the connection's event loop. A frame is copied to the heap, so records parsed from it stay valid as
 * long as they are referenced. Until it is complete, its bytes are kept in blocks of at most twice their
 * number, so a client cannot make the broker allocate memory by announcing a large size.
 */
public final class FrameAssembler {
    private static final int SIZE_BYTES = Integer.BYTES;
    /** One socket read. Blocks are outside the heap, where those of slow clients would make each collection long. */
    private static final int BLOCK_BYTES = 64 * 1024;

    /** Networks do not split a frame into pieces smaller than this. */
    private static final int TINY_PIECE_BYTES = 64;
    /** A client that writes a small request field by field needs fewer. */
    private static final int MAX_TINY_PIECES = 16;

    private final int minFrameBytes;
    private final int maxFrameBytes;
    private final String limitKey;
    private final List<ByteBuf> blocks = new ArrayList<>();
    private int sizeBytesSeen;
    private int size;
    private int bufferedBytes;
    private int filled;
    private int tinyPieces;

    public FrameAssembler(int maxFrameBytes) {
        this(1, maxFrameBytes, "socket.request.max.bytes");
    }

    private FrameAssembler(int minFrameBytes, int maxFrameBytes, String limitKey) {
        this.minFrameBytes = minFrameBytes;
        this.maxFrameBytes = maxFrameBytes;
        this.limitKey = limitKey;
    }

    /** For the frames of a SASL login, whose tokens may be empty. */
    public static FrameAssembler ofLogin(int maxFrameBytes) {
        return new FrameAssembler(0, maxFrameBytes, "sasl.server.max.receive.size");
    }

    /**
     * Consumes bytes from {@code in} up to the end of the next frame.
     *
     * @return the frame without its size, or null when more bytes are needed
     * @throws InvalidReceiveException when the size is invalid; the stream cannot be read any further
     */
    public ByteBuffer next(ByteBuf in) {
        tinyPieces = in.readableBytes() < TINY_PIECE_BYTES ? tinyPieces + 1 : 0;
        if (sizeBytesSeen < SIZE_BYTES && !readSize(in)) {
            return null;
        }
        if (in.readableBytes() < size - filled) {
            keep(in);
            return null;
        }
        ByteBuffer complete = ByteBuffer.allocate(size);
        blocks.forEach(block -> complete.put(block.nioBuffer()));
        in.readBytes(complete.array(), filled, size - filled);
        discard();
        return complete.rewind();
    }

    /** Frees the unfinished frame; required when the connection closes. */
    public void discard() {
        sizeBytesSeen = 0;
        size = 0;
        blocks.forEach(ByteBuf::release);
        blocks.clear();
        bufferedBytes = 0;
        filled = 0;
        tinyPieces = 0;
    }

    /** How many frames begin in these bytes, up to {@code max}. It consumes nothing. */
    public static int framesIn(ByteBuf in, int max) {
        int frames = 0;
        for (long at = in.readerIndex(); frames < max && at + SIZE_BYTES <= in.writerIndex(); frames++) {
            at += SIZE_BYTES + in.getUnsignedInt((int) at);
        }
        return frames;
    }

    /** Memory that the unfinished frame takes. */
    public int bufferedBytes() {
        return bufferedBytes;
    }

    /** The size that the unfinished frame will have. */
    public int announcedBytes() {
        return size;
    }

    /** How many bytes the unfinished frame lacks; 0 until its size is known. */
    public int missingBytes() {
        return sizeBytesSeen < SIZE_BYTES ? 0 : size - filled;
    }

    /**
     * The api key of the frame that {@code in} begins or continues, if it has arrived and is one. It consumes only the
     * frame's size, so that the caller can decide before any memory is taken.
     *
     * @throws InvalidReceiveException when the size is invalid
     */
    public Optional<ApiKeys> apiKey(ByteBuf in) {
        if (!readSize(in) || filled + in.readableBytes() < Short.BYTES) {
            return Optional.empty();
        }
        int id = (byteAt(0, in) << Byte.SIZE) | byteAt(1, in);
        return ApiKeys.hasId(id) ? Optional.of(ApiKeys.forId(id)) : Optional.empty();
    }

    private int byteAt(int index, ByteBuf in) {
        return index < filled
                ? blocks.getFirst().getUnsignedByte(index)
                : in.getUnsignedByte(in.readerIndex() + index - filled);
    }

    /** Whether the unfinished frame arrives a few bytes at a time. */
    public boolean trickles() {
        return tinyPieces > MAX_TINY_PIECES;
    }

    private boolean readSize(ByteBuf in) {
        while (sizeBytesSeen < SIZE_BYTES && in.isReadable()) {
            size = (size << Byte.SIZE) | in.readUnsignedByte();
            sizeBytesSeen++;
        }
        if (sizeBytesSeen < SIZE_BYTES) {
            return false;
        }
        if (size < minFrameBytes) {
            throw new InvalidReceiveException("invalid frame size " + size);
        }
        if (size > maxFrameBytes) {
            throw new InvalidReceiveException(
                    "a frame of " + size + " bytes exceeds " + limitKey + "=" + maxFrameBytes);
        }
        return true;
    }

    private void keep(ByteBuf in) {
        while (in.isReadable()) {
            if (filled == bufferedBytes) {
                // The first block has room for the api key.
                int bytes = Math.min(
                        size - filled, Math.clamp(Math.max(in.readableBytes(), filled), Short.BYTES, BLOCK_BYTES));
                blocks.add(in.alloc().directBuffer(bytes, bytes));
                bufferedBytes += bytes;
            }
            ByteBuf block = blocks.getLast();
            int taken = Math.min(block.writableBytes(), in.readableBytes());
            block.writeBytes(in, taken);
            filled += taken;
        }
    }
}
