package io.regent.broker.log.batch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DecompressionBuffersTest {
    private static final int LARGEST_BLOCK = 4 << 20;

    @Test
    void whatIsKeptIsBoundedHoweverManyBuffersWereInUse() {
        DecompressionBuffers buffers = new DecompressionBuffers();
        List<ByteBuffer> first =
                Stream.generate(() -> buffers.get(LARGEST_BLOCK)).limit(8).toList();
        Set<ByteBuffer> released = Sets.newIdentityHashSet();
        released.addAll(first);
        first.forEach(buffers::release);

        long reused = Stream.generate(() -> buffers.get(LARGEST_BLOCK))
                .limit(8)
                .filter(released::contains)
                .count();

        assertThat(reused * LARGEST_BLOCK).isEqualTo(DecompressionBuffers.MAX_KEPT_BYTES);
    }

    @Test
    void largeBlocksDoNotKeepTheUsualOnesOut() {
        DecompressionBuffers buffers = new DecompressionBuffers();
        Stream.generate(() -> ByteBuffer.allocate(LARGEST_BLOCK)).limit(4).forEach(buffers::release);
        ByteBuffer usual = buffers.get(65_536);

        buffers.release(usual.limit(10));

        assertThat(buffers.get(65_536)).isSameAs(usual).returns(65_536, ByteBuffer::remaining);
        assertThat(buffers.get(65_536)).as("a second user").isNotSameAs(usual);
    }
}
