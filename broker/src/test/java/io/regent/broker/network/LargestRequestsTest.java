package io.regent.broker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.regent.broker.network.decode.RequestSanityCheck;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No limit of the request checks meets an ordinary client of a cluster of 200,000 partitions. */
class LargestRequestsTest {
    /** What {@code -Xmx256m} leaves with the serial collector, which is the least. */
    private static final long SMALL_HEAP_BYTES = 247L << 20;

    private static final long DEFAULT_HEAP_BYTES = 1L << 30;

    /** The default of {@code socket.request.max.bytes}. */
    private static final int MAX_REQUEST_BYTES = 100 << 20;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void theLatestVersionOfEveryRequestPassesWithASmallHeap() {
        assertAllPass(200_000, 5, key -> List.of(key.latestVersion()));
    }

    @Tag("thorough")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    @ParameterizedTest(name = "{0} topics with names of {1} letters and a number")
    @CsvSource({"1, 243", "450, 243", "200000, 5"})
    void everyVersionOfEveryRequestPassesWithASmallHeap(int topics, int letters) {
        assertAllPass(topics, letters, ApiKeys::allVersions);
    }

    private static void assertAllPass(int topics, int letters, Function<ApiKeys, List<Short>> versions) {
        ByteBuffer buffer = ByteBuffer.allocate(MAX_REQUEST_BYTES);
        LargestRequests largest = new LargestRequests(topics, "t".repeat(letters));
        for (ApiKeys key : ApiKeys.zkBrokerApis()) {
            // Many versions share a schema.
            Set<Schema> seen = new HashSet<>();
            for (short version : versions.apply(key)) {
                if (!seen.add(key.messageType.requestSchemas()[version])) {
                    continue;
                }
                RequestHeader header = new RequestHeader(key, version, "app", 1);
                ByteBuffer body = largest.write(key, version, buffer);

                // Only brokers send the requests that are cluster actions, and only to the inter-broker listener.
                assertThatCode(() -> RequestSanityCheck.checkBody(header, key.clusterAction, body, SMALL_HEAP_BYTES))
                        .as("%s %d", key, version)
                        .doesNotThrowAnyException();
            }
        }
    }

    @Test
    void theDefaultHeapAllowsMoreThanASmallOne() {
        assertThat(RequestSanityCheck.maxEntries(DEFAULT_HEAP_BYTES))
                .isGreaterThan(RequestSanityCheck.maxEntries(SMALL_HEAP_BYTES));
    }
}
