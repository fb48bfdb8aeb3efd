package io.regent.broker.network.decode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.broker.protocol.Kafka4Api;
import io.regent.kafka4.common.message.ApiMessageType;
import io.regent.kafka4.common.message.ConsumerGroupDescribeRequestData;
import io.regent.kafka4.common.message.ConsumerGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.ListConfigResourcesRequestData;
import io.regent.kafka4.common.message.RequestHeaderData;
import io.regent.kafka4.common.message.ShareGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.StreamsGroupDescribeRequestData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData.Endpoint;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData.Topology;
import io.regent.kafka4.common.protocol.ApiMessage;
import io.regent.kafka4.common.requests.RequestUtils;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The requests that Kafka 4's classes parse have the same limits as all others. */
class Kafka4LimitsTest {
    private static final long HEAP_BYTES = 4_000_000;
    private static final int MAX_ENTRIES = (int) RequestSanityCheck.maxEntries(HEAP_BYTES);

    /** Each byte behind a body counts as an entry, so the count shows where the check took the body to end. */
    private static final int PADDING = 5_000;

    @ParameterizedTest
    @EnumSource
    void everyVersionOfKafka4IsListedAndReadToItsEnd(Kafka4Api api) {
        ApiMessageType type = ApiMessageType.fromApiKey(api.id());
        assertThat(api.requestName()).isEqualTo(type.name);
        for (short version = type.lowestSupportedVersion(); version <= type.highestSupportedVersion(false); version++) {
            assertThat(entries(type.newRequest(), version)).isZero();
        }
    }

    @Test
    void listsInAndBehindOptionalStructuresAreCounted() {
        assertThat(entries(
                        withSources(7)
                                .setUserEndpoint(new Endpoint().setHost("host"))
                                .setClientTags(List.of(new KeyValue())),
                        (short) 1))
                .isEqualTo(1 + 7 + 1);
    }

    @Test
    void tooManyEntriesAreRefusedBeforeParsing() {
        List<String> names = Collections.nCopies(MAX_ENTRIES, "");
        for (ApiMessage request : List.of(
                withSources(MAX_ENTRIES),
                new ListConfigResourcesRequestData().setResourceTypes(Collections.nCopies(MAX_ENTRIES, (byte) 2)),
                new StreamsGroupDescribeRequestData().setGroupIds(names),
                new ConsumerGroupDescribeRequestData().setGroupIds(names),
                new ConsumerGroupHeartbeatRequestData().setSubscribedTopicNames(names),
                new ShareGroupHeartbeatRequestData().setSubscribedTopicNames(names))) {
            assertThatThrownBy(() -> entries(request, (short) 1))
                    .hasMessageContaining("more than " + MAX_ENTRIES + " entries");
        }
    }

    private static StreamsGroupHeartbeatRequestData withSources(int topics) {
        return new StreamsGroupHeartbeatRequestData()
                .setTopology(new Topology()
                        .setSubtopologies(
                                List.of(new Subtopology().setSourceTopics(Collections.nCopies(topics, "t")))));
    }

    private static int entries(ApiMessage request, short version) {
        var header = new RequestHeaderData().setRequestApiKey(request.apiKey()).setRequestApiVersion(version);
        ByteBuffer exact = RequestUtils.serialize(header, (short) 2, request, version);
        ByteBuffer frame =
                ByteBuffer.allocate(exact.remaining() + PADDING).put(exact).rewind();
        RequestSanityCheck.checkHeader(frame);
        return RequestSanityCheck.checkBody(Kafka4Api.parseHeader(frame), false, frame, HEAP_BYTES) - PADDING;
    }
}
