package io.regent.broker.log.segment;

import com.google.common.io.Closer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Reads a file with O_DIRECT, which sees what the disk holds and leaves the page cache alone. Where that fails, it
 * reads as usual, since a file system may refuse it for the file or for an alignment. Any thread may call it.
 */
public record DirectSource(FileChannel direct, SegmentWalk.Source usual) implements SegmentWalk.Source {
    private static final int BLOCK_BYTES = 4096;
    private static final ThreadLocal<ByteBuffer> BLOCKS = ThreadLocal.withInitial(
            () -> ByteBuffer.allocateDirect(66 * BLOCK_BYTES).alignedSlice(BLOCK_BYTES));

    /** Opens the file that {@code usual} reads, and registers it for closing. */
    public static SegmentWalk.Source open(Path file, SegmentWalk.Source usual, Closer files) {
        try {
            // A runtime may lack the module of this option.
            var option = (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
            return new DirectSource(files.register(FileChannel.open(file, StandardOpenOption.READ, option)), usual);
        } catch (IOException | UnsupportedOperationException | ReflectiveOperationException e) {
            return usual;
        }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int skipped = (int) (position % BLOCK_BYTES);
        ByteBuffer blocks = BLOCKS.get().clear();
        int wanted = Math.min(target.remaining(), blocks.capacity() - skipped);
        blocks.limit(Math.ceilDiv(skipped + wanted, BLOCK_BYTES) * BLOCK_BYTES);
        int bytes;
        try {
            bytes = Math.min(wanted, direct.read(blocks, position - skipped) - skipped);
        } catch (IOException e) {
            bytes = 0;
        }
        if (bytes <= 0) {
            return usual.read(target, position);
        }
        target.put(blocks.slice(skipped, bytes));
        return bytes;
    }
}
