package io.regent.broker.api.controller;

import io.regent.broker.api.routing.Responses;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.controller.core.event.ControllerRequests.FeatureUpdate;
import io.regent.controller.core.event.Outcome;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.UpdateFeaturesRequest;
import org.apache.kafka.common.requests.UpdateFeaturesResponse;

/** Serves UpdateFeatures on the active controller (KIP-584). Any request thread may call it. */
public record UpdateFeaturesHandler(LocalController controller, Updater updater) implements RequestHandler {
    /** Below the default request timeout of clients, so that they learn what a slow update waits for. */
    private static final long MAX_WAIT_MS = 25_000;

    /** The part of the request's timeout that is left for sending the response. */
    private static final long RESPONSE_MARGIN_MS = 1_000;

    /** Carries updates out. */
    public interface Updater {
        /**
         * Returns the outcome for each feature's name.
         *
         * @param waitMs how long to wait until features are disabled
         */
        CompletableFuture<Map<String, Outcome>> update(List<FeatureUpdate> updates, boolean validateOnly, long waitMs);
    }

    @Override
    public void handle(Request request) {
        controller.requireActive();
        UpdateFeaturesRequest body = request.body(UpdateFeaturesRequest.class);
        List<FeatureUpdate> updates = body.featureUpdates().stream()
                .map(UpdateFeaturesHandler::update)
                .toList();
        long waitMs = Math.min(body.data().timeoutMs() - RESPONSE_MARGIN_MS, MAX_WAIT_MS);
        Responses.sendWhenDone(
                updater.update(updates, body.data().validateOnly(), waitMs), request, UpdateFeaturesHandler::response);
    }

    private static FeatureUpdate update(UpdateFeaturesRequest.FeatureUpdateItem item) {
        boolean allowsDowngrade =
                item.upgradeType() == UpgradeType.SAFE_DOWNGRADE || item.upgradeType() == UpgradeType.UNSAFE_DOWNGRADE;
        return new FeatureUpdate(item.feature(), item.versionLevel(), allowsDowngrade);
    }

    private static UpdateFeaturesResponse response(Map<String, Outcome> outcomes) {
        Map<String, ApiError> errors = new TreeMap<>();
        outcomes.forEach((name, outcome) -> errors.put(
                name, new ApiError(ControllerTypes.error(outcome.error()), ControllerTypes.message(outcome))));
        return UpdateFeaturesResponse.createWithErrors(ApiError.NONE, errors, 0);
    }
}
