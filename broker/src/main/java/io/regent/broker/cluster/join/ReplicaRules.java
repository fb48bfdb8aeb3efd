package io.regent.broker.cluster.join;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.regent.broker.cluster.join.StoredFacts.Trace;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import io.regent.metadata.Replicas;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.config.ServerLogConfigs;

/** Those of the {@link JoinRules} that find a broker with the wrong disks, or without one of its disks. Pure. */
final class ReplicaRules {

    private ReplicaRules() {}

    static List<Finding> of(StoredFacts facts) {
        Optional<Finding> ofOtherBroker =
                logsOfOtherBroker(facts.nodeId(), facts.replicas().unclaimed());
        return ofOtherBroker.or(() -> missingLogs(facts)).stream().toList();
    }

    /**
     * Refuses directories without meta.properties that may be another broker's, since a broker deletes the logs of
     * partitions that are assigned elsewhere.
     *
     * <p>A broker that was down during a reassignment has such logs under its right id too. It starts if its id fits
     * more of the logs than any other, and none of the remaining logs can be an only copy.
     */
    static Optional<Finding> logsOfOtherBroker(int brokerId, Map<TopicPartition, Replicas> logs) {
        Map<TopicPartition, Replicas> foreign = Maps.filterValues(logs, replicas -> !replicas.contains(brokerId));
        if (foreign.isEmpty()) {
            return Optional.empty();
        }
        Map<Integer, Integer> fitting = new TreeMap<>();
        logs.values().forEach(replicas -> replicas.stream().forEach(id -> fitting.merge(id, 1, Integer::sum)));
        int best = fitting.keySet().stream()
                .filter(id -> id != brokerId)
                .max(Comparator.comparing(fitting::get))
                .orElseThrow();
        if (fitting.get(best) < logs.size() - foreign.size()
                && foreign.values().stream().allMatch(replicas -> replicas.size() > 1)) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                "log-dir-other-broker",
                Level.ERROR,
                "A log directory without meta.properties has logs that are not assigned to this broker's id, so the"
                        + " broker would delete them: " + names(foreign.keySet()) + ". Broker " + best
                        + " has replicas of " + fitting.get(best) + " of the " + logs.size() + " logs there.",
                Optional.of(ServerConfigs.BROKER_ID_CONFIG),
                List.of(best),
                "Correct broker.id or log.dirs; if both are right, move these logs out of the log directory."));
    }

    /**
     * Returns the partitions that stay offline, because their logs may be on a disk that is not mounted.
     *
     * <p>That needs a directory which this broker has not used before, or has used only while it waited. On its usual
     * disks, a broker lacks a log because it stopped before it had created that log. A single broker does not wait,
     * since a developer's container often gets a new volume.
     */
    static Set<TopicPartition> awaitedLogs(StoredFacts facts) {
        boolean waits = facts.logDirs().stream()
                .anyMatch(dir -> dir.hasMissingLogsMarker()
                        || (dir.isUnclaimed() && facts.replicas().hasOtherBrokers()));
        return waits ? missing(facts) : Set.of();
    }

    private static Set<TopicPartition> missing(StoredFacts facts) {
        Set<TopicPartition> missing = facts.replicas().missing();
        return facts.has(Trace.TIERED_STORAGE) ? Sets.difference(missing, facts.assignedTiered()) : missing;
    }

    private static Optional<Finding> missingLogs(StoredFacts facts) {
        if (missing(facts).isEmpty()) {
            return Optional.empty();
        }
        boolean waits = !awaitedLogs(facts).isEmpty();
        return Optional.of(new Finding(
                "log-missing",
                Level.WARNING,
                "Broker " + facts.nodeId() + " has the only replica of these partitions, but no log of them: "
                        + names(missing(facts)) + ". They " + (waits ? "stay offline." : "start empty, at offset 0."),
                Optional.of(ServerLogConfigs.LOG_DIRS_CONFIG),
                List.of(facts.nodeId()),
                "If a disk is not mounted, or log.dirs is wrong, correct that while the broker is stopped"
                        + (waits
                                ? "; if the logs are lost, start the partitions empty with \"regent replicas elect"
                                        + " --unclean TOPIC\"."
                                : ".")));
    }

    /** Sorts by number first, so that a topic with many partitions does not hide the other topics. */
    private static String names(Set<TopicPartition> partitions) {
        return Finding.some(partitions.stream()
                .sorted(Comparator.comparingInt(TopicPartition::partition).thenComparing(TopicPartition::topic))
                .toList());
    }
}
