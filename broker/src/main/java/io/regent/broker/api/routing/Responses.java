package io.regent.broker.api.routing;

import io.regent.broker.network.Request;
import io.regent.broker.protocol.ErrorResponses;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;

/** Helpers of the handlers for responses that are ready later. Stateless; any thread may call it. */
public final class Responses {
    private Responses() {}

    /** Sends the response when {@code result} completes; a failure is sent as the request type's error response. */
    public static <T> void sendWhenDone(
            CompletionStage<T> result, Request request, Function<? super T, ? extends AbstractResponse> toResponse) {
        whenDone(result, request, value -> request.reply(toResponse.apply(value)));
    }

    /**
     * As {@link #sendWhenDone}, for requests that may get no response. Every failure completes the request, Errors
     * included: a request that is never completed blocks its connection forever.
     */
    public static <T> void whenDone(CompletionStage<T> result, Request request, Consumer<? super T> respond) {
        result.whenComplete((value, failure) -> {
            if (failure != null) {
                request.fail(Errors.maybeUnwrapException(failure));
                return;
            }
            try {
                respond.accept(value);
            } catch (Throwable unexpected) {
                request.fail(unexpected);
            }
        });
    }

    /**
     * The result of one alteration of a request that has several; each gets its own error.
     *
     * @param alteration starts the alteration; an exception that it throws counts as a failure
     * @param refusal converts a failure to the error that the client gets
     */
    public static CompletableFuture<ApiError> errorOf(
            Supplier<CompletableFuture<?>> alteration, Function<Throwable, ApiError> refusal) {
        CompletableFuture<?> done;
        try {
            done = alteration.get();
        } catch (RuntimeException refused) {
            done = CompletableFuture.failedFuture(refused);
        }
        return done.handle((_, failure) ->
                failure == null ? ApiError.NONE : shortened(refusal.apply(Errors.maybeUnwrapException(failure))));
    }

    private static ApiError shortened(ApiError error) {
        return new ApiError(error.error(), ErrorResponses.shortened(error.message()));
    }
}
