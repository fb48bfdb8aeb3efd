package io.regent.controller.core.incident;

import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Incident;
import io.regent.metadata.KnownBrokers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Remembers what this process saw first, to tell at a takeover what happened before it ran. It has no clock and does no
 * I/O. One thread.
 */
final class ProcessStart {
    private final int nodeId;
    private final Map<Integer, Long> firstEpochs = new HashMap<>();
    private long startedMs = Long.MAX_VALUE;

    ProcessStart(int nodeId) {
        this.nodeId = nodeId;
    }

    void saw(List<BrokerRegistration> nodes, long atMs) {
        startedMs = Math.min(startedMs, atMs);
        nodes.forEach(node -> firstEpochs.putIfAbsent(node.id(), node.epoch()));
    }

    /**
     * Returns the brokers that went away before this process ran, and whose return no controller has handled. They lead
     * nothing yet, whatever ZooKeeper says. A broker that this process saw register again may have served all along.
     */
    Set<Integer> returned(ClusterImage loaded, long electedMs) {
        KnownBrokers known = loaded.knownBrokers();
        return loaded.registrations().stream()
                .filter(broker -> known.entry(broker.id())
                        .map(last -> last.epoch() < firstEpochs.getOrDefault(broker.id(), broker.epoch()))
                        .orElse(broker.id() == nodeId && isRecent(electedMs)))
                .map(BrokerRegistration::id)
                .collect(Collectors.toSet());
    }

    /**
     * Whether this process takes over from a controller of Regent without having watched the cluster under it. After
     * Kafka's controller, the stored stops may be long outdated.
     */
    boolean takesOverAtStart(ClusterImage loaded, long electedMs) {
        return loaded.knownBrokers().isKept()
                && (isRecent(electedMs) || returned(loaded, electedMs).contains(nodeId));
    }

    private boolean isRecent(long atMs) {
        return atMs - Incident.REGISTRATION_LAG_MS < startedMs;
    }
}
