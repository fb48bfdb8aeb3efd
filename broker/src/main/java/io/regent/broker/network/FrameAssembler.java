package io.regent.broker.network;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.apache.kafka.common.network.InvalidReceiveException;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Cuts the byte stream of one connection into frames: a size of four bytes, then as many bytes.
 *
 * <p>Confined to the connection's event loop. A frame is copied to the heap, so records parsed from it stay valid as
 * long as they are referenced. The array grows with the bytes received, to at most twice their number, so a client
 * cannot make the broker allocate memory by announcing a large size.
 */
final class FrameAssembler {
    private static final int SIZE_BYTES = Integer.BYTES;
    private static final byte[] EMPTY = {};

    /** No network cuts a frame into pieces of less. */
    private static final int TINY_PIECE_BYTES = 64;
    /** A client that writes a small request field by field needs fewer. */
    private static final int MAX_TINY_PIECES = 16;

    private final int maxFrameBytes;
    private int sizeBytesSeen;
    private int size;
    private byte[] frame = EMPTY;
    private int filled;
    private int tinyPieces;

    FrameAssembler(int maxFrameBytes) {
        this.maxFrameBytes = maxFrameBytes;
    }

    /**
     * Consumes bytes from {@code in} up to the end of the next frame.
     *
     * @return the frame without its size, or null when more bytes are needed
     * @throws InvalidReceiveException when the size is invalid; the stream cannot be read any further
     */
    ByteBuffer next(ByteBuf in) {
        tinyPieces = in.readableBytes() < TINY_PIECE_BYTES ? tinyPieces + 1 : 0;
        if (sizeBytesSeen < SIZE_BYTES && !readSize(in)) {
            return null;
        }
        int arrived = Math.min(size - filled, in.readableBytes());
        ensureRoomFor(arrived);
        in.readBytes(frame, filled, arrived);
        filled += arrived;
        if (filled < size) {
            return null;
        }
        ByteBuffer complete = ByteBuffer.wrap(frame, 0, size);
        discard();
        return complete;
    }

    /** Forgets the unfinished frame. */
    void discard() {
        sizeBytesSeen = 0;
        size = 0;
        frame = EMPTY;
        filled = 0;
        tinyPieces = 0;
    }

    /** How many frames begin in these bytes, up to {@code max}. It consumes nothing. */
    static int framesIn(ByteBuf in, int max) {
        int frames = 0;
        for (long at = in.readerIndex(); frames < max && at + SIZE_BYTES <= in.writerIndex(); frames++) {
            at += SIZE_BYTES + in.getUnsignedInt((int) at);
        }
        return frames;
    }

    /** Heap that the unfinished frame takes. */
    int bufferedBytes() {
        return frame.length;
    }

    /** The size that the unfinished frame will have. */
    int announcedBytes() {
        return size;
    }

    /** The api key of the unfinished frame, if it has arrived and is one. */
    Optional<ApiKeys> apiKey() {
        int id = filled < Short.BYTES ? -1 : ByteBuffer.wrap(frame).getShort();
        return ApiKeys.hasId(id) ? Optional.of(ApiKeys.forId(id)) : Optional.empty();
    }

    /** Whether the unfinished frame arrives a few bytes at a time. */
    boolean trickles() {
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
        if (size <= 0) {
            throw new InvalidReceiveException("a frame cannot have the size " + size);
        }
        if (size > maxFrameBytes) {
            throw new InvalidReceiveException(
                    "a frame of " + size + " bytes is over socket.request.max.bytes=" + maxFrameBytes);
        }
        return true;
    }

    private void ensureRoomFor(int arrived) {
        int needed = filled + arrived;
        if (needed > frame.length) {
            long grown = Math.max(needed, 2L * filled);
            frame = Arrays.copyOf(frame, (int) Math.min(size, grown));
        }
    }
}
