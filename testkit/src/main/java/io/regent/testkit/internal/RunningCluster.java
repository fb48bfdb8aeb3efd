package io.regent.testkit.internal;

import java.util.Map;
import java.util.Optional;

/**
 * The brokers and the ZooKeeper of one cluster, with the methods of {@code RegentCluster}.
 *
 * <p>This interface bridges two class loaders, so its arguments, results and exceptions must be JDK types. Thread-safe.
 */
public interface RunningCluster extends AutoCloseable {

    /** Where clients reach the brokers, those that are down included: {@code host:port,...}. */
    String bootstrapServers();

    /**
     * The settings with which Kafka's Java clients connect as this user, or as the admin, without
     * {@code bootstrap.servers}.
     */
    Map<String, String> clientSettings(Optional<String> user);

    /** The value of {@code zookeeper.connect}. */
    String zookeeperConnect();

    /** The active controller, as the brokers that run know it. Waits a limited time while there is none. */
    int controllerId();

    /** Ends a broker as the death of its process would. */
    void kill(int brokerId);

    /** Shuts a broker down after its leaders have moved. Returns when all other brokers know that it has left. */
    void stop(int brokerId);

    /** Lets a broker hang. */
    void hang(int brokerId);

    /** Starts a broker that is down, or resumes one that hangs. Returns when all other brokers see it as live. */
    void start(int brokerId);

    /** Does {@link #start} with every broker that is down or hangs. */
    void restore();

    /** Ends everything and removes all files. */
    @Override
    void close();
}
