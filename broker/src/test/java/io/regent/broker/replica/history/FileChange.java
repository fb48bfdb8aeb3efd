package io.regent.broker.replica.history;

import io.regent.broker.log.OldTransactionIndexes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.storage.internals.log.LogFileUtils;

/** A change to the files of a stopped log, which decides how the next start builds the log's state. */
enum FileChange {
    NONE,

    /** The producers come from an older snapshot, or from the records. */
    EMPTY_SNAPSHOTS,

    /** The indexes of a segment are rebuilt. */
    MISSING_INDEX,

    /** The whole log is recovered, if the broker has crashed. */
    MISSING_RECOVERY_POINT,

    /** The transaction indexes have the stable offsets that a follower of Kafka or of Regent 1.1.0 may write. */
    HIGH_STABLE_OFFSETS;

    void applyTo(Path dir, Random random) throws IOException {
        switch (this) {
            case NONE -> {}
            case EMPTY_SNAPSHOTS -> {
                List<Path> snapshots = files(dir, ".snapshot");
                for (Path file : snapshots.subList(random.nextInt(snapshots.size() + 1), snapshots.size())) {
                    Files.write(file, new byte[0]);
                }
            }
            case MISSING_INDEX -> {
                List<Path> segments = files(dir, ".log");
                long baseOffset = LogFileUtils.offsetFromFile(
                        segments.get(random.nextInt(segments.size())).toFile());
                Files.deleteIfExists(
                        LogFileUtils.offsetIndexFile(dir.toFile(), baseOffset).toPath());
            }
            case MISSING_RECOVERY_POINT -> Files.deleteIfExists(dir.resolveSibling("recovery-point-offset-checkpoint"));
            case HIGH_STABLE_OFFSETS -> {
                for (Path file : files(dir, ".txnindex")) {
                    OldTransactionIndexes.raiseStableOffsets(file, marker -> marker + 1 + random.nextInt(60));
                }
            }
        }
    }

    private static List<Path> files(Path dir, String suffix) throws IOException {
        try (Stream<Path> all = Files.list(dir)) {
            return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }
}
