package io.regent.broker.api.routing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.ApiVersionsRequest;

/**
 * What keeps partitions from taking writes, as far as one broker knows. Immutable.
 *
 * <p>Kafka's protocol has no request for this. So a broker adds the report to its ApiVersions response as a tagged
 * field, but only for the client software {@code regent-health}. Kafka's brokers answer that request without a report.
 * The request needs no right, so a report names no topics and no paths.
 *
 * @param stalled whether a disk of the broker has stalled. That is the only obstacle then
 * @param obstacles clauses that name the broker; empty if it knows none
 */
public record HealthReport(boolean stalled, List<String> obstacles) {
    public static final HealthReport NONE = new HealthReport(false, List.of());

    private static final String SOFTWARE = "regent-health";
    private static final short FIRST_WITH_TAGS = 3;

    // Kafka numbers its own tags from 0.
    private static final int TAG_OF_STALL = 20_000;
    private static final int TAG_OF_PARTITIONS = 20_001;

    public HealthReport {
        obstacles = List.copyOf(obstacles);
    }

    public static HealthReport ofStall(int brokerId) {
        return new HealthReport(
                true, List.of("the disk of broker " + brokerId + " has stalled, and has not recovered yet"));
    }

    public static ApiVersionsRequest request() {
        return new ApiVersionsRequest(
                new ApiVersionsRequestData().setClientSoftwareName(SOFTWARE).setClientSoftwareVersion("1"),
                FIRST_WITH_TAGS);
    }

    static boolean isWantedBy(ApiVersionsRequest request) {
        return SOFTWARE.equals(request.data().clientSoftwareName());
    }

    void addTo(ApiVersionsResponseData response) {
        byte[] lines = String.join("\n", obstacles).getBytes(UTF_8);
        response.unknownTaggedFields().add(new RawTaggedField(stalled ? TAG_OF_STALL : TAG_OF_PARTITIONS, lines));
    }

    public static HealthReport in(ApiVersionsResponseData response) {
        return response.unknownTaggedFields().stream()
                .filter(field -> field.tag() == TAG_OF_STALL || field.tag() == TAG_OF_PARTITIONS)
                .map(field -> new HealthReport(
                        field.tag() == TAG_OF_STALL,
                        new String(field.data(), UTF_8).lines().toList()))
                .findFirst()
                .orElse(NONE);
    }
}
