package io.regent.migration;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A node as it will run under KRaft. Immutable.
 *
 * @param logDirs none for a dedicated controller
 */
public record KRaftNode(int id, List<Path> logDirs, Path metadataDir) {
    public boolean isBroker() {
        return !logDirs.isEmpty();
    }

    /** Each once, the log directories first. */
    public List<Path> directories() {
        return Stream.concat(logDirs.stream(), Stream.of(metadataDir))
                .distinct()
                .toList();
    }
}
