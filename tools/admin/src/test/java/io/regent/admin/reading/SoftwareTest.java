package io.regent.admin.reading;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.api.report.VersionTag;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SoftwareTest {
    /** The numbers are those in the message definitions of each release's jar. */
    @ParameterizedTest
    @CsvSource({
        "8, 11, 6, 5, 2.4.x",
        "8, 11, 7, 5, 2.5.x",
        "9, 12, 7, 6, 2.8.x",
        "9, 12, 7, 7, 3.0.x",
        "11, 16, 9, 8, 3.8.x",
        "11, 17, 9, 9, 3.9.x",
        "13, 18, 9, 11, 4.0 or newer"
    })
    void kafkasReleaseFollowsFromItsRequests(short produce, short fetch, short join, short offsets, String range) {
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        Map.of(ApiKeys.PRODUCE, produce, ApiKeys.FETCH, fetch, ApiKeys.JOIN_GROUP, join, ApiKeys.LIST_OFFSETS, offsets)
                .forEach((key, max) -> response.apiKeys()
                        .add(new ApiVersion().setApiKey(key.id).setMaxVersion(max)));

        assertThat(Software.in(response)).isEqualTo(new Software("Kafka", Optional.of(range), false));
    }

    @Test
    void regentsReleaseFollowsFromWhatItAddsToTheResponse() {
        ApiVersionsResponseData response = new ApiVersionsResponseData()
                .setApiKeys(ApiVersionsResponse.collectApis(ApiKeys.apisForListener(ListenerType.ZK_BROKER), false));
        assertThat(Software.in(response).text()).isEqualTo("Kafka 3.9.x");

        // A report without findings is four empty arrays and a flag.
        response.unknownTaggedFields().add(new RawTaggedField(20_004, new byte[17]));
        assertThat(Software.in(response).text()).isEqualTo("Regent");

        VersionTag.addTo(response, "7.0.1");
        assertThat(Software.in(response).text()).isEqualTo("Regent 7.0.1");
    }
}
