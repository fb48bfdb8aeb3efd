package io.regent.controller.core.healing;

import com.google.common.collect.Sets;
import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.Operations;
import io.regent.metadata.PartitionId;
import io.regent.metadata.TopicImage;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The facts of an image that healing depends on. As long as they do not change, planning gives the same result, except
 * for changes in size. Immutable.
 *
 * @param live all live brokers
 * @param liveHosts how many live brokers have replicas
 * @param dead the brokers with offline replicas, and the dead brokers that the open plan waits for. A live broker in
 *     this map has a failed log directory
 * @param abandoned the dead brokers that an operator has given up
 */
public record Damage(Set<Integer> live, int liveHosts, SortedMap<Integer, Loss> dead, Set<Integer> abandoned) {
    /**
     * @param epoch the epoch of the broker's last registration; 0 if no controller has recorded it
     * @param digest a hash of the assignments of the affected partitions, and of whether each has a live leader
     */
    public record Loss(long epoch, int replicas, int digest) {}

    /** Finds the damage in an image. Only the topics of brokers with offline replicas are visited. */
    public static Damage of(ClusterImage image) {
        SortedMap<Integer, Loss> dead = new TreeMap<>();
        int liveHosts = 0;
        for (int id : image.hosts()) {
            if (image.isLive(id)) {
                liveHosts++;
            }
            if (!image.isLive(id) || !image.offlineReplicas(id).isEmpty()) {
                dead.put(id, loss(image, id));
            }
        }
        // A broker that has been healed remains a host until it has deleted its logs.
        dead.values().removeIf(loss -> loss.replicas() == 0);
        Operations operations = image.operations();
        operations.openPlan().stream()
                .flatMap(plan -> operations.progress().of(plan).status().awaited().stream())
                .filter(id -> !image.isLive(id))
                .forEach(id -> dead.computeIfAbsent(id, awaited -> loss(image, awaited)));
        return new Damage(
                image.brokers().keySet(),
                liveHosts,
                dead,
                Set.copyOf(Sets.intersection(image.abandoned(), dead.keySet())));
    }

    /** Whether the same brokers are live and damaged, whatever has happened to their partitions. */
    public boolean hasSameBrokers(Damage other) {
        return live.equals(other.live) && dead.keySet().equals(other.dead.keySet());
    }

    private static Loss loss(ClusterImage image, int id) {
        int replicas = 0;
        int digest = 0;
        for (TopicImage topic : image.topicsOf(id)) {
            if (image.isBeingDeleted(topic.name())) {
                continue;
            }
            for (int number = 0; number < topic.partitionCount(); number++) {
                Assignment assignment = topic.assignment(number);
                if (assignment.replicas().contains(id)
                        && !image.isReplicaOnline(id, new PartitionId(topic.name(), number))) {
                    replicas++;
                    digest = Objects.hash(
                            digest,
                            topic.name(),
                            number,
                            assignment,
                            image.isLive(topic.state(number).leader()));
                }
            }
        }
        return new Loss(
                image.knownBrokers().entry(id).map(KnownBrokers.Entry::epoch).orElse(0L), replicas, digest);
    }
}
