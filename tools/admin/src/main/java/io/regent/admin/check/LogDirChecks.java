package io.regent.admin.check;

import io.regent.broker.log.directory.DirectoryIdentity;
import io.regent.broker.log.files.LogDirNames;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.config.ServerLogConfigs;

/**
 * Says whether a broker could open its log directories. Another broker may be running on them, so this writes nothing,
 * takes no lock and opens no segment, and files may vanish meanwhile.
 */
final class LogDirChecks {

    private static final String RIGHTS = "Run Regent, and this check, as the user that owns the log directories.";

    private final Observation seen;
    private final Predicate<Path> isAccessible;
    private final List<Finding> findings = new ArrayList<>();
    private final Map<TopicPartition, File> logs = new HashMap<>();

    private LogDirChecks(Observation seen, Predicate<Path> isAccessible) {
        this.seen = seen;
        this.isAccessible = isAccessible;
    }

    static List<Finding> of(Observation seen) {
        return of(
                seen,
                path -> Files.isReadable(path)
                        && Files.isWritable(path)
                        && (!Files.isDirectory(path) || Files.isExecutable(path)));
    }

    /** @param isAccessible whether this user may read and write a file or directory */
    static List<Finding> of(Observation seen, Predicate<Path> isAccessible) {
        LogDirChecks check = new LogDirChecks(seen, isAccessible);
        if (seen.config().hasBrokerRole()) {
            seen.config().logDirs().forEach(dir -> check.check(dir.toAbsolutePath()));
        }
        return check.findings;
    }

    private void check(Path dir) {
        if (!Files.exists(dir)) {
            checkMissing(dir);
        } else if (!Files.isDirectory(dir) || !isAccessible.test(dir)) {
            add("log-dir-unusable", Level.ERROR, dir + " is not a readable and writable directory.", RIGHTS);
        } else {
            checkContent(dir.toFile());
        }
    }

    private void checkMissing(Path dir) {
        Path existing = Stream.iterate(dir, Path::getParent)
                .filter(parent -> parent.getParent() == null || Files.exists(parent))
                .findFirst()
                .orElseThrow();
        if (Files.isDirectory(existing) && isAccessible.test(existing)) {
            add(
                    "log-dir-missing",
                    Level.WARNING,
                    dir + " does not exist; the broker would create it, and start without logs there.",
                    "To replace a broker, run this check on its host and with its log.dirs.");
        } else {
            add("log-dir-unusable", Level.ERROR, dir + " cannot be found or created in " + existing + ".", RIGHTS);
        }
    }

    private void checkContent(File dir) {
        int findingsBefore = findings.size();
        int logsBefore = logs.size();
        try {
            DirectoryIdentity.requireMatch(dir, seen.nodeId(), seen.clusterId());
        } catch (KafkaException e) {
            add("log-dir-identity", Level.ERROR, e.getMessage(), "Use the directories of this broker and cluster.");
        } catch (IOException e) {
            add("log-dir-unusable", Level.ERROR, "Cannot read meta.properties in " + dir + ": " + e, RIGHTS);
        }
        List<File> entries = entries(dir)
                .filter(entry -> !LogDirNames.isIgnored(entry))
                .sorted()
                .toList();
        List<File> logDirs =
                entries.stream().filter(File::isDirectory).filter(this::addLog).toList();
        Stream.concat(entries.stream(), logDirs.stream().flatMap(LogDirChecks::entries))
                .filter(file -> !isAccessible.test(file.toPath()) && file.exists())
                .findFirst()
                .ifPresent(file -> add(
                        "log-dir-unusable",
                        Level.ERROR,
                        file + " is not readable and writable, which can take " + dir + " offline.",
                        RIGHTS));
        if (findings.size() == findingsBefore) {
            add(
                    "log-dir-usable",
                    Level.INFO,
                    dir + " can be opened; logs in it: " + (logs.size() - logsBefore) + ".",
                    "");
        }
    }

    /** Returns whether the broker would open the directory as a log. */
    private boolean addLog(File dir) {
        TopicPartition partition;
        try {
            partition = LogDirNames.parse(dir);
        } catch (KafkaException e) {
            add("log-dir-foreign-entry", Level.ERROR, e.getMessage(), "Move it out of the log directory.");
            return false;
        }
        if (LogDirNames.isDeleted(dir) || LogDirNames.isStray(dir)) {
            return false;
        }
        File other = LogDirNames.isFuture(dir) ? null : logs.putIfAbsent(partition, dir);
        if (other != null) {
            add(
                    "log-dir-duplicate",
                    Level.ERROR,
                    "Partition " + partition + " has two logs, " + other + " and " + dir
                            + ", so the broker would not start.",
                    "Move the outdated one out of the log directory.");
        }
        return true;
    }

    /** None if the directory has vanished or cannot be listed. */
    static Stream<File> entries(File dir) {
        return Stream.ofNullable(dir.listFiles()).flatMap(Stream::of);
    }

    private void add(String code, Level level, String message, String remedy) {
        findings.add(
                new Finding(code, level, message, Optional.of(ServerLogConfigs.LOG_DIRS_CONFIG), List.of(), remedy));
    }
}
