package io.regent.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.storage.internals.log.LogSegment;

/** One batch of an open log, which a test damages and repairs. */
public final class SpoiledBatch {
    public enum Flaw {
        VALUE,
        LENGTH,
        MAGIC,
        RAISED_OFFSET,
        LOWERED_OFFSET,
        EPOCH,
        ZEROS,
        CUT
    }

    private final PartitionLog log;
    private final Path file;
    private final byte[] original;
    private final int position;
    private final int size;

    public SpoiledBatch(PartitionLog log, long offset) throws IOException {
        LogSegment segment = log.store().segments().floorSegment(offset).orElseThrow();
        this.log = log;
        this.file = segment.log().file().toPath();
        this.original = Files.readAllBytes(file);
        this.position = segment.translateOffset(offset).position;
        this.size = segment.translateOffset(offset).size;
    }

    public SpoiledBatch with(Flaw flaw) throws IOException {
        byte[] bytes = original.clone();
        ByteBuffer batch = ByteBuffer.wrap(bytes).slice(position, size);
        switch (flaw) {
            case VALUE -> batch.put(size - 2, (byte) (batch.get(size - 2) ^ 8));
            case LENGTH -> batch.put(Records.SIZE_OFFSET, (byte) 1);
            case MAGIC -> batch.put(Records.MAGIC_OFFSET, (byte) 6);
            case RAISED_OFFSET -> batch.putLong(0, batch.getLong(0) + 2048);
            case LOWERED_OFFSET -> batch.putLong(0, batch.getLong(0) - 1);
            case EPOCH -> batch.put(Records.MAGIC_OFFSET - 2, (byte) 1);
            case ZEROS -> batch.put(new byte[size]);
            case CUT -> {
                Files.write(file, Arrays.copyOf(original, position));
                return this;
            }
        }
        Files.write(file, bytes, StandardOpenOption.WRITE);
        return this;
    }

    /** Replaces the first occurrence of some bytes, from the batch's start on. */
    public SpoiledBatch replacing(byte[] sound, byte[] wrong) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int index = Bytes.indexOf(Arrays.copyOfRange(bytes, position, position + size), sound);
        assertThat(index).isNotNegative();
        System.arraycopy(wrong, 0, bytes, position + index, wrong.length);
        Files.write(file, bytes, StandardOpenOption.WRITE);
        return this;
    }

    public byte[] fileBytes() throws IOException {
        return Files.readAllBytes(file);
    }

    public void repair() throws IOException {
        synchronized (log.store().lock()) {
            log.store().changes().rewrite(() -> Files.write(file, original, StandardOpenOption.WRITE));
        }
        log.damage().rangesAndDoubts().forEach(log.damage()::forget);
    }
}
