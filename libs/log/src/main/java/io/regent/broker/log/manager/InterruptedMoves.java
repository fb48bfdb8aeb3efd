package io.regent.broker.log.manager;

import io.regent.broker.log.files.LogDirNames;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes moves between log directories that a crash interrupted, after the log was renamed for deletion and before
 * the copy got the log's name. Used at start, by one thread, before any log is opened.
 *
 * <p>A copy counts as complete only if its log is marked for deletion: the log of a lone copy may be in a missing
 * directory.
 */
final class InterruptedMoves {
    private static final Logger LOG = LoggerFactory.getLogger(InterruptedMoves.class);

    private final Set<TopicPartition> current = new HashSet<>();
    private final Set<TopicPartition> retired = new HashSet<>();
    private final List<File> copies = new ArrayList<>();

    /** @param dirs the partition directories of one log directory; their names are already validated */
    void add(List<File> dirs) {
        for (File dir : dirs) {
            if (LogDirNames.isFuture(dir)) {
                copies.add(dir);
            } else if (LogDirNames.isDeleted(dir)) {
                retired.add(LogDirNames.parse(dir));
            } else if (!LogDirNames.isStray(dir)) {
                current.add(LogDirNames.parse(dir));
            }
        }
    }

    /** The copies that must replace their partitions' logs. */
    List<File> unfinished() {
        return copies.stream()
                .filter(copy -> {
                    TopicPartition partition = LogDirNames.parse(copy);
                    return retired.contains(partition) && !current.contains(partition);
                })
                .toList();
    }

    /** Gives a copy its log's name. */
    static void finish(File copy) throws IOException {
        File named = new File(copy.getParentFile(), LogDirNames.of(LogDirNames.parse(copy)));
        LOG.warn("Completing a move between log directories that a crash interrupted: renaming {} to {}", copy, named);
        Utils.atomicMoveWithFallback(copy.toPath(), named.toPath());
    }
}
