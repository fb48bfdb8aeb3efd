package io.regent.admin.check;

import io.regent.controller.core.decision.WriteLimits;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Throttle;
import io.regent.metadata.TopicImage;
import io.regent.metadata.znode.ConfigZnode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.server.config.QuotaConfigs;

/** Checks what ZooKeeper holds: damaged and large znodes, and work that is under way. Pure. */
final class DataChecks {
    private static final List<String> THROTTLED_REPLICAS = List.of(
            QuotaConfigs.LEADER_REPLICATION_THROTTLED_REPLICAS_CONFIG,
            QuotaConfigs.FOLLOWER_REPLICATION_THROTTLED_REPLICAS_CONFIG);

    private DataChecks() {}

    /** @param reasons by path */
    static List<Finding> unreadable(SortedMap<String, String> reasons) {
        // The parser's message may quote a configuration, and so a password.
        List<String> described = reasons.keySet().stream()
                .map(path -> path.startsWith(ConfigZnode.ROOT + "/") ? path : path + " (" + reasons.get(path) + ")")
                .toList();
        return described.isEmpty()
                ? List.of()
                : List.of(Findings.of(
                        "znode-unreadable",
                        Level.ERROR,
                        "These znodes cannot be parsed, so the controller would not manage what they describe: "
                                + Finding.some(described) + ".",
                        "Repair or delete them."));
    }

    /** @param sizes in bytes by path, of the znodes above {@link WriteLimits#MAX_ZNODE_BYTES} */
    static List<Finding> oversized(SortedMap<String, Integer> sizes) {
        List<String> described = sizes.keySet().stream()
                .map(path -> path + " (" + sizes.get(path) + " bytes)")
                .toList();
        return described.isEmpty()
                ? List.of()
                : List.of(Findings.of(
                        "znode-oversized",
                        Level.WARNING,
                        "These znodes are larger than the " + WriteLimits.MAX_ZNODE_BYTES
                                + " bytes that Regent writes, so requests that enlarge them would be refused: "
                                + Finding.some(described) + ".",
                        "Split such topics, and let large reassignments finish first."));
    }

    /** @param planned the throttles of the open plan, which the controller removes by itself */
    static List<Finding> underWay(ClusterImage image, SortedMap<String, SortedMap<String, Throttle>> planned) {
        SortedSet<PartitionId> moving = new TreeSet<>();
        image.requestedReassignments().ifPresent(requested -> moving.addAll(requested.keySet()));
        SortedSet<String> throttled = new TreeSet<>();
        for (TopicImage topic : image.topics()) {
            IntStream.range(0, topic.partitionCount())
                    .filter(number -> topic.assignment(number).isReassigning())
                    .forEach(number -> moving.add(new PartitionId(topic.name(), number)));
            Map<String, Throttle> owned =
                    planned.getOrDefault(ConfigZnode.topicPath(topic.name()), Collections.emptySortedMap());
            if (THROTTLED_REPLICAS.stream()
                    .flatMap(key -> Throttle.change(
                            key,
                            Optional.ofNullable(topic.config().get(key)),
                            Optional.empty(),
                            Optional.ofNullable(owned.get(key)),
                            Optional.empty())
                            .configured()
                            .stream())
                    .anyMatch(ofOthers -> !ofOthers.isBlank())) {
                throttled.add(topic.name());
            }
        }
        List<Finding> findings = new ArrayList<>();
        if (!moving.isEmpty()) {
            findings.add(Findings.of(
                    "reassignment-running",
                    Level.WARNING,
                    "These partitions are being reassigned, which a new controller would continue: "
                            + Finding.some(moving) + ".",
                    "Let the reassignment finish first, so that only one thing changes at a time."));
        }
        if (!throttled.isEmpty()) {
            findings.add(Findings.ofKey(
                    "throttle-set",
                    Level.WARNING,
                    THROTTLED_REPLICAS.getFirst(),
                    "Replication is throttled for these topics, which also slows replicas that catch up after a restart: "
                            + Finding.some(throttled) + ".",
                    "When no reassignment needs the throttle, remove it with \"regent topic alter TOPIC --delete-config "
                            + String.join(",", THROTTLED_REPLICAS) + " --execute\"."));
        }
        return findings;
    }
}
