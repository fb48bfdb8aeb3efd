package io.regent.lab.drill.system;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * What a drill can do to the nodes that it has started itself, and not to those of the user's cluster. Most methods
 * return a description for the timeline.
 *
 * <p>One thread.
 */
public interface OwnNodes {
    /** The directory of the cluster, as {@code --dir} takes it. */
    Path directory();

    /** Starts a controlled shutdown of a broker, without waiting for it to exit. */
    String stop(BrokerAddress broker);

    /** Whether a broker passes the in-sync probe, for which a rollout in Kubernetes waits. */
    boolean passesProbe(BrokerAddress broker);

    /**
     * Runs {@code regent maintenance} for a broker, and returns the reason if it fails.
     *
     * @param action {@code enter} or {@code leave}
     * @param await waits for a condition, and returns false after its timeout
     */
    Optional<String> runMaintenance(String action, BrokerAddress broker, Predicate<BooleanSupplier> await);

    /** Pauses a broker's process: its connections stay open, but it does not respond. */
    String pause(BrokerAddress broker);

    /** Resumes a paused process. */
    String resume(BrokerAddress broker);

    /** Drops all traffic to and from a broker, or only its traffic with ZooKeeper. */
    String cutOff(BrokerAddress broker, boolean fromZooKeeperOnly);

    /** Drops all traffic between the nodes of a site and everything else. They still reach each other. */
    void cutOff(Site site);

    /** Ends all cuts. */
    String reconnect(BrokerAddress broker);

    /** Fills a log directory of a broker. Only a restart of the broker empties it again. */
    String fillDisk(BrokerAddress broker);

    /** Holds all writes and syncs in the log directories of a broker. */
    String stallDisk(BrokerAddress broker);

    /** Ends the stall. What was held then completes. */
    String restoreDisk(BrokerAddress broker);

    /** Whether a broker's process exists. */
    boolean runs(BrokerAddress broker);

    /**
     * Counts all that the brokers have written so far as flushed, unless their flushes are noted. Leaders flush while a
     * follower is suspected, and a later power cut must not discard those records.
     */
    void assumeFlushed();

    /** Waits for a killed broker to exit, and truncates unflushed data from its logs as a power cut can. */
    String cutUnflushedTails(BrokerAddress broker);

    /** Waits for a killed broker to exit, and makes its next start look like one after a reboot. */
    void imitateReboot(BrokerAddress broker);

    /** Waits for a killed broker to exit, and passes on the values in its log of a partition, if it has one. */
    void readValues(BrokerAddress broker, TopicPartition partition, Consumer<byte[]> values);

    /** Returns an action that expires a ZooKeeper session, as a session timeout would. */
    Runnable expiryOf(long session);

    /** A choice of ZooKeeper servers. */
    enum Servers {
        LEADER,
        FOLLOWER,
        ALL
    }

    /** The numbers of these servers at this moment. */
    List<Integer> zooKeepers(Servers which);

    /** Kills the processes of the ZooKeeper servers with these numbers. */
    String killZooKeeper(List<Integer> servers);

    /** Delays each disk sync of all ZooKeeper servers. */
    String slowDownZooKeeper(long syncMs);

    /** Ends that delay. */
    String restoreZooKeeperDisks();

    Ensemble ensemble();

    /** Starts all killed ZooKeeper servers again, and waits until they serve. */
    String startZooKeeper();
}
