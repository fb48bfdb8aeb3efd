package io.regent.broker.network;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.network.Send;

/**
 * Writes one response to Netty, in chunks of bounded size.
 *
 * <p>Confined to the connection's event loop. It acts as a socket for kafka-clients' {@link Send}, one that accepts
 * {@value #CHUNK_BYTES} bytes and is then full. So large records in a file become file regions, records are
 * down-converted for old clients only as the socket drains, and a large response is never in direct memory as a whole.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A write that fails closes the channel; nothing else waits for it.
final class ResponseWriter implements ResponseChannel {
    /** What one response may add to the outbound buffer beyond Netty's high-water mark. */
    static final int CHUNK_BYTES = 64 * 1024;

    /** Smaller records are copied: that costs less than a {@link SegmentRegion} and a write of their own. */
    static final int ZERO_COPY_FROM_BYTES = 64 * 1024;

    /** Which of Netty's user-defined writability flags stands for a paused response. */
    private static final int PAUSE_FLAG = 1;

    private final Send send;
    private final ChannelHandlerContext context;
    private ByteBuf buffer;
    private int accepted;
    private boolean stalled;
    private boolean paused;

    ResponseWriter(Send send, ChannelHandlerContext context) {
        this.send = send;
        this.context = context;
    }

    boolean isCompleted() {
        return send.completed();
    }

    /** Writes the next chunk without flushing it; throws when the records can no longer be read. */
    void writeChunk() throws IOException {
        accepted = 0;
        try {
            send.writeTo(this);
            writeBuffer();
            checkProgress();
        } finally {
            if (buffer != null) {
                buffer.release();
                buffer = null;
            }
        }
    }

    /** A send may write nothing once, to check that nothing is pending; after a second time it would loop forever. */
    private void checkProgress() throws IOException {
        boolean empty = accepted == 0 && !paused && !send.completed();
        if (empty && stalled) {
            throw new IOException("the response makes no progress: " + send);
        }
        stalled = empty;
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) {
        long written = 0;
        for (int i = offset; i < offset + length && accepted < CHUNK_BYTES; i++) {
            written += write(sources[i]);
        }
        return written;
    }

    @Override
    public long write(ByteBuffer[] sources) {
        return write(sources, 0, sources.length);
    }

    @Override
    public int write(ByteBuffer source) {
        int count = Math.min(source.remaining(), CHUNK_BYTES - accepted);
        if (count <= 0) {
            return 0;
        }
        ByteBuffer part = source.slice(source.position(), count);
        source.position(source.position() + count);
        buffer(count).writeBytes(part);
        accepted += count;
        return count;
    }

    @Override
    public long transferFrom(FileChannel file, long position, long count) throws IOException {
        if (hasPendingWrites()) {
            return 0;
        }
        // Removed, so that a segment that cannot be opened is not tried again for each chunk.
        Path path = send instanceof SendFromSegments segments ? segments.paths().remove(file) : null;
        Optional<SegmentRegion> region =
                path == null ? Optional.empty() : SegmentRegion.open(file, path, position, count);
        if (region.isEmpty()) {
            return copy(file, position, (int) Math.min(count, CHUNK_BYTES - accepted));
        }
        writeBuffer();
        context.write(region.get());
        accepted = CHUNK_BYTES;
        return count;
    }

    private int copy(FileChannel file, long position, int count) throws IOException {
        int read = buffer(count).writeBytes(file, position, count);
        if (read < 0) {
            throw new EOFException("The log was truncated while the response was being sent");
        }
        accepted += read;
        return read;
    }

    /** The connection writes only while the channel is writable, and continues when it becomes so again. */
    @Override
    public void pauseUntil(CompletableFuture<?> ready) {
        setPaused(true);
        ready.whenCompleteAsync((value, failure) -> setPaused(false), context.executor());
    }

    private void setPaused(boolean now) {
        paused = now;
        ChannelOutboundBuffer outbound = context.channel().unsafe().outboundBuffer();
        if (outbound != null) {
            outbound.setUserDefinedWritability(PAUSE_FLAG, !now);
        }
    }

    @Override
    public boolean hasPendingWrites() {
        return accepted >= CHUNK_BYTES;
    }

    @Override
    public boolean isOpen() {
        return context.channel().isActive();
    }

    @Override
    public void close() {
        context.close();
    }

    private ByteBuf buffer(int firstBytes) {
        if (buffer == null) {
            buffer = context.alloc().directBuffer(firstBytes, CHUNK_BYTES);
        }
        return buffer;
    }

    private void writeBuffer() {
        if (buffer != null) {
            ByteBuf full = buffer;
            buffer = null;
            context.write(full);
        }
    }
}
