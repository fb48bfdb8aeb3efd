package io.regent.broker.api.routing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.regent.common.Printable;
import java.util.Optional;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/** The version of Regent that a node runs, which it adds to its response to {@link HealthReport#request}. */
public final class VersionTag {
    /** Tags must ascend, and this one follows those of {@link HealthTags}. */
    private static final int TAG = 20_099;

    private VersionTag() {}

    public static void addTo(ApiVersionsResponseData response, String version) {
        response.unknownTaggedFields().add(new RawTaggedField(TAG, version.getBytes(UTF_8)));
    }

    /** Returns the version. Kafka's brokers send none, and neither do those of Regent 1.1.0 and older. */
    public static Optional<String> in(ApiVersionsResponseData response) {
        return TaggedFields.find(response, TAG).map(bytes -> Printable.of(new String(bytes, UTF_8)));
    }
}
