package io.regent.broker.log.files;

import java.io.BufferedReader;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.common.CheckpointFile;
import org.apache.kafka.storage.internals.checkpoint.LeaderEpochCheckpointFile;
import org.apache.kafka.storage.internals.checkpoint.PartitionMetadataFile;
import org.apache.kafka.storage.internals.log.EpochEntry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a log's leader-epoch-checkpoint and partition.metadata, and removes a file that cannot be parsed. Kafka's
 * classes would treat such a file as a disk failure, and take all other logs of the log directory offline. Both files
 * can be restored. Stateless.
 *
 * <p>The leader epochs are derived from a few batches, and the controller sends the topic id again. A stored id that
 * differs from the controller's in one bit is corrected.
 */
public final class MetadataFiles {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataFiles.class);

    private static final int SMALL_BYTES = 1024;
    private static final int EPOCHS_VERSION = 0;
    private static final CheckedLines<EpochEntry> EPOCH_LINES = new CheckedLines<>(LeaderEpochCheckpointFile.FORMATTER);

    private MetadataFiles() {}

    @FunctionalInterface
    public interface Parser<T> {
        T parse(String text) throws IOException;
    }

    /** @return empty if the file is missing or was damaged, so that the epochs must be read from the records */
    public static List<EpochEntry> readEpochs(LogListing listing) throws IOException {
        File file = LeaderEpochCheckpointFile.newFile(listing.dir());
        return listing.has(file)
                ? readOrDelete(file, text -> parseEpochs(file, text)).orElse(List.of())
                : List.of();
    }

    /** Replaces the leader epochs in a log's directory, and returns when they are on disk. */
    public static void writeEpochs(File dir, List<EpochEntry> epochs) throws IOException {
        new CheckpointFile<>(LeaderEpochCheckpointFile.newFile(dir), EPOCHS_VERSION, EPOCH_LINES).write(epochs);
    }

    /** Whether two topic ids differ in one bit of their stored form. Two random ids never do. */
    public static boolean differInOneBit(Uuid one, Uuid other) {
        String first = one.toString();
        String second = other.toString();
        return IntStream.range(0, first.length())
                        .map(i -> Integer.bitCount(first.charAt(i) ^ second.charAt(i)))
                        .sum()
                == 1;
    }

    /** @return empty if the file is missing or was damaged, which is safe because the controller sends the id again */
    public static Optional<Uuid> readTopicId(LogListing listing) throws IOException {
        File file = PartitionMetadataFile.newFile(listing.dir());
        return listing.has(file) ? readOrDelete(file, MetadataFiles::parseTopicId) : Optional.empty();
    }

    /** Reads a file that is usually small, with fewer system calls than {@link Files#readAllBytes} makes. */
    static ByteBuffer readAll(File file) throws IOException {
        try (InputStream in = new FileInputStream(file)) {
            byte[] bytes = new byte[SMALL_BYTES];
            int length = in.readNBytes(bytes, 0, bytes.length);
            return length < bytes.length
                    ? ByteBuffer.wrap(bytes, 0, length)
                    : ByteBuffer.wrap(Files.readAllBytes(file.toPath()));
        }
    }

    public static <T> Optional<T> readOrDelete(File file, Parser<T> parser) throws IOException {
        // An error in reading the file propagates to the caller.
        ByteBuffer content = readAll(file);
        try {
            return Optional.of(parser.parse(
                    StandardCharsets.UTF_8.newDecoder().decode(content).toString()));
        } catch (IOException | RuntimeException e) {
            LOG.error("Cannot parse {} ({} bytes). Deleting it; the broker rebuilds it", file, content.limit(), e);
            Files.delete(file.toPath());
            return Optional.empty();
        }
    }

    private static List<EpochEntry> parseEpochs(File file, String text) throws IOException {
        if (!text.isEmpty() && !text.endsWith("\n")) {
            throw new IOException("The last line is incomplete");
        }
        BufferedReader lines = new BufferedReader(new StringReader(text), text.length() + 1);
        return new CheckpointFile.CheckpointReadBuffer<>(file.getPath(), lines, EPOCHS_VERSION, EPOCH_LINES).read();
    }

    /** Like Kafka, this accepts later versions of the file, which may have more lines. */
    private static Uuid parseTopicId(String text) throws IOException {
        BufferedReader lines = new BufferedReader(new StringReader(text), text.length() + 1);
        if (Integer.parseInt(nextValue(lines)) < 0) {
            throw new IOException("Expected a version and a topic id");
        }
        Uuid id = Uuid.fromString(nextValue(lines));
        if (id.equals(Uuid.ZERO_UUID)) {
            throw new IOException("The topic id is zero");
        }
        return id;
    }

    private static String nextValue(BufferedReader lines) throws IOException {
        String line = Objects.requireNonNullElse(lines.readLine(), "");
        int start = line.indexOf(':') + 1;
        if (start == 0 || start == line.length() || !Character.isWhitespace(line.charAt(start))) {
            throw new IOException("Expected a key and a value in each line");
        }
        return line.substring(start).stripLeading();
    }
}
