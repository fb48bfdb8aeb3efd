package io.regent.broker.log.directory;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.server.config.ServerLogConfigs;

/** Parses {@code log.dirs}. Stateless; any thread. */
public final class LogDirList {
    private LogDirList() {}

    /** The directories of {@code log.dirs}, or else of {@code log.dir}. */
    public static List<Path> of(AbstractConfig config) {
        String dirs = config.getString(ServerLogConfigs.LOG_DIRS_CONFIG);
        return parse(dirs == null ? config.getString(ServerLogConfigs.LOG_DIR_CONFIG) : dirs, Path.of(""));
    }

    /**
     * Refuses to begin new logs in Kafka's default directory, which is in /tmp. A broker that has run there may
     * continue.
     *
     * @param keys the keys of the broker's configuration
     * @param dirs the directories that it would use
     * @throws ConfigException naming the key
     */
    public static void requireNamed(Set<String> keys, List<Path> dirs) {
        boolean isNamed =
                keys.contains(ServerLogConfigs.LOG_DIRS_CONFIG) || keys.contains(ServerLogConfigs.LOG_DIR_CONFIG);
        if (!isNamed && dirs.stream().noneMatch(dir -> Files.exists(dir.resolve(DirectoryIdentity.FILE_NAME)))) {
            throw new ConfigException(
                    ServerLogConfigs.LOG_DIRS_CONFIG + " must be set. The records would otherwise go to "
                            + dirs.getFirst() + ", which many systems empty at each boot");
        }
    }

    /**
     * The directories as written in the configuration, each once. Empty entries, as from a template with an empty
     * variable, are ignored.
     *
     * @param working the working directory. If this directory already holds a meta.properties, an empty entry that
     *     precedes other entries refers to it, so that its partitions are not lost
     */
    public static List<Path> parse(String text, Path working) {
        Map<Path, Path> byPlace = new LinkedHashMap<>();
        String upToTheLast = text.replaceAll("[\\s,]+$", "");
        if (upToTheLast.isEmpty()) {
            return List.of();
        }
        for (String entry : upToTheLast.trim().split("\\s*,\\s*", -1)) {
            if (!entry.isEmpty()) {
                add(Path.of(entry), byPlace);
            } else if (Files.exists(working.resolve(DirectoryIdentity.FILE_NAME))) {
                add(working.toAbsolutePath(), byPlace);
            }
        }
        return List.copyOf(byPlace.values());
    }

    private static void add(Path dir, Map<Path, Path> byPlace) {
        byPlace.putIfAbsent(dir.toAbsolutePath().normalize(), dir);
    }
}
