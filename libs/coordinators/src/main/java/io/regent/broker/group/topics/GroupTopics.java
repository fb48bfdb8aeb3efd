package io.regent.broker.group.topics;

import io.regent.broker.group.convert.TopicSnapshot;
import io.regent.broker.group.convert.TopicsImage;
import io.regent.broker.group.port.GroupContext;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorMetadataDelta;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorMetadataImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The newest {@link TopicsImage}, for all partitions of the coordinator. Thread-safe. */
public final class GroupTopics {
    private record Difference(long from, long to, CoordinatorMetadataDelta delta) {}

    private final GroupContext context;
    private volatile TopicsImage current;

    /** The difference that was computed last. It is cached because most partitions need the same one. */
    private volatile Optional<Difference> last = Optional.empty();

    public GroupTopics(GroupContext context) {
        this.context = context;
        this.current = new TopicsImage(context.topics(), Map.of(), 0);
        context.addListener(this::update);
        update();
    }

    /**
     * Builds the next image. It keeps the racks of dead brokers: racks are part of a topic's hash, so each death would
     * otherwise raise the epochs of groups.
     */
    private synchronized void update() {
        TopicSnapshot now = context.topics();
        Map<Integer, String> racks = new HashMap<>(current.racks());
        now.racks().forEach((broker, rack) -> racks.compute(broker, (id, before) -> rack.orElse(null)));
        current = new TopicsImage(now, racks.equals(current.racks()) ? current.racks() : racks, current.version() + 1);
        last = Optional.empty();
    }

    public TopicsImage current() {
        return current;
    }

    public CoordinatorMetadataDelta between(CoordinatorMetadataImage from, TopicsImage to) {
        Difference found = last.filter(known -> known.from() == from.version() && known.to() == to.version())
                .orElseGet(() -> new Difference(from.version(), to.version(), to.since(from)));
        last = Optional.of(found);
        return found.delta();
    }

    /**
     * Whether the controller has announced all partitions that existed at this broker's start. Before that, a new
     * assignment would take the missing partitions from their members.
     *
     * @param assigned the partitions in the stored assignments
     */
    public boolean isComplete(AssignedPartitions assigned) {
        if (!context.isStarting()) {
            return true;
        }
        if (context.awaitsTopics()) {
            return false;
        }
        // The listeners of one update run one after the other, so the image may lack the last topics.
        update();
        return assigned.areIn(current);
    }
}
