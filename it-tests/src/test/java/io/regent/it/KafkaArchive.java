package io.regent.it;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;

/**
 * An archive of the classes that a broker of Apache Kafka 3.9 loads, with which its brokers and tools start in about
 * half the time. The first test that needs it records it, and parallel test JVMs share it. Any thread.
 */
final class KafkaArchive {

    private static final String PEER = "kafka-3.9";
    private static final Path FILE = Path.of("target", "archives", PEER + "-java-" + Runtime.version() + ".jsa")
            .toAbsolutePath();

    private KafkaArchive() {}

    /** The JVM options for a program of this peer module. The JVM ignores an archive whose jars have changed. */
    static synchronized List<String> optionsFor(String peer) {
        if (!peer.equals(PEER) || !NodeArguments.USES_ARCHIVES) {
            return List.of();
        }
        try (FileChannel channel = FileChannel.open(
                        Files.createDirectories(FILE.getParent()).resolve("kafka.lock"), CREATE, WRITE);
                FileLock lock = channel.lock()) {
            if (!Files.exists(FILE)) {
                record();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return List.of("-XX:SharedArchiveFile=" + FILE, "-Xlog:cds*=off");
    }

    private static void record() throws IOException {
        Path recorded = Path.of(FILE + ".new");
        MixedLauncher launcher = new MixedLauncher().kafka(PEER, List.of("-XX:ArchiveClassesAtExit=" + recorded), 1);
        try (ItCluster cluster = ItCluster.startZooKeeperFor(1, Map.of(), launcher)) {
            cluster.startBroker(1);
            cluster.awaitServing(1);
            // The first write creates the topic, so that the archive also has the classes of logs and requests.
            try (AckedLoad load = new AckedLoad(cluster.bootstrap(), "recorded")) {
                load.awaitMore(1);
            }
            cluster.shutDown(1);
        }
        Files.move(recorded, FILE, StandardCopyOption.ATOMIC_MOVE);
    }
}
