package io.regent.broker.api.controller;

import io.regent.controller.core.event.ControllerResponse;
import io.regent.controller.core.event.Event;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.NotControllerException;

/**
 * The controller of this node, as request handlers see it: active or standing by.
 *
 * <p>Any thread may call it; no call waits.
 */
public interface LocalController {
    /** Whether this node is the active controller. */
    boolean isActive();

    /** @throws NotControllerException when this node is not the active controller */
    default void requireActive() {
        if (!isActive()) {
            throw new NotControllerException("This broker is not the active controller");
        }
    }

    /** The broker id in {@code /controller} as last read, or that of a later controller that has announced itself. */
    OptionalInt controllerId();

    /** Whether a broker may have died a moment ago, so that its partitions are about to get other leaders. */
    boolean mayHaveJustDied(int brokerId);

    /** The brokers that this node suspects. */
    default Set<Integer> suspected() {
        return Set.of();
    }

    /**
     * Submits a request to the controller of this node.
     *
     * @return the response, once its changes are durable; fails with {@link NotControllerException} when this node is
     *     not the active controller, or stops being it before then
     */
    CompletableFuture<ControllerResponse> request(Event.Request request);

    /** As {@link #request(Event.Request)}, for a request whose response has one type only. */
    default <A extends ControllerResponse> CompletableFuture<A> request(Event.Request request, Class<A> type) {
        return request(request).thenApply(type::cast);
    }
}
