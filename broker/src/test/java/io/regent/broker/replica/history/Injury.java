package io.regent.broker.replica.history;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.RecordBatch;
import org.apache.kafka.common.record.Records;

/** Damage to one place of one file. */
record Injury(Path file, Way way, int position, int bit) {
    /** The logs are small, so a block is too. */
    private static final int BLOCK_BYTES = 128;

    /** The entries of a preallocated index lie within this many bytes. */
    private static final int USED_INDEX_BYTES = 100;

    enum Way {
        FLIPPED_BIT,
        ZEROED_BLOCK,
        CUT_END,
        MISSING_FILE
    }

    /** Draws a segment in half of the cases, and otherwise any kind of file that the log directory has. */
    static Injury draw(Path logDir, Random random) throws IOException {
        Map<String, List<Path>> byKind;
        try (Stream<Path> files = Files.walk(logDir)) {
            byKind = files.filter(Files::isRegularFile)
                    .sorted()
                    .collect(Collectors.groupingBy(Injury::kindOf, TreeMap::new, Collectors.toList()));
        }
        String kind = random.nextBoolean() ? ".log" : pick(List.copyOf(byKind.keySet()), random);
        Path file = pick(byKind.get(kind), random);
        int size = (int) Math.min(Files.size(file), kind.endsWith("index") ? USED_INDEX_BYTES : Integer.MAX_VALUE);
        if (size == 0) {
            return new Injury(file, Way.MISSING_FILE, 0, 0);
        }
        Way way = random.nextInt(3) == 0 ? Way.FLIPPED_BIT : pick(List.of(Way.values()), random);
        int position = random.nextInt(size);
        if (kind.equals(".log") && random.nextBoolean()) {
            // These are the places that no checksum covers.
            position = pick(batchPositions(file), random)
                    + (way == Way.FLIPPED_BIT ? random.nextInt(Records.HEADER_SIZE_UP_TO_MAGIC) : 0);
        }
        return new Injury(file, way, position, random.nextInt(Byte.SIZE));
    }

    private static List<Integer> batchPositions(Path segment) throws IOException {
        List<Integer> positions = new ArrayList<>();
        int position = 0;
        for (RecordBatch batch : MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment)))
                .batches()) {
            positions.add(position);
            position += batch.sizeInBytes();
        }
        return positions;
    }

    static <T> T pick(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }

    String kind() {
        return kindOf(file);
    }

    private static String kindOf(Path file) {
        return file.getFileName().toString().replaceAll("\\d", "");
    }

    void inflict() throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            switch (way) {
                case FLIPPED_BIT -> {
                    open.seek(position);
                    int flipped = open.read() ^ (1 << bit);
                    open.seek(position);
                    open.write(flipped);
                }
                case ZEROED_BLOCK -> {
                    open.seek(position - position % BLOCK_BYTES);
                    open.write(new byte[(int) Math.min(BLOCK_BYTES, open.length() - open.getFilePointer())]);
                }
                case CUT_END -> open.setLength(position);
                case MISSING_FILE -> Files.delete(file);
            }
        }
    }

    @Override
    public String toString() {
        return way + " at byte " + position + ", bit " + bit + " of " + file.getFileName();
    }
}
