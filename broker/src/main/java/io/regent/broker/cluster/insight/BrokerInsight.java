package io.regent.broker.cluster.insight;

import io.regent.broker.api.report.HealthReport;
import io.regent.broker.cluster.feed.TopicSettingsSnapshot;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.txn.OpenTransaction;
import io.regent.controller.status.NoticedDeath;
import io.regent.controller.status.PastTerm;
import io.regent.metadata.Finding;
import io.regent.metadata.ForeignRate;
import io.regent.metadata.IncidentLog;
import io.regent.metadata.znode.ControllerZnode;
import io.regent.zk.client.EnsembleServer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;

/**
 * What an {@link AdminEndpoint} may read of a broker. Any thread; no call blocks.
 *
 * @param hosts the names and addresses under which the broker is known to clients
 * @param isServing whether the broker handles requests, and is not about to stop
 * @param isStalled whether a disk of the broker has stalled
 * @param syncObstacle why the node does not count as in sync; empty from its rejoining until its shutdown
 * @param health what keeps partitions from taking writes; it looks at each partition
 * @param listener the listener whose addresses are shown for brokers
 * @param metadata the cluster, as the controller announced it
 * @param sensors quotas, groups and connections; the other metrics are in Kafka's Yammer registry
 * @param reassignments requests the reassignments in progress
 * @param transactions requests the open transactions that this broker coordinates; fails while the broker starts
 * @param operations requests marks, the plan and healing; the future completes within a moment, and is empty if they
 *     are not known yet
 * @param lastOperations the marks, the plan and healing as they were last read; empty before the first read
 * @param lowerRates requests the throttle rates that other clients have set below the open plan's rate, lowest first
 * @param zooKeeperUnreachableSinceMs in milliseconds since 1970; empty while ZooKeeper is reachable
 * @param zooKeeperServers the servers of {@code zookeeper.connect}, in its order
 * @param topicSettings returns the same instance until a setting changes
 * @param brokers gives access to what only the brokers know; its clients block
 */
public record BrokerInsight(
        int brokerId,
        String clusterId,
        Set<String> hosts,
        BooleanSupplier isServing,
        BooleanSupplier isStalled,
        Supplier<Optional<String>> syncObstacle,
        Supplier<HealthReport> health,
        ListenerName listener,
        MetadataCache metadata,
        ControllerInsight controller,
        Metrics sensors,
        Supplier<CompletableFuture<List<Reassignment>>> reassignments,
        Supplier<CompletableFuture<List<OpenTransaction>>> transactions,
        Supplier<CompletableFuture<Optional<OperationsState>>> operations,
        Supplier<Optional<OperationsState>> lastOperations,
        Supplier<CompletableFuture<List<ForeignRate>>> lowerRates,
        Supplier<OptionalLong> zooKeeperUnreachableSinceMs,
        Supplier<List<EnsembleServer>> zooKeeperServers,
        Supplier<TopicSettingsSnapshot> topicSettings,
        BrokerAccess brokers) {

    /** What this node knows of the controller. */
    public interface ControllerInsight {
        /** The highest controller epoch seen so far; 0 before the first. */
        int epoch();

        /** The active controller and when it was elected, as {@code /controller} says. */
        CompletableFuture<Optional<ControllerZnode.Content>> active();

        /** The node that held {@code /controller} when this node last read it; empty if there was none. */
        OptionalInt holder();

        /** The brokers in {@code /brokers/ids} when this node last read it, in order; empty before the first read. */
        Optional<List<Integer>> registered();

        /** The last terms of this node, oldest first. */
        List<PastTerm> terms();

        /** The last deaths that this node noticed, oldest first. */
        List<NoticedDeath> deaths();

        /** Reads the record of incidents from ZooKeeper. */
        CompletableFuture<IncidentLog> incidents();

        /**
         * The brokers that this node suspects. The controller may still announce a suspected leader that no other
         * replica can replace.
         */
        Set<Integer> suspected();

        /** Calls the listener whenever {@link #suspected} may have changed. It must not block. */
        void onPeersChanged(Runnable listener);

        /** What keeps this node from serving the brokers, or could not be checked; the most serious first. */
        List<Finding> findings();

        /**
         * The brokers that do not cap {@code min.insync.replicas} at the number of replicas: those of Kafka before 3.7.
         */
        Set<Integer> withUncappedMinIsr();

        /** The default {@code min.insync.replicas} of each broker. Only the active controller knows these values. */
        Map<Integer, Integer> defaultMinIsr();
    }

    /**
     * A partition that moves to other brokers.
     *
     * @param bytesDone the bytes that the added replicas have copied
     * @param bytesToDo the bytes that they still have to copy
     * @param unmeasured the leader or added replicas that did not report their size; their last known size counts, or
     *     else 0
     */
    public record Reassignment(
            String topic,
            int partition,
            List<Integer> adding,
            List<Integer> removing,
            long bytesDone,
            long bytesToDo,
            List<Integer> unmeasured) {}
}
