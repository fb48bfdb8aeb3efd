package io.regent.broker.log.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The empty file that a broker keeps in its log directories while it waits for logs that are on another disk. Without
 * it, the empty directory below a mount point would look like the broker's own from the second start on. Stateless; any
 * thread may call it.
 */
public final class MissingLogsMarker {

    private static final Logger LOG = LoggerFactory.getLogger(MissingLogsMarker.class);

    private static final String FILE_NAME = "missing-logs";

    private MissingLogsMarker() {}

    public static boolean isIn(Path logDir) {
        return Files.exists(logDir.resolve(FILE_NAME));
    }

    /** Creates or removes the file in each directory. A failure is only logged, since the other disks may work. */
    public static void set(Collection<Path> logDirs, boolean isWanted) {
        for (Path dir : logDirs) {
            Path file = dir.resolve(FILE_NAME);
            try {
                if (isWanted) {
                    Files.write(file, new byte[0]);
                    Utils.flushDir(dir);
                } else if (isIn(dir)) {
                    Files.delete(file);
                }
            } catch (IOException e) {
                LOG.warn("Cannot {} {}: {}", isWanted ? "create" : "delete", file, e.toString());
            }
        }
    }
}
