package io.regent.it;

import io.regent.cli.cluster.NodeName;
import io.regent.cli.node.NodeLauncher;
import io.regent.cli.node.RegentLauncher;
import io.regent.lab.node.KafkaLauncher;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Starts each broker of a cluster as Regent or Apache Kafka, as selected by the test. The selection may change between
 * two starts.
 *
 * <p>One thread. By default brokers and ZooKeeper are Regent's.
 */
final class MixedLauncher implements NodeLauncher {

    /** Enough for a test's data, and quick to start. */
    static final List<String> SMALL_JVM = List.of(
            "-Xmx384m",
            "-XX:+UseSerialGC",
            // Otherwise loading and compiling classes cause several full collections at each start.
            "-XX:MetaspaceSize=256m",
            "-XX:ReservedCodeCacheSize=240m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:ArchiveRelocationMode=0",
            "-XX:-BytecodeVerificationRemote");

    private final NodeLauncher regent = new RegentLauncher();
    private final Map<String, Function<Path, List<String>>> chosen = new HashMap<>();
    private Function<Path, List<String>> zooKeeper = regent::zooKeeperCommand;
    private List<String> jvmOptions = List.of();

    /** Selects the Apache Kafka of a peer module for these brokers. */
    MixedLauncher kafka(String peer, int... brokers) {
        return kafka(peer, KafkaArchive.optionsFor(peer), brokers);
    }

    /** The same, with these options in the place of those for the archive of Kafka's classes. */
    MixedLauncher kafka(String peer, List<String> archiveOptions, int... brokers) {
        NodeLauncher kafka = new KafkaLauncher(PeerProcess.libraries(peer), kafkaJvm(archiveOptions));
        for (int broker : brokers) {
            chosen.put(NodeName.broker(broker).toString(), kafka::brokerCommand);
        }
        return this;
    }

    /** Selects the Apache Kafka of a peer module for a broker whose properties are those of KRaft mode. */
    void kraft(String peer, int broker) {
        chosen.put(
                NodeName.broker(broker).toString(),
                properties -> PeerProcess.builder(peer, "kafka.Kafka", properties.toString())
                        .command());
    }

    /** Selects Regent for these brokers. */
    MixedLauncher regent(int... brokers) {
        for (int broker : brokers) {
            chosen.put(NodeName.broker(broker).toString(), regent::brokerCommand);
        }
        return this;
    }

    /** Selects the ZooKeeper server that comes with the Apache Kafka of a peer module. */
    MixedLauncher kafkasZooKeeper(String peer) {
        zooKeeper = properties -> PeerProcess.builder(
                        peer, "org.apache.zookeeper.server.quorum.QuorumPeerMain", properties.toString())
                .command();
        return this;
    }

    /** Sets further options for the JVMs of all nodes. */
    MixedLauncher jvmOptions(List<String> options) {
        jvmOptions = options;
        return this;
    }

    private List<String> withJvmOptions(List<String> command) {
        List<String> all = new ArrayList<>(command);
        all.addAll(1, jvmOptions);
        return all;
    }

    private static List<String> kafkaJvm(List<String> archiveOptions) {
        List<String> jvm = new ArrayList<>(SMALL_JVM);
        jvm.addAll(archiveOptions);
        Path logging = PeerProcess.testClasses().resolve("kafka-log4j.properties");
        jvm.add("-Dlog4j.configuration=" + logging.toUri());
        return jvm;
    }

    @Override
    public String name() {
        return "Regent and Apache Kafka";
    }

    @Override
    public List<String> zooKeeperCommand(Path properties) {
        return withJvmOptions(zooKeeper.apply(properties));
    }

    @Override
    public List<String> brokerCommand(Path properties) {
        String node = properties.getParent().getFileName().toString();
        return withJvmOptions(chosen.getOrDefault(node, regent::brokerCommand).apply(properties));
    }
}
