package io.regent.broker.api.controller;

import io.regent.broker.api.routing.Responses;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ControllerMovedException;
import org.apache.kafka.common.requests.ControlledShutdownRequest;
import org.apache.kafka.common.requests.ControlledShutdownResponse;

/**
 * Serves ControlledShutdown on the active controller: moves the leaders away from a broker that is about to stop.
 *
 * <p>Any request thread may call it.
 */
public record ControlledShutdownHandler(LocalController controller) implements RequestHandler {

    @Override
    public void handle(Request request) {
        if (!controller.isActive()) {
            throw new ControllerMovedException("This broker is not the active controller");
        }
        ControlledShutdownRequest body = request.body(ControlledShutdownRequest.class);
        ControllerRequests.Shutdown shutdown = new ControllerRequests.Shutdown(
                body.data().brokerId(), body.data().brokerEpoch());
        Responses.sendWhenDone(
                controller.request(shutdown, ControllerResponse.ShutdownProgress.class), request, reply -> {
                    Set<TopicPartition> remaining = new HashSet<>();
                    reply.remaining()
                            .forEach(partition ->
                                    remaining.add(new TopicPartition(partition.topic(), partition.partition())));
                    return ControlledShutdownResponse.prepareResponse(
                            ControllerTypes.error(reply.outcome().error()), remaining);
                });
    }
}
