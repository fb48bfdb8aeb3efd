package io.regent.lab.bench;

import io.regent.admin.common.CommandFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The directory for the files of ZooKeeper and the nodes. By default it is in memory, if the system has
 * {@code /dev/shm}, so that other processes' disk access does not distort the figures.
 *
 * <p>One thread. What it created is deleted when the JVM ends, after the nodes' own files.
 */
final class WorkDirectory {
    private static final Path MEMORY_DISK = Path.of("/dev/shm");
    private static final String PREFIX = "regent-bench-";

    /** Kafka's default logs much more; logging less is to its advantage. */
    private static final String WARNINGS_ONLY = """
            log4j.rootLogger=WARN, stdout
            log4j.appender.stdout=org.apache.log4j.ConsoleAppender
            log4j.appender.stdout.layout=org.apache.log4j.PatternLayout
            log4j.appender.stdout.layout.ConversionPattern=[%d] %p %m (%c)%n
            """;

    private final Path path;

    /**
     * @param wanted the directory, or null to create a temporary one
     * @param keep whether to keep it
     */
    WorkDirectory(Path wanted, boolean keep) {
        try {
            if (wanted != null) {
                path = Files.createDirectories(wanted).toAbsolutePath();
            } else if (Files.isWritable(MEMORY_DISK)) {
                path = Files.createTempDirectory(MEMORY_DISK, PREFIX);
            } else {
                path = Files.createTempDirectory(PREFIX);
            }
            Files.writeString(kafkaLogging(), WARNINGS_ONLY);
            if (!keep) {
                // Deleted in reverse order. A directory that holds other files stays.
                path.toFile().deleteOnExit();
                kafkaLogging().toFile().deleteOnExit();
            }
        } catch (IOException e) {
            throw new CommandFailure("cannot create a directory for the benchmark: " + e.getMessage(), e);
        }
    }

    Path path() {
        return path;
    }

    /** The log4j configuration for Kafka. */
    Path kafkaLogging() {
        return path.resolve("log4j.properties");
    }
}
