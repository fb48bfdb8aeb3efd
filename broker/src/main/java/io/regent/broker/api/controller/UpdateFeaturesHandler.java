package io.regent.broker.api.controller;

import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.UpdateFeaturesRequest;
import org.apache.kafka.common.requests.UpdateFeaturesResponse;

/**
 * Serves UpdateFeatures on the active controller (KIP-584). Brokers in ZooKeeper mode support no features, so each update is refused.
 *
 * <p>Any request thread may call it.
 */
public record UpdateFeaturesHandler(LocalController controller) implements RequestHandler {
    @Override
    public void handle(Request request) {
        controller.requireActive();
        Map<String, ApiError> refusals = new HashMap<>();
        for (var update : request.body(UpdateFeaturesRequest.class).data().featureUpdates()) {
            refusals.put(
                    update.feature(),
                    new ApiError(Errors.INVALID_REQUEST, "This feature is not supported in ZooKeeper mode"));
        }
        request.reply(UpdateFeaturesResponse.createWithErrors(ApiError.NONE, refusals, 0));
    }
}
