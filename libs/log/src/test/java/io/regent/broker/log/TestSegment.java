package io.regent.broker.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.Records;

/** A log of one segment, for tests of what sends its slices. */
public final class TestSegment implements AutoCloseable {
    private final PartitionLog log;

    public TestSegment(Path logDir) {
        log = new LogFixture(logDir).open(LogFixture.config());
    }

    public PartitionLog log() {
        return log;
    }

    /** What is appended here is not checked, and is in the file only. */
    public FileRecords file() {
        return log.store().active().log();
    }

    public LogSlice slice(int position, int size) {
        // The bytes are no batches, and are never verified.
        return new LogSlice(
                log.store(),
                null,
                0,
                log.store().changes().truncations(),
                log.store().active(),
                position,
                size);
    }

    public LogSlice all() {
        return slice(0, file().sizeInBytes());
    }

    public static ByteBuffer bytesInFile(Records slice) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
        ((LogSlice) slice).inFile().readInto(bytes, 0);
        return bytes;
    }

    @Override
    public void close() {
        log.closeHandlers();
    }
}
