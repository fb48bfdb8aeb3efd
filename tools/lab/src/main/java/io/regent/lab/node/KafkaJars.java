package io.regent.lab.node;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Home;
import io.regent.local.process.Processes;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;

/**
 * Downloads Apache Kafka with Maven, for commands that are given no Kafka distribution. Only a clone of the sources can
 * do that.
 *
 * <p>One thread. Downloads each version once.
 */
public final class KafkaJars {
    private static final Duration FETCH_TIMEOUT = Duration.ofMinutes(10);

    /** The Kafka versions to choose from; each is a Maven project in {@code it-tests/peers}. */
    public enum Line {
        LAST_WITH_ZOOKEEPER("kafka-3.9", "3.x"),
        NEWEST("kafka-4", "4.x");

        private final String project;
        private final String versions;

        Line(String project, String versions) {
            this.project = project;
            this.versions = versions;
        }
    }

    private KafkaJars() {}

    /**
     * The directory with the jars of the last Kafka line with ZooKeeper mode.
     *
     * @throws CommandFailure when they are missing and cannot be downloaded
     */
    public static Path fetched(PrintWriter out) {
        return fetched(Line.LAST_WITH_ZOOKEEPER, "--kafka-home", out);
    }

    /**
     * The directory with the jars.
     *
     * @param option the option with which the user can give a distribution instead
     * @throws CommandFailure when they are missing and cannot be downloaded
     */
    public static Path fetched(Line line, String option, PrintWriter out) {
        Path peer = Home.directory().resolve("it-tests").resolve("peers").resolve(line.project);
        Path jars = peer.resolve("target").resolve("lib");
        // A fetch that was cut off leaves some of the jars, and this file.
        Path unfinished = jars.resolveSibling("fetch.unfinished");
        if (Files.isDirectory(jars) && !Files.exists(unfinished)) {
            return jars;
        }
        if (!Home.isClone()) {
            throw new CommandFailure(
                    "Apache Kafka " + line.versions + " is needed: unpack it and pass its directory with " + option
                            + " (only a source checkout can download it)");
        }
        out.println("Fetching Apache Kafka with Maven into " + jars + " (first use)");
        Path log = peer.resolve("target").resolve("fetch.log");
        try {
            Files.createDirectories(log.getParent());
            Files.writeString(unfinished, "");
            Utils.delete(jars.toFile());
            run(peer.resolve("pom.xml"), log);
            Files.deleteIfExists(unfinished);
        } catch (IOException e) {
            throw new CommandFailure(
                    "cannot fetch Apache Kafka: " + e.getMessage() + " (alternatively, pass a local distribution with "
                            + option + ")",
                    e);
        }
        return jars;
    }

    private static void run(Path pom, Path log) throws IOException {
        List<String> maven = Processes.bound(List.of("mvn", "-q", "-B", "-f", pom.toString(), "generate-resources"));
        try {
            if (Processes.run(maven, Map.of(), log, FETCH_TIMEOUT) != 0) {
                throw new IOException("Maven failed, see " + log);
            }
        } catch (Processes.TimedOutException e) {
            throw new IOException(
                    "Maven did not finish within " + FETCH_TIMEOUT.toMinutes() + " minutes, see " + log, e);
        }
    }
}
