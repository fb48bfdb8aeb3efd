package io.regent.broker.log.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.Checksum;

/**
 * A buffer over the part of a file that was read last. It begins small and grows as it reads, so that it serves a look
 * at one batch as well as a pass over a segment. Bytes that the file has lost at its end read as zeros. Used by one
 * thread.
 */
final class FileWindow {
    private static final int FIRST_BYTES = 1024;
    static final int USUAL_BYTES = 256 * 1024;

    private final SegmentWalk.Source file;
    private final int endPosition;
    private ByteBuffer buffer;
    private int start;
    private long bytesRead;

    FileWindow(SegmentWalk.Source file, int endPosition) {
        this(file, endPosition, ByteBuffer.allocate(0));
    }

    /** Creates a window that begins with the size of a buffer, which it uses unless a batch is larger. */
    FileWindow(SegmentWalk.Source file, int endPosition, ByteBuffer buffer) {
        this.file = file;
        this.endPosition = endPosition;
        this.buffer = buffer.limit(0);
        this.bytesRead = buffer.capacity();
    }

    /** Returns a range of the file, which is valid until the next call. */
    ByteBuffer slice(int position, int length) throws IOException {
        int index = load(position, length);
        return buffer.slice(index, length);
    }

    SegmentWalk.Source source() {
        return file;
    }

    ByteBuffer buffer() {
        return buffer;
    }

    /** Brings a range into the {@link #buffer}, and returns its index there. */
    int load(int position, int length) throws IOException {
        if (position < start || position + length > start + buffer.limit()) {
            fill(position, length);
        }
        return position - start;
    }

    /** Computes the checksum of a range in pieces, since a damaged length must not exhaust the heap. */
    long checksum(Checksum checksum, int position, int end) throws IOException {
        int from = position;
        while (from < end) {
            int loaded = from < start ? 0 : start + buffer.limit() - from;
            int length = Math.min(loaded > 0 ? loaded : USUAL_BYTES, end - from);
            int index = load(from, length);
            int limit = buffer.limit();
            checksum.update(buffer.limit(index + length).position(index));
            buffer.limit(limit);
            from += length;
        }
        return checksum.getValue();
    }

    private void fill(int position, int length) throws IOException {
        // A search that skips large batches needs only their headers.
        int usual = buffer.limit() > 0 && position > start + buffer.limit()
                ? FIRST_BYTES
                : Math.clamp(Long.highestOneBit(bytesRead), FIRST_BYTES, USUAL_BYTES);
        int size = Math.min(Math.max(length, usual), endPosition - position);
        buffer = size > buffer.capacity()
                ? ByteBuffer.allocate(size)
                : buffer.clear().limit(size);
        start = position;
        bytesRead += size;
        int read = 0;
        // Only the wanted bytes are insisted on, since reading ahead may meet bad sectors.
        while (read >= 0 && buffer.position() < Math.min(length, size)) {
            read = file.read(buffer, (long) position + buffer.position());
        }
        if (read < 0) {
            buffer.put(new byte[buffer.remaining()]);
        }
        buffer.flip();
    }
}
