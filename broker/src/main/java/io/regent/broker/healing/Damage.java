package io.regent.broker.healing;

import io.regent.metadata.Assignment;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.KnownBrokers;
import io.regent.metadata.TopicImage;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What healing needs to know of an image. While it stays equal, so does the outcome of planning, apart from sizes. Immutable.
 *
 * @param live all live brokers
 * @param liveHosts how many of them have replicas
 * @param dead the brokers that have replicas and are not live, by id
 */
public record Damage(Set<Integer> live, int liveHosts, SortedMap<Integer, Loss> dead) {
    /**
     * @param epoch of the broker's last registration; 0 if no controller has recorded one
     * @param digest changes with the assignments of its partitions, and with whether they have a live leader
     */
    public record Loss(long epoch, int replicas, int digest) {}

    /** Visits only the topics of brokers that are not live. */
    public static Damage of(ClusterImage image) {
        SortedMap<Integer, Loss> dead = new TreeMap<>();
        int liveHosts = 0;
        for (int id : image.hosts()) {
            if (image.isLive(id)) {
                liveHosts++;
            } else {
                dead.put(id, loss(image, id));
            }
        }
        // A broker that has been healed remains a host until it has deleted its logs.
        dead.values().removeIf(loss -> loss.replicas() == 0);
        return new Damage(image.brokers().keySet(), liveHosts, dead);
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
                if (assignment.replicas().contains(id)) {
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
