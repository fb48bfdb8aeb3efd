package io.regent.broker.log.files;

import io.regent.broker.log.segment.DamagedRange;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.utils.Utils;

/**
 * The files in a log's directory that keep damaged bytes for an examination, such as {@code repaired-bytes-1470-1479}.
 * No broker reads them, and their names have neither a leading offset nor a suffix that a loader would parse.
 */
public enum KeptBytes {
    REPAIRED("repaired-bytes-"),
    DISCARDED("discarded-bytes-");

    /** The most that a log keeps of each kind. The oldest files go first, and a longer range loses its end. */
    private static final int MAX_BYTES = 16 << 20;

    private static final int MAX_FILES = 32;

    private final String prefix;

    KeptBytes(String prefix) {
        this.prefix = prefix;
    }

    /** Stores a range durably, unless an earlier attempt has done so, which may have changed the bytes since. */
    public void keep(FileRecords segment, DamagedRange range) throws IOException {
        File dir = segment.file().getParentFile();
        File file = new File(dir, prefix + range.offsets());
        if (file.length() > 0) {
            return;
        }
        byte[] bytes = readablePart(segment, range);
        if (bytes.length > 0) {
            makeRoom(dir, bytes.length);
            Files.write(file.toPath(), bytes);
            Utils.flushFileIfExists(file.toPath());
            Utils.flushDir(dir.toPath());
        }
    }

    private static byte[] readablePart(FileRecords segment, DamagedRange range) {
        ByteBuffer bytes = ByteBuffer.allocate(Math.min(MAX_BYTES, range.endPosition() - range.position()));
        try {
            Utils.readFully(segment.channel(), bytes, range.position());
        } catch (IOException unreadable) {
            // The damage may be a sector that the disk cannot read.
        }
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    private void makeRoom(File dir, int newBytes) throws IOException {
        File[] files = Objects.requireNonNullElse(dir.listFiles((any, name) -> name.startsWith(prefix)), new File[0]);
        Arrays.sort(files, Comparator.comparingLong(File::lastModified).reversed());
        long total = newBytes;
        for (int i = 0; i < files.length; i++) {
            total += files[i].length();
            if (total > MAX_BYTES || i + 1 >= MAX_FILES) {
                Files.deleteIfExists(files[i].toPath());
            }
        }
    }
}
