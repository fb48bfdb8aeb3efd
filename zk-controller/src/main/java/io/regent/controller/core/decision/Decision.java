package io.regent.controller.core.decision;

import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import io.regent.metadata.ClusterDelta;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import java.util.List;
import java.util.Optional;

/**
 * The result of a step.
 *
 * @param delta the image before and after, and what was touched; the image before includes what the event itself
 *     brought from ZooKeeper
 * @param changes each partition whose state changed, and why, in order
 * @param response the response to an {@link Event.Request}, sent when the delta is durable
 * @param beginsTerm whether this was the first step of a term, after which everything is sent to all brokers
 * @param followUps the step's other effects, such as queries and warnings
 */
public record Decision(
        ClusterDelta delta,
        List<Change> changes,
        Optional<ControllerResponse> response,
        boolean beginsTerm,
        FollowUps followUps) {

    /** One partition's new state and its reason; the states are in the delta's images. */
    public record Change(PartitionId partition, Reason reason) {}

    public Decision {
        changes = List.copyOf(changes);
    }

    /** The next image. */
    public ClusterImage image() {
        return delta.after();
    }
}
