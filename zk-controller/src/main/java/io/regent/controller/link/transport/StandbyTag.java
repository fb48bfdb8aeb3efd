package io.regent.controller.link.transport;

import static io.regent.metadata.RegentTag.STANDBY_BEHIND;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.ApiVersionsResponse;

/**
 * How a broker tells the controller that it still reads the coordinators' logs: it adds an empty tagged field to its
 * ApiVersions response for the client software {@code regent-standby}. The request needs no right, and a broker that
 * does not know the tag counts as ready.
 */
public final class StandbyTag {
    private static final String SOFTWARE = "regent-standby";
    private static final short FIRST_WITH_TAGS = 3;

    private StandbyTag() {}

    /** Asks the broker. Called on the connection's event loop. */
    public static CompletableFuture<Boolean> isBehind(BrokerConnection connection) {
        if (connection.version(ApiKeys.API_VERSIONS, FIRST_WITH_TAGS).isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        ApiVersionsRequestData request =
                new ApiVersionsRequestData().setClientSoftwareName(SOFTWARE).setClientSoftwareVersion("1");
        return connection
                .send(Body.of(request, FIRST_WITH_TAGS))
                .thenApply(response -> TagLookup.find(
                                response.as(ApiVersionsResponse.class).data(), STANDBY_BEHIND)
                        .isPresent());
    }

    public static boolean isWantedBy(ApiVersionsRequestData request) {
        return SOFTWARE.equals(request.clientSoftwareName());
    }

    public static void addTo(ApiVersionsResponseData response) {
        response.unknownTaggedFields().add(new RawTaggedField(STANDBY_BEHIND.number(), new byte[0]));
    }
}
