package io.regent.cli.cluster;

import io.regent.cli.common.ClientSettings;
import io.regent.cli.common.CommandFailure;
import io.regent.cli.node.BrokerProbe;
import io.regent.cli.node.ZooKeeperProbe;
import io.regent.controller.zk.client.ZkSecurity;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * Waits until the nodes of a local cluster serve.
 *
 * <p>One thread. If a node's process has ended, the wait fails with the reason from the node's log.
 */
public final class Readiness {
    private static final int PROBE_TIMEOUT_MS = 2_000;
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final LocalCluster cluster;
    private final long timeoutMs;
    private final ClientSettings settings;

    private String lastError = "";

    public Readiness(LocalCluster cluster, long timeoutMs) {
        this(cluster, cluster.clientSettings(), timeoutMs);
    }

    public Readiness(LocalCluster cluster, ClientSettings settings, long timeoutMs) {
        this.cluster = cluster;
        this.timeoutMs = timeoutMs;
        this.settings = settings;
    }

    /** Waits until all ZooKeeper servers respond. */
    public void awaitZooKeeper() {
        ZkSecurity security = settings.zooKeeper();
        int probeMs = LocalCluster.withHandshake(PROBE_TIMEOUT_MS, security);
        cluster.state()
                .zooKeepers()
                .forEach(server -> await(
                        server,
                        () -> ZooKeeperProbe.serves(
                                cluster.hostOf(server), cluster.portOf(server), probeMs, security)));
    }

    /** Waits until the metadata of each of these brokers has all of them and a controller. */
    public void awaitBrokers(List<NodeName> brokers) {
        for (NodeName broker : brokers) {
            await(broker, () -> knowsTheCluster(broker, brokers));
        }
    }

    private boolean knowsTheCluster(NodeName broker, List<NodeName> expected) {
        try (BrokerProbe probe =
                BrokerProbe.connect(cluster.hostOf(broker), cluster.portOf(broker), settings, PROBE_TIMEOUT_MS)) {
            MetadataResponse metadata = probe.metadata(List.of());
            lastError = "";
            return metadata.controller() != null
                    && expected.stream().allMatch(node -> metadata.brokersById().containsKey(node.brokerId()));
        } catch (IOException e) {
            if (e.getCause() instanceof AuthenticationException) {
                // A broker knows its users before it accepts connections, so waiting does not help.
                throw new CommandFailure("cannot connect to " + broker.displayName() + ": " + e.getMessage(), e);
            }
            lastError = e.getMessage() == null ? "" : ": " + e.getMessage();
            return false;
        }
    }

    private interface Check {
        boolean holds();
    }

    private void await(NodeName node, Check check) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        while (!check.holds()) {
            cluster.requireAlive(node);
            if (System.nanoTime() > deadline) {
                throw new CommandFailure(node.displayName() + " is not ready after " + timeoutMs / 1000 + " s"
                        + lastError + " (log: " + cluster.files().log(node) + ")");
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new CommandFailure("interrupted while waiting for " + node.displayName());
            }
            LockSupport.parkNanos(PROBE_INTERVAL_NANOS);
        }
    }
}
