package io.regent.broker.network.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.util.UncheckedBooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Lets a connection limit each read from its socket, down to nothing. Confined to the connection's event loop.
 *
 * <p>Switching auto-read off is not enough: once the peer has closed, Netty's native transport reads the socket to its
 * end regardless. With this limit the bytes stay in the kernel until the connection can take them.
 */
public final class LimitedReads extends AdaptiveRecvByteBufAllocator {
    /** Reads from one socket before the next one has its turn; Netty's default for sockets. */
    private static final int MAX_READS_IN_A_ROW = 16;

    /** Enough for a request with a batch of 64 KiB. */
    private static final int MAX_BUFFER_BYTES = 128 * 1024;

    private static final int MIN_BUFFER_BYTES = 64;
    private static final int FIRST_BUFFER_BYTES = 2048;

    private final IntSupplier maxBytes;
    private final Supplier<ByteBuf> target;

    /**
     * @param maxBytes called before each read; it must disable auto-read before it returns 0
     * @param target the buffer to read into; null for a new one
     */
    public LimitedReads(IntSupplier maxBytes, Supplier<ByteBuf> target) {
        super(MIN_BUFFER_BYTES, FIRST_BUFFER_BYTES, MAX_BUFFER_BYTES);
        this.maxBytes = maxBytes;
        this.target = target;
        maxMessagesPerRead(MAX_READS_IN_A_ROW);
    }

    @Override
    public ExtendedHandle newHandle() {
        return new LimitedHandle((ExtendedHandle) super.newHandle());
    }

    private final class LimitedHandle extends DelegatingHandle implements ExtendedHandle {
        private boolean skipped;

        LimitedHandle(ExtendedHandle adaptive) {
            super(adaptive);
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            int bytes = Math.min(guess(), maxBytes.getAsInt());
            skipped = bytes == 0;
            ByteBuf given = skipped ? Unpooled.EMPTY_BUFFER : target.get();
            return given == null ? allocator.ioBuffer(bytes) : given;
        }

        /** The native transport reports a read into an empty buffer as the end of the stream. */
        @Override
        public int lastBytesRead() {
            return skipped ? 0 : super.lastBytesRead();
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
            return ((ExtendedHandle) delegate()).continueReading(maybeMoreData);
        }
    }
}
