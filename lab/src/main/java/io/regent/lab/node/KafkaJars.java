package io.regent.lab.node;

import io.regent.cli.common.CommandFailure;
import io.regent.cli.common.Home;
import io.regent.cli.common.Processes;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;

/**
 * Downloads Apache Kafka with Maven, for commands that are given no Kafka distribution. Only a clone of the sources can do that.
 *
 * <p>One thread. Downloads each version once.
 */
public final class KafkaJars {
    private static final Duration FETCH_TIMEOUT = Duration.ofMinutes(10);

    /** The Kafka versions to choose from; each is a Maven project in {@code it-tests/peers}. */
    public enum Line {
        LAST_WITH_ZOOKEEPER(
                "kafka-3.9", "Apache Kafka 3.x is needed: unpack it and pass its directory with --kafka-home"),
        NEWEST(
                "kafka-4",
                "Apache Kafka 4.x is needed: unpack it and pass its directory with --kraft-home (for a drill,"
                        + " --kafka-home)");

        private final String project;
        private final String need;

        Line(String project, String need) {
            this.project = project;
            this.need = need;
        }
    }

    private KafkaJars() {}

    /**
     * The directory with the jars of the last Kafka line with ZooKeeper mode.
     *
     * @throws CommandFailure when they are missing and cannot be downloaded
     */
    public static Path fetched(PrintWriter out) {
        return fetched(Line.LAST_WITH_ZOOKEEPER, out);
    }

    /**
     * The directory with the jars.
     *
     * @throws CommandFailure when they are missing and cannot be downloaded
     */
    public static Path fetched(Line line, PrintWriter out) {
        Path peer = Home.directory().resolve("it-tests").resolve("peers").resolve(line.project);
        Path jars = peer.resolve("target").resolve("lib");
        // A fetch that was cut off leaves some of the jars, and this file.
        Path unfinished = jars.resolveSibling("fetch.unfinished");
        if (Files.isDirectory(jars) && !Files.exists(unfinished)) {
            return jars;
        }
        if (!Home.isClone()) {
            throw new CommandFailure(line.need + " (only a source checkout can download it)");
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
                    "cannot fetch Apache Kafka: " + e.getMessage()
                            + " (alternatively, pass a local distribution with --kafka-home or --kraft-home)",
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
