package io.regent.broker.network;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.ssl.SslHandler;
import io.regent.broker.log.LogSlice;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.network.Send;

/**
 * Writes one response to Netty, in chunks of bounded size.
 *
 * <p>Confined to the connection's event loop. It acts as a socket for kafka-clients' {@link Send}, one that accepts a
 * chunk and is then full. So large slices of a log become file regions, records are down-converted for old clients only
 * as the socket drains, and a large response is never in direct memory as a whole. Where a chunk needs bytes of a file,
 * it leaves a gap, and the request's executor reads them.
 *
 * <p>With batches of a few records, as in the OpenMessaging workload, most of a broker's cost arises for each batch,
 * above all for its one write on each replica. None of these alternatives shows a gain beyond the noise there:
 *
 * <ul>
 *   <li>response chunks of 128 or 256 KiB;
 *   <li>sendfile from 8 KiB, or only from 256 KiB;
 *   <li>Produce requests of up to 2 MiB on the network thread;
 *   <li>a {@code TailCache} that keeps appends of up to 64 KiB, keeps none, or omits those of followers;
 *   <li>huge pages for the heap and the compiled code.
 * </ul>
 */
@SuppressWarnings("FutureReturnValueIgnored") // A write that fails closes the channel; nothing else waits for it.
final class ResponseWriter implements ResponseChannel, LogSlice.Sink {
    /** What one response may add to the outbound buffer beyond Netty's high-water mark. */
    static final int CHUNK_BYTES = 64 * 1024;

    /** The same with TLS, which needs all records copied: eight full TLS records. */
    private static final int ENCRYPTED_CHUNK_BYTES = 128 * 1024;

    /** Smaller records are copied: that costs less than a {@link SegmentRegion} and a write of their own. */
    static final int ZERO_COPY_FROM_BYTES = 64 * 1024;

    /** Which of Netty's user-defined writability flags stands for a paused response. */
    private static final int PAUSE_FLAG = 1;

    /** The part of a chunk at {@code index} that is still to be read from a file. */
    private record Gap(int index, LogSlice slice, int skipped, int length) {}

    private final Send send;
    private final ChannelHandlerContext context;
    private final Executor fileReads;
    private final boolean encrypted;
    private final int chunkBytes;

    private ByteBuf buffer;
    private List<Gap> gaps = List.of();
    private int accepted;
    private boolean stalled;

    /** How many things it waits for: one chunk may need both a read and a conversion. */
    private int pauses;

    private Throwable readFailure;

    /** The last slice whose file could not be opened, so that this is not tried for each chunk. */
    private LogSlice unopened;

    /** @param fileReads runs what may wait for a disk */
    ResponseWriter(Send send, ChannelHandlerContext context, Executor fileReads) {
        this.send = send;
        this.context = context;
        this.fileReads = fileReads;
        // A small response is one buffer either way.
        this.encrypted =
                send.size() >= ZERO_COPY_FROM_BYTES && context.pipeline().get(SslHandler.class) != null;
        this.chunkBytes = chunkBytes(encrypted);
    }

    static int chunkBytes(boolean encrypted) {
        return encrypted ? ENCRYPTED_CHUNK_BYTES : CHUNK_BYTES;
    }

    boolean isCompleted() {
        return send.completed() && pauses == 0 && readFailure == null;
    }

    /**
     * Writes the next chunk without flushing it, or pauses the channel until it has; throws when the records can no
     * longer be read.
     */
    void writeChunk() throws IOException {
        if (readFailure != null) {
            throw new IOException("its records cannot be read: " + readFailure.getMessage(), readFailure);
        }
        if (send.completed()) {
            return;
        }
        accepted = 0;
        try {
            send.writeTo(this);
            if (gaps.isEmpty()) {
                writeBuffer();
            } else {
                writeBufferWhenRead();
            }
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
        boolean empty = accepted == 0 && pauses == 0 && !send.completed();
        if (empty && stalled) {
            throw new IOException("the response makes no progress: " + send);
        }
        stalled = empty;
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) {
        long written = 0;
        for (int i = offset; i < offset + length && accepted < chunkBytes; i++) {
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
        int count = Math.min(source.remaining(), chunkBytes - accepted);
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
    public int write(LogSlice slice, int skipped, int length) throws IOException {
        if (hasPendingWrites() || length == 0) {
            return 0;
        }
        if (!encrypted && length >= ZERO_COPY_FROM_BYTES && slice != unopened && SegmentRegion.IS_SUPPORTED.get()) {
            if (!gaps.isEmpty()) {
                // The region must not overtake this chunk.
                return 0;
            }
            Optional<FileChannel> file = slice.openFile();
            if (file.isPresent()) {
                writeBuffer();
                context.write(new SegmentRegion(file.get(), slice, skipped, length))
                        .addListener(SegmentRegion::written);
                accepted = chunkBytes;
                return length;
            }
            unopened = slice;
        }
        int count = Math.min(length, chunkBytes - accepted);
        int index = buffer(count).writerIndex();
        if (!slice.copyFromMemory(skipped, buffer.internalNioBuffer(index, count))) {
            gaps = gaps.isEmpty() ? new ArrayList<>() : gaps;
            gaps.add(new Gap(index, slice, skipped, count));
        }
        buffer.writerIndex(index + count);
        accepted += count;
        return count;
    }

    /** For records in a file that is not part of a log. */
    @Override
    public long transferFrom(FileChannel file, long position, long count) throws IOException {
        int wanted = (int) Math.min(count, chunkBytes - accepted);
        int read = wanted == 0 ? 0 : buffer(wanted).writeBytes(file, position, wanted);
        if (read < 0) {
            throw new EOFException("The file was truncated while the response was being sent");
        }
        accepted += read;
        return read;
    }

    private void writeBufferWhenRead() {
        ByteBuf chunk = buffer;
        List<Gap> unread = gaps;
        fileReads.execute(() -> {
            Throwable failure = fill(chunk, unread);
            try {
                context.executor().execute(() -> chunkRead(chunk, failure));
            } catch (RejectedExecutionException serverClosed) {
                chunk.release();
            }
        });
        buffer = null;
        gaps = List.of();
        addPauses(1);
    }

    /** On the executor's thread. Returns the failure, or null. */
    private static Throwable fill(ByteBuf chunk, List<Gap> gaps) {
        try {
            for (Gap gap : gaps) {
                gap.slice().copy(gap.skipped(), chunk.nioBuffer(gap.index(), gap.length()));
            }
            return null;
        } catch (Throwable e) {
            // Errors too: otherwise the connection would hang forever.
            return e;
        }
    }

    private void chunkRead(ByteBuf chunk, Throwable failure) {
        readFailure = failure;
        if (failure == null) {
            context.writeAndFlush(chunk);
        } else {
            chunk.release();
        }
        addPauses(-1);
    }

    /** The connection writes only while the channel is writable, and continues when it becomes so again. */
    @Override
    public void pauseUntil(CompletableFuture<?> ready) {
        addPauses(1);
        ready.whenCompleteAsync((value, failure) -> addPauses(-1), context.executor());
    }

    private void addPauses(int count) {
        pauses += count;
        ChannelOutboundBuffer outbound = context.channel().unsafe().outboundBuffer();
        if (outbound != null) {
            outbound.setUserDefinedWritability(PAUSE_FLAG, pauses == 0);
        }
    }

    @Override
    public boolean hasPendingWrites() {
        return accepted >= chunkBytes;
    }

    @Override
    public boolean isOpen() {
        return context.channel().isActive();
    }

    @Override
    public void close() {
        context.close();
    }

    /**
     * With room for that many bytes. It grows at most once: the first bytes are often all, or a header before a region.
     */
    private ByteBuf buffer(int bytes) {
        if (buffer == null) {
            buffer = context.alloc().directBuffer(bytes, chunkBytes);
        } else if (buffer.writableBytes() < bytes) {
            buffer.capacity((int) Math.min(chunkBytes, send.size()));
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
