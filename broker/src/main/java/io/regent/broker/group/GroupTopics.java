package io.regent.broker.group;

import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorMetadataDelta;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorMetadataImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The newest {@link TopicsImage}, for all partitions of the coordinator. Thread-safe. */
final class GroupTopics {
    private record Difference(long from, long to, CoordinatorMetadataDelta delta) {}

    private final GroupContext context;
    private volatile TopicsImage current;

    /** Most partitions move between the same two images. */
    private volatile Optional<Difference> last = Optional.empty();

    GroupTopics(GroupContext context) {
        this.context = context;
        this.current = new TopicsImage(context.metadata().current(), Map.of(), 0);
        context.metadata().addListener((now, deleted) -> update());
        update();
    }

    /** Racks are part of a topic's hash. Those of dead brokers are kept, since each death would otherwise raise the epochs of the groups. */
    private synchronized void update() {
        MetadataSnapshot now = context.metadata().current();
        Map<Integer, String> racks = new HashMap<>(current.racks());
        now.aliveBrokers()
                .forEach(broker ->
                        racks.compute(broker.id(), (id, before) -> broker.rack().orElse(null)));
        current = new TopicsImage(now, racks.equals(current.racks()) ? current.racks() : racks, current.version() + 1);
        last = Optional.empty();
    }

    TopicsImage current() {
        return current;
    }

    CoordinatorMetadataDelta between(CoordinatorMetadataImage from, TopicsImage to) {
        Difference found = last.filter(known -> known.from() == from.version() && known.to() == to.version())
                .orElseGet(() -> new Difference(from.version(), to.version(), to.since(from)));
        last = Optional.of(found);
        return found.delta();
    }

    /**
     * Whether the controller has announced all that existed at this broker's start. Until then, members would lose what is missing.
     *
     * @param assigned what members are known to have
     */
    boolean isComplete(AssignedPartitions assigned) {
        if (!context.unannounced().isArriving()) {
            return true;
        }
        if (!context.unannounced().isEmpty()) {
            return false;
        }
        // The listeners of one update run one after the other, so the image may lack the last topics.
        update();
        return assigned.areIn(current);
    }
}
