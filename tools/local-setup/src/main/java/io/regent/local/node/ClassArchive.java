package io.regent.local.node;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.regent.admin.common.CommandFailure;
import io.regent.local.process.CleanUp;
import io.regent.local.process.Processes;
import io.regent.local.process.TemporaryDirectory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a JVM has recorded during a start and a failover, so that other JVMs can skip that work: loaded and linked
 * classes, and profiles. The file's name identifies one build of Regent and one of Java; the JVM ignores an archive of
 * any other.
 *
 * <p>Immutable; any thread. One process at a time records in a cache directory, and the archive appears whole or not at
 * all.
 *
 * <p>An archive fits only the same Java, object layout and jars, so the package's files have a fixed timestamp.
 *
 * @param file where it is, or would be
 */
public record ClassArchive(Path file) {
    /** The number of archives to keep: for this build, earlier builds and other Java versions. */
    private static final int KEPT = 4;

    /** A recording needs room for the archive, for the {@link CommandArchive} and for the JVM's intermediate file. */
    private static final long NEEDED_BYTES = 320L << 20;

    /** A recording of the lowest priority is slow on a busy machine, but one that hangs must not keep the lock. */
    private static final long RECORDING_TIMEOUT_MINUTES = 20;

    /** The options beside which Java refuses that of {@link #use}. {@code bin/regent} has the same lists. */
    private static final Pattern EXCLUDING =
            Pattern.compile("-Xshare:|SharedArchive|ClassList|-XX:AOTConfiguration|-XX:AOTCacheOutput");

    static final String SUFFIX = ".classes";
    private static final String PREPARING = "Preparing this Java for fast starts (once, about a minute)";

    /** The JVM that prepares in the background only waits for the one that records. */
    private static final List<String> SMALL_JVM = List.of("-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    /** The archive of this build and this Java. Empty in a process that {@code bin/regent} has not started. */
    public static Optional<ClassArchive> current() {
        return Optional.ofNullable(System.getProperty(RegentJvm.ARCHIVE)).map(file -> new ClassArchive(Path.of(file)));
    }

    /**
     * Waits until the archive exists, for a command that compares speeds. Nodes also start without it, so the command
     * continues if it cannot be recorded.
     */
    public static void prepare(Consumer<String> out) {
        missing().ifPresent(archive -> {
            out.accept(archive.announcement());
            try {
                archive.recordIfMissing();
            } catch (CommandFailure e) {
                out.accept("Continuing without a class archive: " + e.getMessage());
            }
        });
    }

    /**
     * Starts a process of the lowest priority that records the archive, unless the archive exists or is being recorded.
     * The process outlives this command, which calls this last, so that the recording delays neither its start nor its
     * measurements.
     */
    public static void prepareInBackground(Consumer<String> out) {
        missing().filter(archive -> !archive.isBeingRecorded()).ifPresent(archive -> {
            try {
                Processes.startInBackground(RegentJvm.command(SMALL_JVM, "prepare", "--if-missing"));
                out.accept(
                        "Preparing this Java for faster starts and failovers in the background (once, about a minute).");
            } catch (IOException e) {
                out.accept("Cannot prepare this Java for faster starts: " + e.getMessage());
            }
        });
    }

    private static Optional<ClassArchive> missing() {
        return current().filter(archive -> !archive.exists() && isAllowedBeside(List.of()) && archive.isWritable());
    }

    public boolean exists() {
        return Files.isRegularFile(file);
    }

    private boolean isWritable() {
        try {
            Path directory = Files.createDirectories(file.getParent());
            return Files.isWritable(directory) && directory.toFile().getUsableSpace() >= NEEDED_BYTES;
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether a JVM with these options, and with those of this process's environment, can be given an archive. */
    static boolean isAllowedBeside(List<String> options) {
        Stream<String> inherited = Stream.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
                .map(variable -> System.getenv().getOrDefault(variable, ""));
        return Stream.concat(inherited, options.stream()).noneMatch(EXCLUDING.asPredicate());
    }

    /** The option for a JVM that is to start from this archive. */
    String use() {
        return "-XX:AOTCache=" + file;
    }

    /**
     * Runs the start and the failover of a small cluster in a JVM that writes the archive on exit.
     *
     * @throws CommandFailure when that leaves no archive
     */
    public void record(Consumer<String> out) {
        out.accept(announcement());
        record(true);
    }

    private String announcement() {
        return isBeingRecorded()
                ? "Waiting for another process that prepares this Java for fast starts; on a busy machine it is slow"
                : PREPARING;
    }

    /**
     * Like {@link #record}, but keeps an archive that exists, or that another process has recorded while this one
     * waited for it.
     */
    public void recordIfMissing() {
        record(false);
    }

    private void record(boolean replace) {
        try (FileChannel channel = openLock();
                FileLock lock = channel.lock()) {
            if (replace || !exists()) {
                Files.deleteIfExists(file);
                CommandArchive.deleteOrphans(file.getParent());
                deleteUnfinished();
                try (TemporaryDirectory cluster = new TemporaryDirectory("regent-prepare-")) {
                    recordWith(cluster.path());
                }
                deleteOldest();
            }
        } catch (IOException e) {
            throw new CommandFailure("cannot write " + file + ": " + e, e);
        }
    }

    private boolean isBeingRecorded() {
        try (FileChannel channel = openLock();
                FileLock lock = channel.tryLock()) {
            return lock == null;
        } catch (IOException e) {
            return false;
        }
    }

    private FileChannel openLock() throws IOException {
        return FileChannel.open(Files.createDirectories(file.getParent()).resolve("prepare.lock"), CREATE, WRITE);
    }

    private void recordWith(Path cluster) throws IOException {
        Path recorded = Path.of(file + "." + ProcessHandle.current().pid());
        String store = "-XX:AOTCacheOutput=" + recorded;
        // A heap above 32 GB, the default on a large machine, disables compressed references, and JVMs with a
        // smaller heap could not use the archive.
        List<String> command = RegentJvm.command(List.of("-Xmx1g", store), "warm-up", "--dir", cluster.toString());
        Path log = file.resolveSibling("prepare.log");
        Process process = Processes.startBound(command, log);
        try (CleanUp cleanUp = new CleanUp("prepare-cleanup", process::destroy)) {
            process.onExit()
                    .completeOnTimeout(process, RECORDING_TIMEOUT_MINUTES, TimeUnit.MINUTES)
                    .join();
            if (process.isAlive()) {
                process.destroyForcibly();
                throw new CommandFailure(
                        "the recording did not end within " + RECORDING_TIMEOUT_MINUTES + " minutes; see " + log);
            }
        }
        if (Files.exists(recorded)) {
            Files.move(recorded, file, StandardCopyOption.ATOMIC_MOVE);
        } else if (!exists()) {
            throw new CommandFailure("the JVM wrote no class archive; see " + log);
        }
    }

    /** Deletes what interrupted recordings have left. */
    private void deleteUnfinished() throws IOException {
        try (DirectoryStream<Path> unfinished = Files.newDirectoryStream(file.getParent(), "*" + SUFFIX + ".*")) {
            for (Path each : unfinished) {
                Files.deleteIfExists(each);
            }
        }
    }

    private void deleteOldest() throws IOException {
        List<Path> oldestFirst;
        try (Stream<Path> files = Files.list(file.getParent())) {
            oldestFirst = files.filter(each -> each.getFileName().toString().endsWith(SUFFIX))
                    .sorted(Comparator.comparingLong(each -> each.toFile().lastModified()))
                    .toList();
        }
        for (Path old : oldestFirst.subList(0, Math.max(0, oldestFirst.size() - KEPT))) {
            Files.deleteIfExists(old);
        }
        CommandArchive.deleteOrphans(file.getParent());
    }
}
