package io.regent.broker.log.batch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;
import org.apache.kafka.common.utils.BufferSupplier;

/**
 * Keeps the buffers of the codecs from one batch to the next: they are often a thousand times the size of the batch.
 * All threads share one bounded store, since a frame may declare blocks of 4 MB. Thread-safe.
 */
public final class DecompressionBuffers extends BufferSupplier {
    /** The limit of the pool, which is enough for a hundred threads with the usual block sizes. */
    static final int MAX_KEPT_BYTES = 16 << 20;

    public static final DecompressionBuffers SHARED = new DecompressionBuffers();

    /** The free buffers, most recently released first. */
    @GuardedBy("this")
    private final Deque<ByteBuffer> kept = new ArrayDeque<>();

    @GuardedBy("this")
    private long keptBytes;

    DecompressionBuffers() {}

    @Override
    public ByteBuffer get(int capacity) {
        return take(capacity).orElseGet(() -> ByteBuffer.allocate(capacity));
    }

    private synchronized Optional<ByteBuffer> take(int capacity) {
        Iterator<ByteBuffer> buffers = kept.iterator();
        while (buffers.hasNext()) {
            ByteBuffer buffer = buffers.next();
            if (buffer.capacity() == capacity) {
                buffers.remove();
                keptBytes -= capacity;
                return Optional.of(buffer);
            }
        }
        return Optional.empty();
    }

    @Override
    public synchronized void release(ByteBuffer buffer) {
        kept.addFirst(buffer.clear());
        keptBytes += buffer.capacity();
        while (keptBytes > MAX_KEPT_BYTES) {
            keptBytes -= kept.removeLast().capacity();
        }
    }

    @Override
    public synchronized void close() {
        kept.clear();
        keptBytes = 0;
    }
}
