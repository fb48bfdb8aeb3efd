package io.regent.broker.api.report;

import static io.regent.metadata.RegentTag.TIME_OF_DAY;

import com.google.common.primitives.Longs;
import io.regent.controller.link.transport.TagLookup;
import java.util.Optional;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.ApiVersionsRequest;

/**
 * A broker's own time of day, which it adds to its ApiVersions response for the client software {@code regent-clock}.
 * Kafka's brokers respond without it.
 */
public final class TimeOfDayTag {
    private static final String SOFTWARE = "regent-clock";
    private static final short FIRST_WITH_TAGS = 3;

    private TimeOfDayTag() {}

    public static ApiVersionsRequest.Builder request() {
        return new ApiVersionsRequest.Builder(
                new ApiVersionsRequestData().setClientSoftwareName(SOFTWARE).setClientSoftwareVersion("1"),
                (short) 0,
                FIRST_WITH_TAGS);
    }

    public static boolean isWantedBy(ApiVersionsRequest request) {
        return SOFTWARE.equals(request.data().clientSoftwareName());
    }

    public static void addTo(ApiVersionsResponseData response, long timeMs) {
        response.unknownTaggedFields().add(new RawTaggedField(TIME_OF_DAY.number(), Longs.toByteArray(timeMs)));
    }

    public static Optional<Long> in(ApiVersionsResponseData response) {
        return TagLookup.find(response, TIME_OF_DAY)
                .filter(bytes -> bytes.length == Long.BYTES)
                .map(Longs::fromByteArray);
    }
}
