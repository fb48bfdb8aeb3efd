package io.regent.lab.node;

import io.regent.cli.node.BrokerJvm;
import io.regent.cli.node.NodeLauncher;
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

    /**
     * @param home an unpacked Kafka distribution, or its {@code libs} directory
     * @throws io.regent.cli.common.CommandFailure when there is no Kafka
     */
    public KRaftLauncher(Path home) {
        this.libraries = KafkaLibraries.in(home);
    }

    /** Kafka's version, from the name of its jar. */
    public String version() {
        return libraries.version();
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
        return libraries.command(
                BrokerJvm.SEVERAL_ON_ONE_MACHINE,
                "kafka.Kafka",
                properties.toAbsolutePath().toString());
    }

    /** Whether this Kafka is older than version 4. */
    public boolean knowsZooKeeper() {
        return libraries.knowsZooKeeper();
    }

    /** As {@link #brokerCommand}, but Kafka 4 logs at level INFO. Without a logging configuration it logs errors only. */
    public List<String> loggingCommand(Path properties) {
        List<String> command = new ArrayList<>(brokerCommand(properties));
        command.add(1, "-Dlog4j2.level=INFO");
        return command;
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
