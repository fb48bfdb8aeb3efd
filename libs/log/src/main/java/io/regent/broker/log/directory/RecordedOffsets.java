package io.regent.broker.log.directory;

import io.regent.broker.log.files.LogDirNames;
import io.regent.broker.log.verify.FileFindings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.apache.kafka.storage.internals.checkpoint.CleanShutdownFileHandler;

/**
 * What the checkpoints of a log directory say about its logs, as evidence for a {@code StoredLogVerifier}. It changes
 * no file, and takes no lock. Read it before the logs, since a running broker raises the offsets. Used by one thread.
 */
public final class RecordedOffsets {

    /** A checkpoint of this size has a million partitions. */
    private static final int MAX_BYTES = 64 << 20;

    private final Path dir;
    private final FileFindings findings;
    private final boolean isClean;
    private final boolean isInUse;

    // The keys are the names of the logs' directories, so that copies and deleted logs have no entries.
    private final Map<String, Long> recoveryPoints;
    private final Map<String, Long> logStarts;
    private final Map<String, Long> highWatermarks;

    /** Reads the checkpoints that exist, and reports those that are damaged. */
    public RecordedOffsets(Path dir, FileFindings findings) {
        this.dir = dir;
        this.findings = findings;
        isClean = Files.exists(dir.resolve(CleanShutdownFileHandler.CLEAN_SHUTDOWN_FILE_NAME));
        // Trying the lock would tell a running broker from a crashed one, but could make a broker's start fail.
        isInUse = !isClean && Files.exists(dir.resolve(".lock"));
        recoveryPoints = read(OffsetCheckpointFile.RECOVERY_POINT);
        logStarts = read(OffsetCheckpointFile.LOG_START);
        highWatermarks = read(OffsetCheckpointFile.REPLICATION);
        var _ = read(OffsetCheckpointFile.CLEANER);
    }

    private Map<String, Long> read(String name) {
        Path file = dir.resolve(name);
        try {
            if (!Files.isRegularFile(file) || Files.size(file) == 0) {
                return Map.of();
            }
            List<String> lines =
                    Files.size(file) > MAX_BYTES ? List.of() : Files.readAllLines(file, StandardCharsets.ISO_8859_1);
            var parsed = OffsetCheckpointFile.parseIfSound(lines);
            if (parsed.isPresent()) {
                Map<String, Long> offsets = new TreeMap<>();
                parsed.get().forEach((partition, offset) -> offsets.put(LogDirNames.of(partition), offset));
                return Collections.unmodifiableMap(offsets);
            }
            findings.problem(file, "It cannot be parsed, or a line has a wrong checksum.");
        } catch (IOException e) {
            findings.problem(file, "It cannot be read: " + e);
        }
        return Map.of();
    }

    /** Whether a broker is running here, or has crashed and has yet to recover the logs. */
    public boolean isInUse() {
        return isInUse;
    }

    public long logStart(String log) {
        return logStarts.getOrDefault(log, 0L);
    }

    public long recoveryPoint(String log) {
        return recoveryPoints.getOrDefault(log, 0L);
    }

    /** Reports the logs that had records at a clean shutdown, and are gone. */
    public void verifyPresence() {
        recoveryPoints.forEach((log, end) -> {
            if (isClean && end > logStart(log) && Files.notExists(dir.resolve(log))) {
                findings.problem(
                        dir.resolve(log),
                        "It is missing, although it ended at offset " + end + " when the broker stopped.");
            }
        });
    }

    /** Compares the base offset of a log's first segment with its start. Kafka records only a start above that. */
    public void verifyStart(Path log, long baseOffset) {
        long start = logStarts.getOrDefault(log.getFileName().toString(), baseOffset);
        if (isClean && start < baseOffset) {
            findings.problem(
                    log,
                    "It begins at offset " + baseOffset + ", but " + OffsetCheckpointFile.LOG_START + " has " + start
                            + ". Either its first segments are lost, or that file is wrong.");
        }
    }

    /**
     * Compares a log's end with the offsets that it must have reached. While it is in use, only the recovery point
     * counts, because a power cut or a truncation can leave the others too high.
     *
     * @param ownFiles the offsets that the log's snapshots and leader epochs name, by their files
     */
    public void verifyEnd(Path log, long endOffset, Map<Path, Long> ownFiles) {
        String name = log.getFileName().toString();
        SequencedMap<Path, Long> claims = new LinkedHashMap<>();
        claims.put(dir.resolve(OffsetCheckpointFile.RECOVERY_POINT), recoveryPoint(name));
        if (!isInUse) {
            claims.put(dir.resolve(OffsetCheckpointFile.REPLICATION), highWatermarks.getOrDefault(name, 0L));
            claims.put(dir.resolve(OffsetCheckpointFile.LOG_START), logStart(name));
            claims.putAll(ownFiles);
        }
        boolean isConfirmed = isClean && endOffset > 0 && claims.containsValue(endOffset);
        claims.values().removeIf(offset -> offset <= endOffset);
        if (claims.size() == 1 && isConfirmed) {
            findings.problem(
                    claims.firstEntry().getKey(),
                    "It has the offset " + claims.firstEntry().getValue() + " for " + name + ", which ends at offset "
                            + endOffset + ".");
        } else if (!claims.isEmpty()) {
            findings.problem(
                    log,
                    "It ends at offset " + endOffset + ", but "
                            + claims.firstEntry().getKey().getFileName() + " has "
                            + claims.firstEntry().getValue() + ", so the end of the log is lost.");
        }
    }
}
