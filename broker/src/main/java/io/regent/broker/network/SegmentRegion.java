package io.regent.broker.network;

import io.netty.channel.DefaultFileRegion;
import io.netty.channel.unix.Errors.NativeIoException;
import io.netty.util.concurrent.Future;
import io.regent.broker.log.LogSlice;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A part of a log segment's file that the kernel sends without a copy.
 *
 * <p>It has a file descriptor of its own until it is released. Netty's native transport passes the descriptor's number
 * to sendfile without the JDK's guard against a concurrent close. The log may close its descriptor at any time, and the
 * number may then belong to another file.
 *
 * <p>Sending to a slow peer takes many writes. Meanwhile the log may be truncated, when this broker becomes a follower,
 * and other records may be appended there. So each write checks that the slice is still valid.
 *
 * <p>Older records are first loaded into the page cache, so that the send does not wait for the disk.
 */
final class SegmentRegion extends DefaultFileRegion {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentRegion.class);

    /** Linux's EINVAL, ENOSYS and EOPNOTSUPP, which Netty negates. */
    private static final Set<Integer> UNSUPPORTED = Set.of(-22, -38, -95);

    /** False once sendfile has turned out to be unsupported. This process then copies all records. */
    static final AtomicBoolean IS_SUPPORTED = new AtomicBoolean(true);

    private final LogSlice slice;

    /** @param file from {@link LogSlice#openFile}; the region closes it */
    SegmentRegion(FileChannel file, LogSlice slice, int skipped, int length) {
        super(file, slice.position() + skipped, length);
        this.slice = slice;
    }

    /**
     * Notes whether a region's write has failed because the file system lacks sendfile. Unlike the JDK, Netty's native
     * transport does not copy the bytes then. It closes the connection, and the peer fetches again.
     */
    static void written(Future<?> write) {
        if (write.cause() instanceof NativeIoException failure
                && UNSUPPORTED.contains(failure.expectedErr())
                && IS_SUPPORTED.getAndSet(false)) {
            LOG.warn(
                    "The kernel cannot send records straight from a log's file ({}). This broker copies them from now"
                            + " on, which takes more CPU time",
                    failure.getMessage());
        }
    }

    /** Called by Netty's NIO transport to write. */
    @Override
    public long transferTo(WritableByteChannel target, long position) throws IOException {
        slice.requireUntruncated();
        return super.transferTo(target, position);
    }

    /** Called by Netty's native transport before each write. */
    @Override
    public long position() {
        try {
            slice.requireUntruncated();
        } catch (IOException e) {
            throw SegmentRegion.<RuntimeException>unchecked(e);
        }
        return super.position();
    }

    /** Throws the exception unwrapped and undeclared: Netty closes the connection only for an IOException. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <E extends Throwable> E unchecked(IOException e) throws E {
        throw (E) e;
    }
}
