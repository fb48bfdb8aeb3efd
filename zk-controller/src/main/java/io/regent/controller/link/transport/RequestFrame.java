package io.regent.controller.link.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.stream.ChunkedInput;
import java.nio.ByteBuffer;
import java.util.Iterator;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * A complete request: length, header and body. Netty reads it in chunks as the socket accepts them, so that a large
 * request to a slow broker is never in memory as a whole. Confined to the event loop of the connection.
 */
public final class RequestFrame implements ChunkedInput<ByteBuf> {

    private static final int LENGTH_BYTES = 4;

    /** Netty's default high watermark: a channel with this much unsent data is not writable. */
    private static final int CHUNK_BYTES = 64 * 1024;

    private final long length;
    private final Iterator<ByteBuffer> parts;
    private ByteBuffer part;
    private long progress;

    public RequestFrame(RequestHeader header, Body body) {
        ByteBuffer head = MessageUtil.toByteBuffer(header.data(), header.headerVersion());
        int size = head.remaining() + body.bytes();
        this.length = (long) LENGTH_BYTES + size;
        this.parts = body.parts().iterator();
        this.part = ByteBuffer.allocate(LENGTH_BYTES + head.remaining())
                .putInt(size)
                .put(head)
                .flip();
    }

    @Override
    public boolean isEndOfInput() {
        return progress == length;
    }

    @Override
    public ByteBuf readChunk(ByteBufAllocator allocator) {
        int size = (int) Math.min(CHUNK_BYTES, length - progress);
        ByteBuf chunk = allocator.ioBuffer(size, size);
        try {
            while (chunk.isWritable()) {
                if (!part.hasRemaining()) {
                    part = parts.next();
                }
                int taken = Math.min(chunk.writableBytes(), part.remaining());
                chunk.writeBytes(part.slice(part.position(), taken));
                part.position(part.position() + taken);
            }
            progress += size;
            return chunk.retain();
        } finally {
            chunk.release();
        }
    }

    @Override
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // It is Netty's to remove.
    public ByteBuf readChunk(ChannelHandlerContext context) {
        return readChunk(context.alloc());
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public long progress() {
        return progress;
    }

    @Override
    public void close() {
        part = ByteBuffer.allocate(0);
    }
}
