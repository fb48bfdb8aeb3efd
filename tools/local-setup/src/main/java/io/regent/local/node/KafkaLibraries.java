package io.regent.local.node;

import io.regent.admin.common.CommandFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A directory of Apache Kafka's jars, and the command lines to run their main classes.
 *
 * <p>Immutable; any thread. Starts nothing itself.
 *
 * @param directory where the jars are
 * @param version Kafka's version, from the name of its jar
 */
public record KafkaLibraries(Path directory, String version) {
    private static final Pattern KAFKA_JAR = Pattern.compile("kafka_2\\.\\d+-([\\d.]+).*\\.jar");

    /** The first major version without ZooKeeper mode. */
    private static final int FIRST_WITHOUT_ZOOKEEPER = 4;

    /**
     * Finds the jars.
     *
     * @param home an unpacked Kafka distribution, or its {@code libs} directory
     * @throws CommandFailure when there is no Kafka
     */
    public static KafkaLibraries in(Path home) {
        Path nested = home.resolve("libs");
        Path directory = (Files.isDirectory(nested) ? nested : home).toAbsolutePath();
        return new KafkaLibraries(
                directory,
                versionIn(directory)
                        .orElseThrow(
                                () -> new CommandFailure("no Kafka in " + home + ": expected libs/kafka_2.13-*.jar")));
    }

    public boolean knowsZooKeeper() {
        return Integer.parseInt(version.substring(0, version.indexOf('.'))) < FIRST_WITHOUT_ZOOKEEPER;
    }

    /** The command that runs a main class of these jars on the JVM of this process. */
    public List<String> command(List<String> jvm, String mainClass, String... arguments) {
        List<String> command = new ArrayList<>(RegentJvm.plainCommand(jvm, "-cp", directory + "/*", mainClass));
        command.addAll(List.of(arguments));
        return command;
    }

    private static Optional<String> versionIn(Path directory) {
        String[] names = directory.toFile().list();
        return Stream.of(names == null ? new String[0] : names)
                .map(KAFKA_JAR::matcher)
                .filter(Matcher::matches)
                .map(jar -> jar.group(1))
                .findFirst();
    }
}
