package io.regent.admin.maintenance;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import io.regent.admin.common.LockoutText;
import io.regent.admin.common.Units;
import io.regent.admin.health.HealthReports;
import io.regent.admin.health.ZooKeeperServers;
import io.regent.admin.operations.ClusterBrokers;
import io.regent.admin.operations.ClusterSpace;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.output.Document;
import io.regent.admin.output.Output;
import io.regent.common.HealthFinding;
import io.regent.controller.core.leadership.RestartCheck;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.TopicImage;
import io.regent.metadata.WriteRefusal;
import io.regent.metadata.znode.BrokerMarksZnode;
import io.regent.zk.cluster.Lockout;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Whether brokers can be stopped, as text and as JSON. Immutable.
 *
 * <p>A broker is assumed to have disk space if it does not report any, as Kafka's do not, or does not respond within 5
 * s. If only some of its disks are low on space, the check learns that only for the topics that the user may describe.
 * A broker that is itself low on space may stop, if enough replicas stay in sync.
 *
 * @param others the other brokers that are in maintenance
 * @param lockout what would keep the brokers from starting again
 * @param unchecked what could not be checked, and why
 * @param includesHosts whether the brokers' hosts may stop too, and with them a server of ZooKeeper
 */
public record StopVerdict(
        SortedSet<Integer> brokers,
        Set<Integer> others,
        RestartCheck check,
        ClusterSpace space,
        Optional<Lockout> lockout,
        List<String> unchecked,
        ZooKeeperServers zooKeeper,
        boolean includesHosts) {

    /**
     * Reads the image, which must be newer than the marks: an older image may show a broker in sync that has been
     * marked, stopped and unmarked since.
     *
     * @throws CommandFailure if a broker is unknown
     */
    public static StopVerdict read(SortedSet<Integer> brokers, OperationZnodes.Stored stored, OperatedCluster cluster) {
        ClusterImage loaded = cluster.imageWithoutSilentBrokers(stored.marks());
        ClusterBrokers.requireKnown(brokers, loaded);
        OperatedCluster.WithMinIsr completed = cluster.withMinIsr(cluster.withOfflineReplicas(loaded));
        ClusterImage image = completed.image();
        List<String> unchecked = new ArrayList<>();
        if (stored.marksZnode().isUnreadable()) {
            unchecked.add("which brokers are in maintenance: " + BrokerMarksZnode.PATH + " cannot be parsed");
        }
        completed
                .unknown()
                .forEach((id, reason) -> unchecked.add("min.insync.replicas of broker " + id + ": " + reason));
        image.topics().stream()
                .filter(TopicImage::isUnreadable)
                .map(TopicImage::name)
                .sorted()
                .forEach(topic -> unchecked.add("topic " + topic + ": its znode cannot be parsed"));
        RestartCheck.partitionsOn(brokers, image).stream()
                .filter(partition -> image.state(partition).isUnreadable())
                .forEach(partition -> unchecked.add("partition " + partition + ": its state cannot be parsed"));
        ClusterSpace space = cluster.space(image);
        return new StopVerdict(
                brokers,
                Sets.difference(stored.marks().maintenance().keySet(), brokers),
                RestartCheck.of(brokers, image, space),
                space,
                cluster.lockout(),
                unchecked,
                cluster.zooKeeperServers()
                        .withReported(HealthReports.of(
                                        List.copyOf(space.reports().values().values()))
                                .warnings()),
                false);
    }

    /** Returns the verdict for a stop of the brokers together with their hosts. */
    public StopVerdict withHosts() {
        return new StopVerdict(brokers, others, check, space, lockout, unchecked, zooKeeper, true);
    }

    private boolean risksQuorum() {
        return includesHosts && zooKeeper.isQuorumAtRisk();
    }

    public boolean isSafe() {
        return check.atRisk().isEmpty() && lockout.isEmpty() && unchecked.isEmpty() && !risksQuorum();
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        String stopping = "Stopping " + Output.brokers(brokers);
        if (!check.atRisk().isEmpty()) {
            lines.add(stopping + " puts " + Units.count(check.atRisk().size(), "partition") + " at risk:");
            lines.addAll(listed(check.atRisk()));
        } else if (lockout.isPresent()) {
            lines.add(stopping + " is not safe.");
        } else if (!unchecked.isEmpty()) {
            lines.add(stopping + " may not be safe.");
        } else if (risksQuorum()) {
            lines.add(stopping + " puts no partition at risk, but stopping a host is not safe.");
        } else {
            lines.add(stopping + (check.neverSafe().isEmpty() ? " is safe." : " is as safe as it can be."));
        }
        obstacle().ifPresent(text -> lines.add("Repair this first: " + text + "."));
        if (zooKeeper.isQuorumAtRisk()) {
            lines.add("ZooKeeper's quorum has no server to spare.");
        } else if (includesHosts && zooKeeper.isNeverSafe()) {
            lines.add("ZooKeeper has too few servers to spare one, so it is down while any of their hosts is.");
        }
        warnings().forEach(text -> lines.add("Warning: " + text + "."));
        lines.addAll(space.lines());
        if (!others.isEmpty()) {
            lines.add("In maintenance, and counted as stopped: " + Output.brokers(others));
        }
        if (!check.neverSafe().isEmpty()) {
            lines.add("Never safe, with too few replicas for any restart: "
                    + Units.count(check.neverSafe().size(), "partition"));
            lines.addAll(listed(check.neverSafe()));
        }
        if (!unchecked.isEmpty()) {
            lines.add("Could not check:");
            lines.addAll(Output.listed(unchecked, unchecked.size(), Function.identity()));
        }
        return lines;
    }

    private List<String> warnings() {
        return Stream.concat(
                        HealthFinding.sentences(zooKeeper.warnings()).stream(),
                        zooKeeper.gap().filter(gap -> includesHosts).stream())
                .toList();
    }

    private Optional<String> obstacle() {
        return lockout.map(found -> LockoutText.fault(found) + "; " + LockoutText.repair(found));
    }

    /** Lists the partitions that would go offline first, because the list may be shortened. */
    private static List<String> listed(List<RestartCheck.Risk> risks) {
        return Output.listed(
                risks.stream()
                        .sorted(Comparator.comparing(risk -> !risk.goesOffline()))
                        .toList(),
                risks.size(),
                risk -> risk.partition()
                        + " would " + outcome(risk)
                        + " (replicas " + risk.replicas() + ", ISR " + risk.isr() + ")");
    }

    private static String outcome(RestartCheck.Risk risk) {
        if (risk.goesOffline()) {
            return "go offline";
        }
        return risk.refusal() == WriteRefusal.SHORT_OF_SPACE
                ? "refuse producers, with "
                        + Output.brokers(risk.shortOfSpace().stream().boxed().toList())
                        + " short of disk space and min.insync.replicas=" + risk.minIsr()
                : "have " + risk.remaining().size() + " in sync, below min.insync.replicas=" + risk.minIsr();
    }

    public Document document() {
        return Document.of("brokers", brokers)
                .with("safe", isSafe())
                .with("othersInMaintenance", others)
                .with("atRisk", Lists.transform(check.atRisk(), StopVerdict::document))
                .with("neverSafe", Lists.transform(check.neverSafe(), StopVerdict::document))
                .with("startObstacles", obstacle().stream().toList())
                .with("unchecked", unchecked)
                .with("warnings", warnings())
                .with("zooKeeper", zooKeeper.document());
    }

    private static Map<String, Object> document(RestartCheck.Risk risk) {
        return Output.about(risk.partition())
                .with("risk", risk.goesOffline() ? "offline" : "below-min-isr")
                .with("replicas", risk.replicas())
                .with("isr", risk.isr())
                .with("remaining", risk.remaining())
                .with("shortOfSpace", risk.shortOfSpace())
                .with("minIsr", risk.minIsr());
    }
}
