package io.regent.broker.group.port;

import io.regent.metadata.Feature;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiVersionsResponseData;

/** Decides whether clients may use a {@link Feature}. Any thread may call it; no call blocks. */
public interface FeatureGate {
    /** Allows everything and lists nothing, for parts that run without a cluster. */
    FeatureGate OPEN = new FeatureGate() {
        @Override
        public boolean isEnabled(Feature feature) {
            return true;
        }

        @Override
        public CompletableFuture<Void> require(Feature feature, Supplier<String> client) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void checkJoin(Feature feature) {}

        @Override
        public void describeIn(ApiVersionsResponseData response, short version) {}
    };

    /** Whether the feature's groups are served. They still are while it is being disabled. */
    boolean isEnabled(Feature feature);

    /**
     * Called for an authorized client that cannot work without the feature. A disabled feature is enabled if that is
     * allowed; otherwise the client is logged.
     *
     * @param client describes the client for the log
     * @return fails with UnsupportedVersionException if the feature stays disabled, and with
     *     CoordinatorNotAvailableException if that is not known yet
     */
    CompletableFuture<Void> require(Feature feature, Supplier<String> client);

    /**
     * Must be called in the same event of the group's partition that adds a member, so that no member joins after the
     * groups were converted.
     *
     * @throws org.apache.kafka.common.errors.CoordinatorNotAvailableException if the feature is disabled or being
     *     disabled
     */
    void checkJoin(Feature feature);

    /** Adds the supported and the finalized features to a response of this version. */
    void describeIn(ApiVersionsResponseData response, short version);
}
