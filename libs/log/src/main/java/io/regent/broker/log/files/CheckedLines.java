package io.regent.broker.log.files;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Optional;
import org.apache.kafka.common.utils.Crc32C;
import org.apache.kafka.server.common.CheckpointFile.EntryFormatter;

/**
 * Ends each entry of a checkpoint file with a checksum, since a flipped bit often turns a digit into another digit.
 *
 * <p>Kafka refuses any further word or line in these files, but ignores white space at the end of a line. The checksum
 * therefore consists of 18 binary digits, with a space for 0 and a tab for 1: two for its version, and the low 16 bits
 * of the entry's CRC-32C. Kafka and older releases drop it when they rewrite the file, so it is never out of date. A
 * line without a checksum is accepted. So is one that ends in spaces alone, as after it was pasted from a terminal: the
 * version always has a tab, and no flipped bit turns a tab into a space.
 */
public record CheckedLines<T>(EntryFormatter<T> plain) implements EntryFormatter<T> {
    private static final int VERSION = 1;
    private static final int DIGITS = 18;

    /** A line may end with this much white space without having a checksum, as after an operator has edited it. */
    private static final int STRAY_SPACES = 2;

    @Override
    public String toString(T entry) {
        return withChecksum(plain.toString(entry));
    }

    /** Returns nothing if the line is malformed or has a wrong checksum. */
    @Override
    public Optional<T> fromString(String line) {
        String text = line.stripTrailing();
        boolean hasChecksum = line.length() - text.length() > STRAY_SPACES && line.indexOf('\t', text.length()) >= 0;
        return !hasChecksum || hasRightChecksum(line) ? plain.fromString(text) : Optional.empty();
    }

    /** Whether a line of an existing file has a checksum, which shows that Regent wrote the file, and not Kafka. */
    public static boolean existIn(File file) throws IOException {
        return Files.readAllLines(file.toPath(), StandardCharsets.ISO_8859_1).stream()
                .anyMatch(CheckedLines::hasRightChecksum);
    }

    public static boolean hasRightChecksum(String line) {
        return line.equals(withChecksum(line.stripTrailing()));
    }

    private static String withChecksum(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        long value = (VERSION << Short.SIZE) | (Crc32C.compute(bytes, 0, bytes.length) & 0xFFFF);
        StringBuilder line = new StringBuilder(text.length() + DIGITS).append(text);
        for (int digit = DIGITS - 1; digit >= 0; digit--) {
            line.append(" \t".charAt((int) (value >> digit) & 1));
        }
        return line.toString();
    }
}
