package io.regent.broker.api.controller;

import io.regent.broker.api.routing.Responses;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.controller.core.event.ControllerRequests;
import io.regent.controller.core.event.ControllerResponse;
import org.apache.kafka.common.message.AllocateProducerIdsRequestData;
import org.apache.kafka.common.message.AllocateProducerIdsResponseData;
import org.apache.kafka.common.requests.AllocateProducerIdsRequest;
import org.apache.kafka.common.requests.AllocateProducerIdsResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves AllocateProducerIds on the active controller: reserves a block of producer ids for a broker (KIP-730).
 *
 * <p>Any request thread may call it; the response is sent when the reservation is durable.
 */
public record AllocateProducerIdsHandler(LocalController controller) implements RequestHandler {
    private static final Logger LOG = LoggerFactory.getLogger(AllocateProducerIdsHandler.class);

    @Override
    public void handle(Request request) {
        controller.requireActive();
        AllocateProducerIdsRequestData data =
                request.body(AllocateProducerIdsRequest.class).data();
        ControllerRequests.AllocateProducerIds allocation =
                new ControllerRequests.AllocateProducerIds(data.brokerId(), data.brokerEpoch());
        Responses.sendWhenDone(
                controller.request(allocation, ControllerResponse.ProducerIdsAllocated.class),
                request,
                AllocateProducerIdsHandler::response);
    }

    /** Logs a failure, since the response has no field for an error message. */
    private static AllocateProducerIdsResponse response(ControllerResponse.ProducerIdsAllocated allocated) {
        AllocateProducerIdsResponseData data = new AllocateProducerIdsResponseData()
                .setErrorCode(allocated.outcome().error().code());
        if (allocated.outcome().isOk()) {
            data.setProducerIdStart(allocated.block().first())
                    .setProducerIdLen(Math.toIntExact(
                            allocated.block().last() - allocated.block().first() + 1));
        } else {
            LOG.warn(
                    "Failed to allocate a block of producer ids: {}",
                    allocated.outcome().message());
        }
        return new AllocateProducerIdsResponse(data);
    }
}
