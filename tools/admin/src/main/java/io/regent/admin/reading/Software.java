package io.regent.admin.reading;

import io.regent.admin.output.Document;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.api.report.VersionTag;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The program that a node runs. Kafka's brokers do not name their version, so it is narrowed down by what they support.
 * Immutable.
 *
 * @param name {@link #REGENT} or {@link #KAFKA}
 * @param version a release such as "1.3.0", or a range such as "3.9.x" or "3.5 to 3.6"; empty if it is not known
 * @param isExact whether the version is a single release
 */
public record Software(String name, Optional<String> version, boolean isExact) {
    public static final String REGENT = "Regent";
    public static final String KAFKA = "Kafka";

    /** A version of a request, and the releases of Kafka that have it but none of the newer markers. */
    private record Marker(ApiKeys request, int version, String releases) {
        boolean isIn(ApiVersionsResponseData response) {
            ApiVersion served = response.apiKeys().find(request.id);
            return served != null && served.maxVersion() >= version;
        }
    }

    /** The newest comes first. None of them depends on {@code inter.broker.protocol.version}. */
    private static final List<Marker> MARKERS = List.of(
            new Marker(ApiKeys.PRODUCE, 12, "4.0 or newer"),
            new Marker(ApiKeys.FETCH, 17, "3.9.x"),
            new Marker(ApiKeys.PRODUCE, 11, "3.8.x"),
            new Marker(ApiKeys.PRODUCE, 10, "3.7.x"),
            new Marker(ApiKeys.FETCH, 15, "3.5 to 3.6"),
            new Marker(ApiKeys.FETCH, 13, "3.1 to 3.4"),
            new Marker(ApiKeys.LIST_OFFSETS, 7, "3.0.x"),
            new Marker(ApiKeys.PRODUCE, 9, "2.8.x"),
            new Marker(ApiKeys.FETCH, 12, "2.7.x"),
            new Marker(ApiKeys.DESCRIBE_CLIENT_QUOTAS, 0, "2.6.x"),
            new Marker(ApiKeys.JOIN_GROUP, 7, "2.5.x"),
            new Marker(ApiKeys.PRODUCE, 8, "2.4.x"));

    /** Returns Regent in the version that a node names, which is "unknown" unless Maven has built it. */
    public static Software regent(String version) {
        Optional<String> known = Optional.of(version).filter(named -> !named.equals("unknown"));
        return new Software(REGENT, known, known.isPresent());
    }

    /** Reads the response to {@link HealthReport#request}. */
    public static Software in(ApiVersionsResponseData response) {
        if (HealthReport.isIn(response)) {
            return VersionTag.in(response)
                    .map(Software::regent)
                    .orElseGet(() -> new Software(REGENT, Optional.empty(), false));
        }
        return new Software(
                KAFKA,
                MARKERS.stream()
                        .filter(marker -> marker.isIn(response))
                        .findFirst()
                        .map(Marker::releases),
                false);
    }

    /** Returns the JSON fields of a node's software. They are null as far as it is not known. */
    public static Document fields(Optional<Software> software) {
        return Document.of("software", software.map(Software::name))
                .with("version", software.flatMap(Software::version));
    }

    public boolean isKafka() {
        return name.equals(KAFKA);
    }

    /** Whether it may be a Kafka before this release, such as "3.8". */
    public boolean mayBeKafkaBefore(String release) {
        return isKafka() && version.orElse("").compareTo(release) < 0;
    }

    /** Returns a text such as "Kafka 3.9.x". */
    public String text() {
        return name + version.map(known -> " " + known).orElse("");
    }
}
