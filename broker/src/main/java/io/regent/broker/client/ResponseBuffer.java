package io.regent.broker.client;

import com.google.common.primitives.Ints;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.ByteBufferUnmapper;
import org.apache.kafka.common.utils.Utils;

/**
 * The memory that responses are read into, and that their records stay in. A response is valid until the next call of
 * any method. One thread at a time.
 *
 * <p>It grows with the bytes that arrive, not with the size that the peer announces.
 */
public final class ResponseBuffer implements AutoCloseable {
    /** Enough for most responses to the requests that are not fetches. */
    private static final int FIRST_HEAP_BYTES = 1024;

    /** What an idle fetcher holds. */
    private static final int FIRST_DIRECT_BYTES = 64 * 1024;

    /** Few steps, since each copies what has arrived. */
    private static final int GROWTH = 8;

    /** A grown buffer is given back when no response has filled an eighth of it for this long. */
    private static final long KEEP_MS = 5_000;

    private final boolean direct;
    private final int firstBytes;

    private ByteBuffer bytes = ByteBuffer.allocate(0);
    private boolean wellUsed;
    private long keptUntilMs;

    private ResponseBuffer(boolean direct, int firstBytes) {
        this.direct = direct;
        this.firstBytes = firstBytes;
    }

    /** Memory that the socket fills and a file is written from without a further copy. It must be closed. */
    public static ResponseBuffer direct() {
        return new ResponseBuffer(true, FIRST_DIRECT_BYTES);
    }

    /** For one response that its receiver may keep. */
    static ResponseBuffer onHeap() {
        return new ResponseBuffer(false, FIRST_HEAP_BYTES);
    }

    /** Reads one response, which is all that the peer may send. The result begins with the size field. */
    ByteBuffer readFrom(Link link, int maxBytes) throws IOException {
        if (bytes.clear().capacity() == 0) {
            grow(firstBytes);
        }
        while (bytes.position() < Integer.BYTES) {
            link.read(bytes);
        }
        int size = bytes.getInt(0);
        if (size < 0 || size > maxBytes) {
            throw new IOException("the broker announced a response of " + size + " bytes");
        }
        long end = (long) Integer.BYTES + size;
        while (bytes.position() < end) {
            if (!bytes.hasRemaining()) {
                // With some room to spare, as the next response may be a little larger.
                grow(Ints.saturatedCast(Math.min((long) GROWTH * bytes.capacity(), end + end / GROWTH)));
            }
            link.read(bytes);
        }
        if (bytes.position() > end) {
            throw new IOException("the broker sent more than the response of " + size + " bytes");
        }
        wellUsed |= end > bytes.capacity() / GROWTH;
        return bytes.flip();
    }

    private void grow(int capacity) {
        replaceBy((direct ? ByteBuffer.allocateDirect(capacity) : ByteBuffer.allocate(capacity)).put(bytes.flip()));
    }

    /** Direct memory is freed at once: a fetcher makes so little garbage that the next collection may be hours away. */
    private void replaceBy(ByteBuffer next) {
        ByteBuffer former = bytes;
        bytes = next;
        if (former.isDirect()) {
            Utils.closeQuietly(() -> ByteBufferUnmapper.unmap("responses", former), "buffer for responses");
        }
    }

    /** Gives back memory that has not been needed for some seconds. To be called between responses. */
    public void trim(long nowMs) {
        if (wellUsed) {
            wellUsed = false;
            keptUntilMs = nowMs + KEEP_MS;
        } else if (capacity() > firstBytes && nowMs >= keptUntilMs) {
            close();
        }
    }

    int capacity() {
        return bytes.capacity();
    }

    /** Frees the memory. A further response would get new memory. */
    @Override
    public void close() {
        replaceBy(ByteBuffer.allocate(0));
    }
}
