package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultFileRegion;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Errors.NativeIoException;
import io.netty.util.ReferenceCountUtil;
import io.regent.broker.log.LogFixture;
import io.regent.broker.log.TestSegment;
import io.regent.broker.network.transport.OutboundSizeEstimator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.Send;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResponseWriterTest {
    @TempDir
    Path directory;

    private final EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    private final ChannelHandlerContext context = channel.pipeline().lastContext();

    private final Queue<Runnable> reads = new ArrayDeque<>();

    private List<Object> written() {
        channel.flush();
        List<Object> messages = new ArrayList<>();
        for (Object message = channel.readOutbound(); message != null; message = channel.readOutbound()) {
            messages.add(message);
        }
        return messages;
    }

    private ResponseWriter writer(Send send) {
        return new ResponseWriter(send, context, reads::add);
    }

    private TestSegment segment(int valueBytes) {
        TestSegment segment = new TestSegment(directory);
        LogFixture.append(segment.log(), "v".repeat(valueBytes));
        return segment;
    }

    @Test
    void aChunkOfMemoryIsBoundedHoweverLargeTheResponse() throws IOException {
        byte[] bytes = new byte[3 * ResponseWriter.CHUNK_BYTES + 17];
        ResponseWriter writer = writer(new ByteBufferSend(ByteBuffer.wrap(bytes)));
        int total = 0;
        while (!writer.isCompleted()) {
            writer.writeChunk();
            for (Object message : written()) {
                ByteBuf buffer = (ByteBuf) message;
                assertThat(buffer.readableBytes()).isLessThanOrEqualTo(ResponseWriter.CHUNK_BYTES);
                total += buffer.readableBytes();
                buffer.release();
            }
        }
        assertThat(total).isEqualTo(bytes.length);
    }

    @Test
    void recordsInAFileAreHandedToTheKernelAndTheFileOutlivesThem() throws IOException {
        try (TestSegment segment = segment(1_000_000)) {
            ResponseWriter writer = writer(segment.all().toSend());
            List<Object> messages = new ArrayList<>();
            while (!writer.isCompleted()) {
                writer.writeChunk();
                messages.addAll(written());
            }

            assertThat(messages).singleElement().isInstanceOf(DefaultFileRegion.class);
            DefaultFileRegion region = (DefaultFileRegion) messages.get(0);
            assertThat(region.count()).isEqualTo(segment.file().sizeInBytes());
            assertThat(OutboundSizeEstimator.ESTIMATOR.size(region))
                    .isEqualTo(segment.file().sizeInBytes());
            assertThat(ReferenceCountUtil.release(region)).isTrue();
            assertThat(segment.file().channel().isOpen()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"EINVAL, -22, true", "ENOSYS, -38, true", "EPIPE, -32, false"})
    void recordsAreCopiedOnceSendfileHasProvedUnsupported(String name, int errno, boolean copied) throws IOException {
        Assumptions.assumeTrue(Epoll.isAvailable(), "no epoll on this system");
        try (TestSegment segment = segment(100_000)) {
            channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
                @Override
                public void write(ChannelHandlerContext failing, Object region, ChannelPromise write) {
                    ReferenceCountUtil.release(region);
                    write.setFailure(new NativeIoException("sendfile", errno));
                    failing.pipeline().remove(this);
                }
            });
            writer(segment.all().toSend()).writeChunk();

            writer(segment.all().toSend()).writeChunk();
            reads.forEach(Runnable::run);
            channel.runPendingTasks();

            Object sent = written().getFirst();
            assertThat(sent).as(name).isInstanceOf(copied ? ByteBuf.class : DefaultFileRegion.class);
            ReferenceCountUtil.release(sent);
        } finally {
            SegmentRegion.IS_SUPPORTED.set(true);
        }
    }

    @Test
    void eachWriteChecksThatTheLogWasNotTruncated() throws IOException {
        try (TestSegment segment = segment(100_000)) {
            writer(segment.all().toSend()).writeChunk();
            DefaultFileRegion region = (DefaultFileRegion) written().get(0);
            WritableByteChannel slow = Channels.newChannel(new ByteArrayOutputStream());
            assertThat(region.transferTo(slow, 0)).isPositive();
            assertThat(region.position()).isZero();

            segment.log().truncateTo(0);
            LogFixture.append(segment.log(), "w".repeat(100_000));

            assertThatThrownBy(() -> region.transferTo(slow, 0)).isInstanceOf(IOException.class);
            assertThatThrownBy(region::position).isInstanceOf(IOException.class);
            region.release();
        }
    }

    @Test
    void aRegionHasItsOwnDescriptorUntilItIsReleased() throws IOException {
        TestSegment segment = segment(100_000);
        ByteBuffer expected = TestSegment.bytesInFile(segment.all());
        writer(segment.all().toSend()).writeChunk();
        DefaultFileRegion region = (DefaultFileRegion) written().get(0);

        segment.log().delete();

        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        region.transferTo(Channels.newChannel(sent), 0);
        assertThat(ByteBuffer.wrap(sent.toByteArray())).isEqualTo(expected);
        region.release();
        assertThat(region.isOpen()).isFalse();
    }

    @Test
    void aFileIsReadByTheExecutorWhileTheChannelIsPaused() throws IOException {
        try (TestSegment segment = segment(50_000)) {
            ResponseWriter writer = writer(segment.all().toSend());
            writer.writeChunk();
            assertThat(written()).isEmpty();
            assertThat(channel.isWritable()).isFalse();
            assertThat(writer.isCompleted()).isFalse();

            reads.remove().run();
            channel.runPendingTasks();

            ByteBuf chunk = (ByteBuf) written().getFirst();
            assertThat(chunk.nioBuffer()).isEqualTo(TestSegment.bytesInFile(segment.all()));
            chunk.release();
            assertThat(channel.isWritable()).isTrue();
            assertThat(writer.isCompleted()).isTrue();
        }
    }

    @Test
    void aChunkWhoseLogIsTruncatedBeforeItIsReadIsNotSent() throws IOException {
        try (TestSegment segment = segment(50_000)) {
            ResponseWriter writer = writer(segment.all().toSend());
            writer.writeChunk();
            segment.log().truncateTo(0);

            reads.remove().run();
            channel.runPendingTasks();

            assertThat(written()).isEmpty();
            assertThatThrownBy(writer::writeChunk).hasMessageContaining("truncated");
        }
    }

    /**
     * As for an old client, whose response has the beginning of a stored batch, and then records that are converted.
     */
    @Test
    void aSendThatIsReadyDoesNotOvertakeAChunkThatIsBeingRead() throws IOException {
        try (TestSegment segment = segment(50_000)) {
            ResponseWriter writer = writer(segment.all().toSend());
            writer.writeChunk();
            writer.pauseUntil(CompletableFuture.completedFuture(null));
            channel.runPendingTasks();

            assertThat(channel.isWritable()).isFalse();
            assertThat(writer.isCompleted()).isFalse();

            reads.remove().run();
            channel.runPendingTasks();
            assertThat(written()).singleElement().matches(ReferenceCountUtil::release);
            assertThat(channel.isWritable()).isTrue();
        }
    }
}
