package io.regent.lab.drill.system;

import io.regent.admin.common.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Makes log directories unusable and repairs them. Each directory is renamed and replaced by a file, which also stops
 * processes that run as root.
 *
 * <p>One thread.
 */
final class FailedDisks {
    private final Map<Path, Path> asideByDir = new HashMap<>();

    /** Makes the first of these directories that holds a partition of the topic unusable, and returns it. */
    Path fail(List<Path> dirs, String topic) {
        try {
            for (Path dir : dirs) {
                if (holds(dir, topic)) {
                    Path aside = dir.resolveSibling(dir.getFileName() + "-failed");
                    Files.move(dir, aside);
                    asideByDir.put(dir, aside);
                    Files.createFile(dir);
                    return dir;
                }
            }
        } catch (IOException e) {
            throw new CommandFailure("cannot make a log directory unusable: " + e.getMessage(), e);
        }
        throw new CommandFailure("none of " + dirs + " holds a partition of " + topic);
    }

    private static boolean holds(Path dir, String topic) throws IOException {
        try (Stream<Path> entries = Files.list(dir)) {
            return entries.anyMatch(entry -> entry.getFileName().toString().startsWith(topic + "-"));
        }
    }

    /** Restores all directories with their contents. Their brokers must not run. */
    void repair() {
        asideByDir.forEach((dir, aside) -> {
            try {
                Files.delete(dir);
                Files.move(aside, dir);
            } catch (IOException e) {
                throw new CommandFailure("cannot restore " + dir + ": " + e.getMessage(), e);
            }
        });
        asideByDir.clear();
    }
}
