package io.regent.broker.log.tail;

import com.google.common.base.Verify;
import com.google.common.util.concurrent.Uninterruptibles;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jetbrains.lincheck.Lincheck;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Lincheck explores the interleavings of a reader and a writer. It assumes sequential consistency, so it does not check
 * the fences.
 */
@Tag("thorough")
class TailCacheInterleavingTest {
    private static final int INTERLEAVINGS = 300;

    /** Two such batches do not fit a page, so the second overwrites the first. */
    private static final int BATCH_BYTES = TailCache.PAGE_BYTES / 2;

    /**
     * Lincheck switches threads only at objects that it knows to be shared, and it does not see what a lambda captures.
     */
    private static volatile TailCache cache;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void aReaderGetsAnEntryAsItWasAddedOrLearnsThatItIsOverwritten() {
        ByteBuffer first = ByteBuffer.allocate(BATCH_BYTES).put(0, (byte) 1);
        ByteBuffer second = ByteBuffer.allocate(BATCH_BYTES).put(0, (byte) 2);
        Lincheck.runConcurrentTest(INTERLEAVINGS, () -> {
            cache = new TailCache(1);
            long address = cache.add(TailCache.NONE, 1, 1, first, 0, BATCH_BYTES, true);
            Thread writer = new Thread(() -> cache.add(address, 2, 2, second, 0, BATCH_BYTES, true));
            writer.start();

            TailCache.Entry entry = cache.entry(address);
            ByteBuffer copy = ByteBuffer.allocate(1);
            boolean copied = cache.copy(address, 0, copy, 0, 1);

            Uninterruptibles.joinUninterruptibly(writer);
            Verify.verify(
                    entry == null
                            || (entry.previous() == TailCache.NONE && entry.fromOffset() == 1 && entry.position() == 1),
                    "the header is another entry's");
            Verify.verify(!copied || copy.get(0) == 1, "the bytes are another entry's");
        });
    }
}
