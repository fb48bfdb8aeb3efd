package io.regent.admin.disk;

import io.regent.broker.log.files.CheckedLines;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.common.CheckpointFile;
import org.apache.kafka.storage.internals.checkpoint.LeaderEpochCheckpointFile;
import org.apache.kafka.storage.internals.checkpoint.PartitionMetadataFile;
import org.apache.kafka.storage.internals.log.EpochEntry;

/** Reads the files of a partition's log without opening it as a broker does, which would change them. Stateless. */
public final class LogFiles {
    private static final Pattern TOPIC_ID = Pattern.compile("version:\\s+0\\Rtopic_id:\\s+(\\S+)\\s*");

    /** A timestamp and a relative offset. */
    private static final int TIME_INDEX_ENTRY_BYTES = Long.BYTES + Integer.BYTES;

    private LogFiles() {}

    /** In the order of their offsets. */
    public static List<Path> segments(Path log) throws IOException {
        return DurableFiles.list(log).stream()
                .filter(file -> file.toString().endsWith(".log"))
                .toList();
    }

    public static Optional<Uuid> topicId(Path log) throws IOException {
        Path file = PartitionMetadataFile.newFile(log.toFile()).toPath();
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Matcher content = TOPIC_ID.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
        if (!content.matches()) {
            throw new IOException(file.getFileName() + " cannot be parsed");
        }
        return Optional.of(Uuid.fromString(content.group(1)));
    }

    /** The last leader epoch that begins at or before this offset, or -1. It need not have a record. */
    public static int lastEpoch(Path log, long endOffset) throws IOException {
        return epochs(log).stream()
                .filter(entry -> entry.startOffset <= endOffset)
                .mapToInt(entry -> entry.epoch)
                .max()
                .orElse(-1);
    }

    /** The checkpoint of the leader epochs. Kafka's class for this file would create it if it is missing. */
    public static List<EpochEntry> epochs(Path log) throws IOException {
        Path file = LeaderEpochCheckpointFile.newFile(log.toFile()).toPath();
        if (!Files.exists(file)) {
            return List.of();
        }
        try (BufferedReader reader = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
            return new CheckpointFile.CheckpointReadBuffer<>(
                            file.getFileName().toString(),
                            reader,
                            0,
                            new CheckedLines<>(LeaderEpochCheckpointFile.FORMATTER))
                    .read();
        }
    }

    /** By the time index. The index of an active segment ends in zeros, so its last entry is not the largest. */
    public static Instant largestTimestamp(Path segment) throws IOException {
        Path index = Path.of(Utils.replaceSuffix(segment.toString(), ".log", ".timeindex"));
        ByteBuffer entries = ByteBuffer.wrap(Files.exists(index) ? Files.readAllBytes(index) : new byte[0]);
        return Instant.ofEpochMilli(IntStream.range(0, entries.limit() / TIME_INDEX_ENTRY_BYTES)
                .mapToLong(entry -> entries.getLong(entry * TIME_INDEX_ENTRY_BYTES))
                .max()
                .orElse(0));
    }
}
