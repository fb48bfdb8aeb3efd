package io.regent.lab.drill.system;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClientSettings;
import io.regent.lab.node.KafkaClients;
import java.util.List;
import java.util.Optional;

/**
 * A cluster that a drill may kill brokers of: one that it started itself, or the user's.
 *
 * <p>One thread at a time, but {@link #close()} may come from another thread when the drill is interrupted.
 */
public interface ClusterUnderTest extends AutoCloseable {
    /** A description for display. */
    String description();

    /** The {@code bootstrap.servers} of the cluster's clients. */
    String bootstrap();

    /** The TLS and login settings for the cluster's brokers and ZooKeeper. */
    ClientSettings clientSettings();

    default KafkaClients clients() {
        return new KafkaClients(bootstrap(), clientSettings());
    }

    /** The connect string of the cluster's ZooKeeper, or empty if the drill has no ZooKeeper to read. */
    Optional<String> zooKeeper();

    /** The controller listeners of the cluster's KRaft quorum, or empty if the drill can reach no quorum. */
    default List<BrokerAddress> voters() {
        return List.of();
    }

    /**
     * Kills a broker's process without a controlled shutdown. Returns a description for the timeline.
     *
     * @throws io.regent.admin.common.CommandFailure when the broker cannot be killed
     */
    String kill(BrokerAddress victim);

    boolean canRestart();

    /**
     * Breaks a log directory in which a running broker holds partitions of this topic, and returns the directory.
     * {@link #restart} repairs it.
     */
    default String failDisk(BrokerAddress victim, String topic) {
        throw new CommandFailure("log directory failures require a cluster that the drill has started");
    }

    /**
     * The nodes' processes and connections.
     *
     * @throws CommandFailure when the drill has not started them itself
     */
    default OwnNodes nodes() {
        throw new CommandFailure("only --fault kill is supported on " + description());
    }

    /**
     * Starts a broker again that was killed or is shutting down, without waiting until it serves. Returns a description
     * for the timeline.
     */
    String restart(BrokerAddress victim);

    /** Stops and deletes everything that the drill itself has started. */
    @Override
    void close();
}
