package io.regent.broker.log;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.record.FileRecords;

/** Stands in for the channel of an open segment, and fails the reads of a part of its file as a bad disk does. */
public final class FailingReads extends FileChannel {
    public static final String ERROR = "Input/output error";

    private final FileChannel real;
    private final AtomicInteger failures = new AtomicInteger();
    private final AtomicInteger writes = new AtomicInteger();
    private volatile long from;
    private volatile long to;

    private FailingReads(FileChannel real) {
        this.real = real;
    }

    /** Takes the place of the channel of the segment that has this offset. */
    public static FailingReads in(PartitionLog log, long offset) throws ReflectiveOperationException {
        FileRecords file =
                log.store().segments().floorSegment(offset).orElseThrow().log();
        FailingReads channel = new FailingReads(file.channel());
        Field field = FileRecords.class.getDeclaredField("channel");
        field.setAccessible(true);
        field.set(file, channel);
        return channel;
    }

    /** Fails each read that touches the bytes between two positions. */
    public FailingReads fail(long position, long endPosition) {
        from = position;
        to = endPosition;
        return this;
    }

    public FailingReads failAll() {
        return fail(0, Long.MAX_VALUE);
    }

    public void recover() {
        fail(0, 0);
    }

    public int failures() {
        return failures.get();
    }

    /** The number of writes in place. */
    public int writes() {
        return writes.get();
    }

    private void check(long position, long length) throws IOException {
        if (position < to && position + length > from) {
            failures.incrementAndGet();
            throw new IOException(ERROR);
        }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        check(position, target.remaining());
        return real.read(target, position);
    }

    @Override
    public int read(ByteBuffer target) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) {
        throw new UnsupportedOperationException();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target) throws IOException {
        check(position, count);
        return real.transferTo(position, count, target);
    }

    @Override
    public int write(ByteBuffer source, long position) throws IOException {
        writes.incrementAndGet();
        return real.write(source, position);
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        return real.write(source);
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) throws IOException {
        return real.write(sources, offset, length);
    }

    @Override
    public long position() throws IOException {
        return real.position();
    }

    @Override
    public FileChannel position(long position) throws IOException {
        return real.position(position);
    }

    @Override
    public long size() throws IOException {
        return real.size();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
        return real.truncate(size);
    }

    @Override
    public void force(boolean withMetadata) throws IOException {
        real.force(withMetadata);
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) {
        throw new UnsupportedOperationException();
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileLock lock(long position, long size, boolean isShared) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileLock tryLock(long position, long size, boolean isShared) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void implCloseChannel() throws IOException {
        real.close();
    }
}
