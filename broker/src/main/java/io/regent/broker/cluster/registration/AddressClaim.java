package io.regent.broker.cluster.registration;

import io.regent.broker.BrokerConfig;
import io.regent.broker.StartupException;
import io.regent.broker.cluster.StartupCalls;
import io.regent.controller.zk.registry.ProcessEvidence;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Finding;
import io.regent.zk.cluster.ClusterZnodes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a starting node from registering an address of another node. */
record AddressClaim(BrokerConfig config, ClusterZnodes znodes, ProcessEvidence evidence) {
    private static final Logger LOG = LoggerFactory.getLogger(AddressClaim.class);
    private static final long POLL_MS = 250;

    /**
     * Blocks until no other id is registered with one of the node's addresses. A holder that accepts no connections may
     * be a dead broker that this node replaces under a new id, so its session gets the time to end.
     *
     * @throws StartupException if the holder is alive, or stays registered
     */
    void awaitFree(int nodeId, long sessionExpiryMs) {
        long startNs = System.nanoTime();
        for (boolean isFirst = true; ; isFirst = false) {
            List<BrokerRegistration> brokers = StartupCalls.await(znodes.brokers());
            List<BrokerRegistration> controllers = StartupCalls.await(znodes.controllerOnlyNodes());
            List<Finding> conflicts = SharedAddresses.among(brokers, controllers, config)
                    .conflicts(nodeId, SharedAddresses.exclusiveTo(config));
            if (conflicts.isEmpty()) {
                return;
            }
            Finding conflict = conflicts.getFirst();
            boolean isAlive = isFirst
                    && Stream.concat(brokers.stream(), controllers.stream())
                            .filter(node -> conflict.nodes().contains(node.id()))
                            .anyMatch(node -> StartupCalls.await(evidence.anotherProcessListensAt(node.endpoints())));
            if (isAlive || TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) >= sessionExpiryMs) {
                throw new StartupException(conflict.message() + " " + conflict.remedy());
            }
            if (isFirst) {
                LOG.warn(
                        "{} That broker may be dead, so this node waits up to {} ms for its ZooKeeper session to end.",
                        conflict.message(),
                        sessionExpiryMs);
            }
            StartupCalls.await(new CompletableFuture<Void>().completeOnTimeout(null, POLL_MS, TimeUnit.MILLISECONDS));
        }
    }
}
