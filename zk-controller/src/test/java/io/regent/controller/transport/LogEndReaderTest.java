package io.regent.controller.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.metadata.LogEnd;
import io.regent.metadata.LogQuestion;
import io.regent.metadata.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.Test;

class LogEndReaderTest {

    private static final PartitionId ORDERS_0 = new PartitionId("orders", 0);
    private static final long END_OFFSET = 150;

    @Test
    void aBrokerBeforeKafka27ReportsAnOffsetWithoutAnEpoch() {
        try (BrokerConnection broker = new Kafka24()) {
            assertThat(broker.logEnds(new TreeMap<>(Map.of(ORDERS_0, new LogQuestion(3, LogQuestion.NO_LIMIT)))))
                    .isCompletedWithValue(
                            new TreeMap<>(Map.of(ORDERS_0, new LogEnd(LogEnd.EPOCH_NOT_REPORTED, END_OFFSET))));
        }
    }

    private static final class Kafka24 implements BrokerConnection {
        private static final Map<ApiKeys, Short> HIGHEST =
                Map.of(ApiKeys.LIST_OFFSETS, (short) 5, ApiKeys.FETCH, (short) 11);

        @Override
        public Optional<Short> version(ApiKeys key, short lowest) {
            return Optional.ofNullable(HIGHEST.get(key)).filter(highest -> highest >= lowest);
        }

        @Override
        public CompletableFuture<BrokerResponse> send(Body body) {
            assertThat(body.parse()).isInstanceOf(ListOffsetsRequest.class);
            assertThat(body.version()).isEqualTo(HIGHEST.get(body.key()));
            ListOffsetsResponseData response = new ListOffsetsResponseData()
                    .setTopics(List.of(new ListOffsetsTopicResponse()
                            .setName(ORDERS_0.topic())
                            .setPartitions(List.of(new ListOffsetsPartitionResponse().setOffset(END_OFFSET)))));
            return CompletableFuture.completedFuture(
                    BrokerResponse.of(body.key(), body.version(), MessageUtil.toByteBuffer(response, body.version())));
        }

        @Override
        public void close() {}
    }
}
