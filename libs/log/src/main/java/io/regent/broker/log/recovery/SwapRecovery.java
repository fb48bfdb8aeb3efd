package io.regent.broker.log.recovery;

import io.regent.broker.log.SegmentFiles;
import io.regent.broker.log.UnopenedLog;
import io.regent.broker.log.files.LogListing;
import io.regent.broker.log.files.MergedSegments;
import io.regent.broker.log.files.RollNote;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes or undoes deletions, compactions and splits of segments that a crash interrupted: removes {@code .deleted}
 * and {@code .cleaned} files, and puts {@code .swap} files in the place of the segments that they replace. Used once,
 * before the log's segments are opened. It never opens a segment for writing.
 */
record SwapRecovery(UnopenedLog log) {
    private static final Logger LOG = LoggerFactory.getLogger(SwapRecovery.class);

    void finishOrUndo() throws IOException {
        if (log.listing().names().stream().anyMatch(name -> isTemporary(new File(name)))) {
            finish(removeUnfinished(files()));
            log.relist();
        }
    }

    private static boolean isTemporary(File file) {
        String name = file.getName();
        return isDeleted(file) || name.endsWith(SegmentFiles.CLEANED_SUFFIX) || name.endsWith(SegmentFiles.SWAP_SUFFIX);
    }

    private static boolean isDeleted(File file) {
        return file.getName().endsWith(LogFileUtils.DELETED_FILE_SUFFIX)
                && RollNote.parse(file).isEmpty()
                && !file.getName().equals(MergedSegments.NAME);
    }

    private static boolean isSwappedLog(File file) {
        return file.getName().endsWith(LogFileUtils.LOG_FILE_SUFFIX + SegmentFiles.SWAP_SUFFIX);
    }

    private void finish(List<File> swaps) throws IOException {
        if (swaps.isEmpty()) {
            return;
        }
        removeReplaced(swaps);
        // The directory is listed again: reading a swapped segment may have created the index it lacked.
        File[] found = files();
        // The records go first, in ascending order. After another crash, a log file that still has its suffix would
        // replace all files of its offsets, even its own indexes.
        Arrays.sort(
                found, Comparator.comparing((File file) -> !isSwappedLog(file)).thenComparing(File::getName));
        for (File swap : found) {
            if (!swap.getName().endsWith(SegmentFiles.SWAP_SUFFIX)) {
                continue;
            }
            LOG.info("Completing the interrupted segment swap of {}", swap);
            File target = new File(Utils.replaceSuffix(swap.getPath(), SegmentFiles.SWAP_SUFFIX, ""));
            Utils.atomicMoveWithFallback(swap.toPath(), target.toPath());
        }
    }

    /** Removes files of incomplete changes. @return the swap files of complete ones */
    private static List<File> removeUnfinished(File[] found) throws IOException {
        List<File> swaps = new ArrayList<>();
        List<File> cleaned = new ArrayList<>();
        long lowestCleaned = Long.MAX_VALUE;
        for (File file : found) {
            if (isDeleted(file)) {
                Files.deleteIfExists(file.toPath());
            } else if (file.getName().endsWith(SegmentFiles.CLEANED_SUFFIX)) {
                cleaned.add(file);
                lowestCleaned = Math.min(lowestCleaned, LogFileUtils.offsetFromFile(file));
            } else if (file.getName().endsWith(SegmentFiles.SWAP_SUFFIX)) {
                swaps.add(file);
            }
        }
        // A change renames its files from .cleaned to .swap from the highest offset down. So a .swap file at or above a
        // .cleaned one belongs to the same incomplete change.
        List<File> complete = new ArrayList<>();
        for (File swap : swaps) {
            if (LogFileUtils.offsetFromFile(swap) < lowestCleaned) {
                complete.add(swap);
            } else {
                Files.deleteIfExists(swap.toPath());
            }
        }
        for (File file : cleaned) {
            Files.deleteIfExists(file.toPath());
        }
        return complete;
    }

    /** Removes the segments whose offsets the swapped ones cover. */
    private void removeReplaced(List<File> swaps) throws IOException {
        long from = Long.MAX_VALUE;
        long to = Long.MIN_VALUE;
        for (File swap : swaps) {
            if (isSwappedLog(swap)) {
                long baseOffset = LogFileUtils.offsetFromFile(swap);
                LogSegment segment = LogSegment.open(
                        log.dir,
                        baseOffset,
                        log.config,
                        log.environment.time(),
                        false,
                        0,
                        false,
                        SegmentFiles.SWAP_SUFFIX);
                try {
                    from = Math.min(from, baseOffset);
                    to = Math.max(to, Math.max(baseOffset + 1, segment.readNextOffset()));
                } finally {
                    segment.close();
                }
            }
        }
        for (File file : files()) {
            Optional<Long> offset = LogListing.baseOffset(file);
            boolean covered = offset.isPresent() && offset.get() >= from && offset.get() < to;
            if (covered && !file.getName().endsWith(SegmentFiles.SWAP_SUFFIX)) {
                LOG.info("Deleting {}, which was replaced before the last shutdown", file);
                Files.deleteIfExists(file.toPath());
            }
        }
    }

    private File[] files() throws IOException {
        return LogListing.of(log.dir).endingIn("").stream().filter(File::isFile).toArray(File[]::new);
    }
}
