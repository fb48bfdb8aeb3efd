package io.regent.broker.api.report;

import static io.regent.metadata.RegentTag.NODE_VERSION;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.regent.common.Printable;
import io.regent.controller.link.transport.TagLookup;
import java.util.Optional;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/** The version of Regent that a node runs, which it adds to its response to {@link HealthReport#request}. */
public final class VersionTag {
    private VersionTag() {}

    /** Adds the version. Call this after {@link HealthTags#write}, because tags must ascend. */
    public static void addTo(ApiVersionsResponseData response, String version) {
        response.unknownTaggedFields().add(new RawTaggedField(NODE_VERSION.number(), version.getBytes(UTF_8)));
    }

    /** Returns the version. Kafka's brokers send none. */
    public static Optional<String> in(ApiVersionsResponseData response) {
        return TagLookup.find(response, NODE_VERSION).map(bytes -> Printable.of(new String(bytes, UTF_8)));
    }
}
