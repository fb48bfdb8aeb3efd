package io.regent.admin.operations;

import com.google.common.collect.Sets;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.output.Output;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.ClusterImage;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** The brokers that an operation may name, and the release of drained ones. Stateless. */
public final class ClusterBrokers {
    private ClusterBrokers() {}

    /** The brokers that are live, have a replica or a mark, or are remembered by the controller. */
    public static SortedSet<Integer> known(ClusterImage image) {
        SortedSet<Integer> known = new TreeSet<>(image.brokers().keySet());
        known.addAll(image.knownBrokers().brokers().keySet());
        known.addAll(image.marks().maintenance().keySet());
        known.addAll(image.marks().drained());
        image.topics().forEach(topic -> known.addAll(topic.brokers()));
        return known;
    }

    /** @throws CommandFailure naming those that are not {@link #known} */
    public static void requireKnown(SortedSet<Integer> ids, ClusterImage image) {
        SortedSet<Integer> known = known(image);
        Set<Integer> unknown = Sets.difference(ids, known);
        if (!unknown.isEmpty()) {
            throw new CommandFailure("unknown " + Output.brokers(unknown) + "; the cluster has "
                    + (known.isEmpty() ? "none" : Output.brokers(known)));
        }
    }

    /** Returns the marks, if each of the brokers is drained or at least known. */
    public static BrokerMarks requireReleasable(SortedSet<Integer> ids, BrokerMarks marks, OperatedCluster cluster) {
        if (!marks.drained().containsAll(ids)) {
            requireKnown(ids, cluster.image(marks));
        }
        return marks;
    }

    /** Lets drained brokers get replicas again, and returns the former marks. */
    public static BrokerMarks release(SortedSet<Integer> ids, OperatedCluster cluster) {
        return cluster.update(stored -> {
            requireReleasable(ids, stored.marks(), cluster);
            return cluster.setMarks(stored, stored.marks().withoutDrained(ids))
                    ? Optional.of(stored.marks())
                    : Optional.empty();
        });
    }
}
