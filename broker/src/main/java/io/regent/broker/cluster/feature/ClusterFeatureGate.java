package io.regent.broker.cluster.feature;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.regent.broker.client.ControllerChannel;
import io.regent.broker.group.port.FeatureGate;
import io.regent.common.Printable;
import io.regent.metadata.Feature;
import io.regent.metadata.FinalizedFeatures;
import io.regent.metadata.ZnodeCopy;
import io.regent.metadata.znode.FeatureZnode;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.UpdateFeaturesRequest;
import org.apache.kafka.common.requests.UpdateFeaturesResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link FeatureGate} of a running node. */
public final class ClusterFeatureGate implements FeatureGate {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterFeatureGate.class);

    /** Clients that use older versions of ApiVersions fail on a range that begins with 0 (KAFKA-17492). */
    private static final short FIRST_VERSION_WITH_LEVEL_0 = 4;

    /**
     * The timeout for enabling a feature. It is well below the request timeout of clients, so that they get a response
     * and retry.
     */
    private static final int ENABLE_TIMEOUT_MS = 10_000;

    /** Each client is logged only once per interval, because some clients retry forever. */
    private static final long LOG_INTERVAL_NS = TimeUnit.MINUTES.toNanos(10);

    /** The most clients that are logged in one interval. */
    private static final int MAX_LOGGED = 100;

    private final FeatureMirror mirror;
    private final ControllerChannel controller;
    private final boolean enablesOnUse;

    /** The latest attempt for each feature. Clients share an attempt that is in progress. */
    @GuardedBy("this")
    private final Map<Feature, CompletableFuture<Void>> attempts = new EnumMap<>(Feature.class);

    @GuardedBy("this")
    private final Set<String> logged = new HashSet<>();

    @GuardedBy("this")
    private long loggedSinceNs = System.nanoTime();

    /** @param enablesOnUse regent.features.auto.enable */
    public ClusterFeatureGate(FeatureMirror mirror, ControllerChannel controller, boolean enablesOnUse) {
        this.mirror = mirror;
        this.controller = controller;
        this.enablesOnUse = enablesOnUse;
    }

    @Override
    public boolean isEnabled(Feature feature) {
        return mirror.features().has(feature);
    }

    @Override
    public void checkJoin(Feature feature) {
        FinalizedFeatures now = mirror.features();
        if (!now.has(feature) || now.disabling().contains(feature)) {
            throw new CoordinatorNotAvailableException("The feature " + feature + " is being disabled.");
        }
    }

    @Override
    public CompletableFuture<Void> require(Feature feature, Supplier<String> client) {
        if (isEnabled(feature)) {
            return CompletableFuture.completedFuture(null);
        }
        String name = Printable.of(client.get());
        return attempt(feature, name).exceptionally(failure -> {
            Throwable cause = Errors.maybeUnwrapException(failure);
            if (isFirstRefusal(feature, name)) {
                LOG.warn(
                        "Refused the client {}, which uses group.protocol={}. {}",
                        name,
                        feature.groupType(),
                        cause.getMessage());
            }
            throw cause instanceof UnsupportedVersionException fatal
                    ? fatal
                    : new CoordinatorNotAvailableException(
                            "The feature " + feature + " is not available yet: " + cause.getMessage());
        });
    }

    /** Refreshes the features first. A refusal is fatal to the client, so it must not be based on a stale copy. */
    private synchronized CompletableFuture<Void> attempt(Feature feature, String client) {
        return attempts.compute(
                feature,
                (key, last) -> last != null && !last.isDone()
                        ? last
                        : mirror.refresh().thenCompose(current -> enable(feature, client)));
    }

    private CompletableFuture<Void> enable(Feature feature, String client) {
        if (isEnabled(feature)) {
            return CompletableFuture.completedFuture(null);
        }
        if (mirror.copy().isUnreadable()) {
            throw new IllegalStateException(FeatureZnode.PATH + " cannot be parsed");
        }
        if (!enablesOnUse) {
            throw disabled(feature, "");
        }
        UpdateFeaturesRequestData request = new UpdateFeaturesRequestData().setTimeoutMs(ENABLE_TIMEOUT_MS);
        request.featureUpdates()
                .add(new UpdateFeaturesRequestData.FeatureUpdateKey()
                        .setFeature(feature.key())
                        .setMaxVersionLevel(Feature.LEVEL));
        return controller
                .send(new UpdateFeaturesRequest.Builder(request), ENABLE_TIMEOUT_MS)
                .thenCompose(response -> {
                    ApiError error = errorOf((UpdateFeaturesResponse) response.responseBody());
                    if (error.isFailure()) {
                        throw error.is(Errors.BROKER_NOT_AVAILABLE)
                                        || error.error().exception() instanceof RetriableException
                                ? error.exception()
                                : disabled(
                                        feature,
                                        " The controller refuses to enable it: " + error.messageWithFallback());
                    }
                    LOG.info(
                            "Enabled the feature {} for the client {}. Apache Kafka's brokers cannot join until it is disabled",
                            feature,
                            client);
                    return mirror.refresh();
                });
    }

    private static ApiError errorOf(UpdateFeaturesResponse response) {
        return response.data().results().stream()
                .map(result -> new ApiError(result.errorCode(), result.errorMessage()))
                .filter(ApiError::isFailure)
                .findFirst()
                .orElse(response.topLevelError());
    }

    private static UnsupportedVersionException disabled(Feature feature, String detail) {
        return new UnsupportedVersionException("The feature " + feature + " is disabled." + detail
                + " To enable it, run: regent feature enable " + feature + " --bootstrap-server HOST:PORT");
    }

    private synchronized boolean isFirstRefusal(Feature feature, String client) {
        if (System.nanoTime() - loggedSinceNs > LOG_INTERVAL_NS) {
            logged.clear();
            loggedSinceNs = System.nanoTime();
        }
        return logged.size() < MAX_LOGGED && logged.add(feature + " " + client);
    }

    /** Adds the features to an ApiVersions response. The features epoch is set only while a feature is enabled. */
    @Override
    public void describeIn(ApiVersionsResponseData response, short version) {
        ZnodeCopy<FinalizedFeatures> now = mirror.copy();
        for (Feature feature : Feature.values()) {
            if (version >= FIRST_VERSION_WITH_LEVEL_0) {
                response.supportedFeatures()
                        .add(new SupportedFeatureKey().setName(feature.key()).setMaxVersion(Feature.LEVEL));
            }
            if (now.content().filter(features -> features.has(feature)).isPresent()) {
                response.setFinalizedFeaturesEpoch(now.version());
                response.finalizedFeatures()
                        .add(new FinalizedFeatureKey()
                                .setName(feature.key())
                                .setMinVersionLevel(Feature.LEVEL)
                                .setMaxVersionLevel(Feature.LEVEL));
            }
        }
    }
}
