package io.regent.broker.api.records;

import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.requests.ProduceRequest;

/**
 * Delays a Produce whose client is further beyond its quota than a throttle time covers. Called by request threads.
 *
 * <p>Unlike a pause in the client, this wait can end when the quota is raised. It never grows, so other clients of the
 * same quota cannot starve the request.
 */
public record ProduceQuotaGate(RequestHandler next) implements RequestHandler {
    private static final int CHECK_INTERVAL_MS = 500;

    @Override
    public void handle(Request request) {
        handleWithin(request, Integer.MAX_VALUE);
    }

    private void handleWithin(Request request, int maxDelayMs) {
        int delayMs = Math.min(maxDelayMs, request.produceDelayMs());
        if (delayMs == 0) {
            next.handle(request);
        } else if (request.isMemoryScarce()) {
            // A waiting request occupies memory that other clients need, so this client pauses afterwards instead.
            request.throttle(delayMs);
            next.handle(request);
        } else {
            int stepMs = Math.min(delayMs, CHECK_INTERVAL_MS);
            request.continueWhen(
                    new CompletableFuture<Integer>().completeOnTimeout(delayMs - stepMs, stepMs, TimeUnit.MILLISECONDS),
                    remainingMs -> resume(request, remainingMs));
        }
    }

    private void resume(Request request, int remainingMs) {
        if (request.isConnected() || request.body(ProduceRequest.class).acks() == 0) {
            handleWithin(request, remainingMs);
        } else {
            // The producer sends unacknowledged records again, so appending these would duplicate them.
            request.disconnect("the producer disconnected while it waited for its quota");
        }
    }
}
