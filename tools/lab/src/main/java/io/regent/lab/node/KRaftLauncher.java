package io.regent.lab.node;

import io.regent.local.node.BrokerJvm;
import io.regent.local.node.KafkaLibraries;
import io.regent.local.node.NodeLauncher;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts Apache Kafka's nodes in KRaft mode (KIP-500) from a directory of Kafka's jars.
 *
 * <p>Immutable; any thread. Such a cluster has no ZooKeeper.
 */
public final class KRaftLauncher implements NodeLauncher {
    private final KafkaLibraries libraries;
    private final List<String> jvm;

    /**
     * @param home an unpacked Kafka distribution, or its {@code libs} directory
     * @throws io.regent.admin.common.CommandFailure when there is no Kafka
     */
    public KRaftLauncher(Path home) {
        this(KafkaLibraries.in(home), BrokerJvm.SEVERAL_ON_ONE_MACHINE);
    }

    private KRaftLauncher(KafkaLibraries libraries, List<String> jvm) {
        this.libraries = libraries;
        this.jvm = List.copyOf(jvm);
    }

    /** Kafka's version, from the name of its jar. */
    public String version() {
        return libraries.version();
    }

    /** The directory with Kafka's jars. */
    public Path jars() {
        return libraries.directory();
    }

    @Override
    public String name() {
        return "Apache Kafka " + version() + " in KRaft mode (" + libraries.directory() + ")";
    }

    /** @throws UnsupportedOperationException always */
    @Override
    public List<String> zooKeeperCommand(Path properties) {
        throw new UnsupportedOperationException("there is no ZooKeeper in KRaft mode");
    }

    @Override
    public List<String> brokerCommand(Path properties) {
        return libraries.command(jvm, "kafka.Kafka", properties.toAbsolutePath().toString());
    }

    /** Whether this Kafka is older than version 4. */
    public boolean knowsZooKeeper() {
        return libraries.knowsZooKeeper();
    }

    /** A launcher whose Kafka 4 logs at level INFO. Without a logging configuration, Kafka logs errors only. */
    public KRaftLauncher withLogging() {
        List<String> options = new ArrayList<>(jvm);
        options.add("-Dlog4j2.level=INFO");
        return new KRaftLauncher(libraries, options);
    }

    /** A launcher whose nodes have both compilers of the JVM, as in production. */
    public KRaftLauncher withBothCompilers() {
        return new KRaftLauncher(libraries, BrokerJvm.withBothCompilers(jvm));
    }

    /** A launcher whose nodes have these options of the JVM instead. */
    public KRaftLauncher withJvm(List<String> options) {
        return new KRaftLauncher(libraries, options);
    }

    /** The command that formats a node's log directories, which has to run before the node's first start. */
    public List<String> formatCommand(Path properties, String clusterId) {
        return libraries.command(
                BrokerJvm.QUICK_COMPILER_ONLY,
                "kafka.tools.StorageTool",
                "format",
                "--cluster-id",
                clusterId,
                "--config",
                properties.toAbsolutePath().toString());
    }
}
