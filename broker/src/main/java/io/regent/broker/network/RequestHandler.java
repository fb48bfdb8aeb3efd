package io.regent.broker.network;

import io.regent.broker.protocol.Kafka4Api;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.feature.Features;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsResponse;

/**
 * Handles the requests that the server has decoded.
 *
 * <p>{@link #handle} is called on one of the {@code num.io.threads} threads or, see {@link #isQuick}, on a network
 * thread; one request at a time per connection and in order of arrival. It must not block for long: requests that have
 * to wait get their response later, from any thread.
 */
@FunctionalInterface
public interface RequestHandler {
    /**
     * Responds to the request now or later, exactly once. If this method throws, the request type's error response is
     * sent.
     */
    void handle(Request request);

    /**
     * Whether small requests of this type usually take microseconds, so that passing them to another thread would cost
     * more than handling them. One that takes long is assumed to wait for a disk.
     */
    default boolean isQuick(ApiKeys key) {
        return false;
    }

    /**
     * Whether the smallest requests of this type only read memory or pass a question on. They are handled like quick
     * ones, but use no disk, so no threads are added when they take long.
     */
    default boolean isBrief(ApiKeys key) {
        return false;
    }

    /** Whether requests of this type get a handler thread, although they are quick or brief. */
    default boolean needsHandlerThread(ApiKeys key) {
        return false;
    }

    /** What an ApiVersions request gets before a SASL login, when no request is handled yet. */
    default ApiVersionsResponse apiVersions() {
        return versionsOf(ApiKeys.zkBrokerApis()).get();
    }

    /**
     * Creates responses that list the stable versions of these api keys. They share that list, which must not be
     * changed. They list no features (KIP-584), since only KRaft clusters have them.
     */
    static Supplier<ApiVersionsResponse> versionsOf(Set<ApiKeys> served) {
        ApiVersionCollection versions = new ApiVersionCollection();
        for (ApiKeys key : ApiKeys.values()) {
            if (served.contains(key) && Kafka4Api.forId(key.id).isEmpty()) {
                key.toApiVersion(false).ifPresent(versions::add);
            }
        }
        for (Kafka4Api api : Kafka4Api.values()) {
            if (served.contains(api.routingKey())) {
                versions.add(api.versions());
            }
        }
        return () -> new ApiVersionsResponse.Builder()
                .setApiVersions(versions)
                .setSupportedFeatures(Features.emptySupportedFeatures())
                .setFinalizedFeatures(Map.of())
                .setFinalizedFeaturesEpoch(ApiVersionsResponse.UNKNOWN_FINALIZED_FEATURES_EPOCH)
                .setZkMigrationEnabled(false)
                .build();
    }
}
