package io.regent.container;

import io.regent.admin.common.CommandFailure;
import io.regent.broker.log.directory.LogDirList;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/**
 * Chooses the directory for the records among the volumes of the images, and warns of volumes that stay unused.
 *
 * <p>Unless {@code log.dirs} is set, the first of these rules that applies chooses the directory:
 *
 * <ul>
 *   <li>If {@code /data/log} holds records, the broker uses it.
 *   <li>If another image's directory holds records, the broker uses that one. If several do, the broker does not start.
 *   <li>If another image's directory is in a mounted volume, the broker uses the first one that is.
 *   <li>Otherwise the broker uses {@code /data/log}.
 * </ul>
 *
 * <p>The other images' directories are {@code /var/lib/kafka/data}, {@code /bitnami/kafka/data},
 * {@code /kafka/kafka-logs-HOST} and {@code /tmp/kafka-logs}. HOST is the container's host name, or one that this
 * broker had in an earlier container. The last directory counts only if it or a {@code server.properties} is mounted.
 */
final class Volumes {

    private static final String LOG_DIRS = "log.dirs";
    private static final String IDENTITY = "meta.properties";
    private static final String LOCK = ".lock";
    private static final String HOST_PREFIX = "kafka-logs-";

    /** Mounts that are meant for the broker, by their names. Others may be for the user's own commands. */
    private static final Pattern FOR_THE_BROKER =
            Pattern.compile("(?i).*(kafka|bitnami|zookeeper|data|logs?\\b|initdb|server\\.properties).*");

    /** Other variables name what the broker reads among the secrets. The engine mounts the rest by itself. */
    private static final List<String> NEVER_REPORTED =
            List.of("/etc/kafka/secrets", "/run/secrets", "/proc", "/sys", "/dev/termination-log");

    private final Draft draft;
    private final ContainerFiles files;
    private final Path own;

    Volumes(Draft draft) {
        this.draft = draft;
        this.files = draft.files();
        this.own = files.path("/data/log");
    }

    /**
     * Sets {@code log.dirs} unless the user has.
     *
     * @return the log directories
     * @throws CommandFailure if several volumes hold records, or no log directory can be written
     */
    List<Path> choose(boolean hasMountedFile) {
        if (!draft.has(LOG_DIRS) && !hasMountedFile) {
            draft.take("KAFKA_LOG_DIR")
                    .ifPresent(any -> draft.noEffect(List.of("KAFKA_LOG_DIR"), "the variable is KAFKA_LOG_DIRS"));
        }
        Optional<String> given = draft.get(LOG_DIRS).or(() -> draft.get("log.dir"));
        List<Path> dirs = given.map(text -> LogDirList.parse(text, Path.of("")).stream()
                        .map(Path::toAbsolutePath)
                        .toList())
                .orElseGet(() -> List.of(search(hasMountedFile)));
        if (given.isEmpty()) {
            draft.overrides().put(LOG_DIRS, dirs.getFirst().toString());
            draft.note("The records are in " + dirs.getFirst());
        }
        List<Path> obstacles =
                dirs.stream().flatMap(dir -> unwritable(dir).stream()).toList();
        if (!dirs.isEmpty() && obstacles.size() == dirs.size()) {
            throw new CommandFailure(ContainerFiles.denied("write", obstacles.getFirst()));
        }
        return dirs;
    }

    /** Records come first, and those in the image's own directory before all others; then a mounted volume. */
    private Path search(boolean hasMountedFile) {
        if (holdsRecords(own)) {
            return own;
        }
        // For each directory of another image, the highest one at which its volume is mounted.
        Map<Path, Path> tops = new LinkedHashMap<>();
        tops.put(files.path("/var/lib/kafka/data"), files.path("/var/lib/kafka"));
        tops.put(files.path("/bitnami/kafka/data"), files.path("/bitnami"));
        tops.put(ofThisHost(files.path("/kafka")), files.path("/kafka"));
        Path kafkasDefault = files.path("/tmp/kafka-logs");
        if (hasMountedFile || files.isMounted(kafkasDefault, kafkasDefault)) {
            tops.put(kafkasDefault, kafkasDefault);
        }
        List<Path> withRecords =
                tops.keySet().stream().filter(Volumes::holdsRecords).toList();
        if (withRecords.size() > 1) {
            throw new CommandFailure(
                    "several volumes hold a broker's records: " + names(withRecords) + "; choose with KAFKA_LOG_DIRS");
        }
        // The image has all of these directories. Outside it, a directory counts as a volume.
        boolean inImage = Files.exists(own.getParent());
        return Stream.concat(
                        withRecords.stream(),
                        tops.keySet().stream()
                                .filter(dir -> files.isMounted(tops.get(dir), dir)
                                        || (!inImage && Files.exists(tops.get(dir)))))
                .findFirst()
                .orElse(own);
    }

    /**
     * wurstmeister's image names the directory after the host, whose name changes with each new container unless it is
     * set.
     */
    private Path ofThisHost(Path volume) {
        Path named = volume.resolve(HOST_PREFIX + draft.variable("HOSTNAME").orElse("localhost"));
        if (holdsRecords(named)) {
            return named;
        }
        Optional<String> id = draft.get("broker.id").filter(given -> !given.startsWith("-"));
        List<Path> earlier = Stream.ofNullable(volume.toFile().listFiles())
                .flatMap(Stream::of)
                .filter(dir -> dir.getName().startsWith(HOST_PREFIX))
                .sorted(Comparator.comparingLong(File::lastModified).reversed())
                .map(File::toPath)
                .filter(dir -> holdsRecords(dir) && !isInUse(dir))
                .filter(dir -> id.isEmpty() || storedId(dir).orElse(id.get()).equals(id.get()))
                .toList();
        if (earlier.size() > 1) {
            draft.warn("Several earlier containers have left records: " + names(earlier)
                    + ". The first was written last; choose another with KAFKA_LOG_DIRS");
        }
        return earlier.isEmpty() ? named : earlier.getFirst();
    }

    /** To be called when the keys are complete, since a mount that one of them names is used. */
    void warnOfUnused(List<Path> logDirs, List<Path> otherFiles) {
        List<Path> used = Stream.of(
                        logDirs,
                        otherFiles,
                        NEVER_REPORTED.stream().map(files::path).toList())
                .flatMap(List::stream)
                .toList();
        String where = "the broker's records are in " + names(logDirs) + " (KAFKA_LOG_DIRS)";
        boolean leavesOwn = holdsRecords(own) && !logDirs.contains(own);
        if (leavesOwn) {
            draft.warn("The records in " + own + " are not used: " + where);
        }
        String values = String.join(" ", draft.keys().values()) + " "
                + String.join(" ", draft.variables().values());
        for (ContainerFiles.Mount mount : files.mounts()) {
            Path point = mount.point();
            // The engine mounts the image's own volume by itself.
            boolean isOwn = point.equals(own.getParent());
            if (point.endsWith("docker.sock")) {
                draft.noEffect(
                        List.of("The mount " + point),
                        "the image has no Docker client to look up a published port; if that differs from the listener's, set KAFKA_ADVERTISED_PORT");
            } else if (FOR_THE_BROKER
                            .matcher(files.root().relativize(point).toString())
                            .matches()
                    && !(isOwn && (mount.isAnonymous() || leavesOwn))
                    && used.stream().noneMatch(path -> path.startsWith(point) || point.startsWith(path))
                    && !isNamedIn(values, point)) {
                draft.warn("The volume at " + point + " is not used: "
                        + (Files.isRegularFile(point) ? "no setting names this file" : where));
            }
        }
    }

    private static boolean isNamedIn(String values, Path point) {
        // A class path names the jars of a directory by a star.
        return values.contains(point.getParent() + "/*")
                || Pattern.compile("(?<![\\w/.-])" + Pattern.quote(point.toString()) + "(?![\\w.-])")
                        .matcher(values)
                        .find();
    }

    /** A directory that this user may not enter counts too, so that the broker does not start empty beside it. */
    static boolean holdsRecords(Path dir) {
        return Files.exists(dir.resolve(IDENTITY)) || (Files.isDirectory(dir) && !Files.isExecutable(dir));
    }

    /**
     * Whether a broker runs on the directory, in this container or another. Not to be called by such a broker: it would
     * lose its lock.
     */
    static boolean isInUse(Path dir) {
        try (FileChannel lock = FileChannel.open(dir.resolve(LOCK))) {
            return lock.tryLock(0, Long.MAX_VALUE, true) == null;
        } catch (OverlappingFileLockException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static Optional<String> storedId(Path dir) {
        try {
            return Optional.ofNullable(
                    Utils.loadProps(dir.resolve(IDENTITY).toString()).getProperty("broker.id"));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
     * What keeps this user from writing records: a file of the directory's last broker, the directory, or its nearest
     * parent.
     */
    private static Optional<Path> unwritable(Path dir) {
        Stream<Path> nearest = Stream.iterate(dir, Objects::nonNull, Path::getParent)
                .filter(Files::exists)
                .limit(1);
        return Stream.concat(Stream.of(dir.resolve(LOCK), dir.resolve(IDENTITY)).filter(Files::exists), nearest)
                .filter(path -> !Files.isWritable(path))
                .findFirst();
    }

    private static String names(List<Path> dirs) {
        return dirs.stream().map(Path::toString).collect(Collectors.joining(", "));
    }
}
