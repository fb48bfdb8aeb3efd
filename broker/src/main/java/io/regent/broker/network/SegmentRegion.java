package io.regent.broker.network;

import io.netty.channel.DefaultFileRegion;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;

/**
 * A part of a log segment's file that the kernel sends without a copy.
 *
 * <p>It has a file descriptor of its own until it is released. Netty's native transport passes the descriptor's number to
 * sendfile without the JDK's guard against a concurrent close. The log may close its descriptor at any time, and the
 * number may then belong to another file.
 *
 * <p>Sending to a slow peer takes many writes. Meanwhile the log may be truncated, when this broker becomes a follower,
 * and other records may be appended there. So each write checks that the file still has the whole region.
 */
final class SegmentRegion extends DefaultFileRegion {
    private final FileChannel file;

    private SegmentRegion(FileChannel file, long position, long count) {
        super(file, position, count);
        this.file = file;
    }

    /**
     * @param segment the log's channel
     * @param path where the segment was when it was read
     * @return empty if the segment cannot be opened there, as after its deletion or its replacement by the cleaner
     */
    static Optional<SegmentRegion> open(FileChannel segment, Path path, long position, long count) {
        FileChannel own = null;
        try {
            own = FileChannel.open(path);
            if (isSameFile(segment, own)) {
                return Optional.of(new SegmentRegion(own, position, count));
            }
        } catch (IOException unavailable) {
            // The caller reads through the log's channel instead, which reports any lasting failure.
        }
        Utils.closeQuietly(own, "a segment's file");
        return Optional.empty();
    }

    /**
     * The JDK shows the identity of an open file only by refusing two locks that overlap. Each thread locks a byte of its
     * own, beyond the end of any segment.
     */
    private static boolean isSameFile(FileChannel segment, FileChannel other) throws IOException {
        long position = Integer.MAX_VALUE + Thread.currentThread().threadId();
        try (FileLock held = other.tryLock(position, 1, true)) {
            if (held == null) {
                return false;
            }
            try (FileLock unused = segment.tryLock(position, 1, true)) {
                return false;
            } catch (OverlappingFileLockException sameFile) {
                return true;
            }
        }
    }

    /** Called by Netty's NIO transport to write. */
    @Override
    public long transferTo(WritableByteChannel target, long position) throws IOException {
        requireUntruncated();
        return super.transferTo(target, position);
    }

    /** Called by Netty's native transport before each write. */
    @Override
    public long position() {
        try {
            requireUntruncated();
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

    private void requireUntruncated() throws IOException {
        long end = super.position() + count();
        if (file.size() < end) {
            throw new IOException("The log was truncated while the response was being sent: " + end
                    + " bytes were expected, " + file.size() + " are left");
        }
    }
}
