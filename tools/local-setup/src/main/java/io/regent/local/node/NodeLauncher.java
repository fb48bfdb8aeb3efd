package io.regent.local.node;

import java.nio.file.Path;
import java.util.List;

/**
 * The command lines that start the nodes of a local cluster: Regent's, or Apache Kafka's for comparison.
 *
 * <p>Implementations are immutable; any thread. Starts nothing itself.
 */
public interface NodeLauncher {
    /** The name of the brokers' software, for display. */
    String name();

    /**
     * The command that runs a ZooKeeper server in the foreground on a properties file.
     *
     * @throws UnsupportedOperationException where such clusters have no ZooKeeper
     */
    List<String> zooKeeperCommand(Path properties);

    /** The command that runs one broker in the foreground on a properties file. */
    List<String> brokerCommand(Path properties);
}
