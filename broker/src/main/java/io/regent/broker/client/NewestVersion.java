package io.regent.broker.client;

import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;

/** Builds a request in the newest version that both sides have. Stateless. */
public final class NewestVersion {
    private NewestVersion() {}

    /** @throws UnsupportedVersionException if there is no such version */
    public static AbstractRequest of(AbstractRequest.Builder<?> request, ApiVersionsResponse versions) {
        ApiVersion offered = versions.apiVersion(request.apiKey().id);
        if (offered == null) {
            throw new UnsupportedVersionException("The broker does not support " + request.apiKey());
        }
        short version = (short) Math.min(offered.maxVersion(), request.latestAllowedVersion());
        if (version < Math.max(offered.minVersion(), request.oldestAllowedVersion())) {
            throw new UnsupportedVersionException(
                    "The broker supports " + request.apiKey() + " in versions " + offered.minVersion()
                            + " to " + offered.maxVersion() + ", but one of " + request.oldestAllowedVersion() + " to "
                            + request.latestAllowedVersion() + " is needed");
        }
        return request.build(version);
    }
}
