package io.regent.lab.drill.application;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetResetStrategy;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class ReadingClientTest {
    private static final TopicPartition READ = new TopicPartition("read", 0);

    private final Map<TopicPartition, OffsetAndMetadata> stored = new HashMap<>();
    private final MockConsumer<byte[], byte[]> consumer = new MockConsumer<>(OffsetResetStrategy.EARLIEST) {
        @Override
        public synchronized void commitSync(Map<TopicPartition, OffsetAndMetadata> offsets) {
            stored.putAll(offsets);
        }

        @Override
        public synchronized Map<TopicPartition, OffsetAndMetadata> committed(Set<TopicPartition> partitions) {
            return Map.copyOf(stored);
        }
    };
    private final ReadingClient client = new ReadingClient(consumer, READ.topic(), 1, new TopicPartition("marker", 0));

    @Test
    void aLostCommitIsFoundThoughLaterCommitsSucceed() {
        consumer.rebalance(List.of(READ));
        read(0);
        var older = Map.copyOf(stored);
        client.requestMarkerCheck();
        read(1);
        assertThat(client.takeOffsetsBack()).isZero();

        stored.putAll(older);
        read(2);
        client.requestMarkerCheck();
        read(3);
        assertThat(client.takeOffsetsBack()).isOne();
    }

    @Test
    void aRecordThatIsReadAgainAfterARebalanceCountsAsBoth() {
        consumer.rebalance(List.of(READ));
        read(0);
        assertThat(client.takeRebalances()).isOne();

        consumer.rebalance(List.of(READ));
        read(0);
        assertThat(client.takeRebalances()).isOne();
        assertThat(client.takeOffsetsBack()).isOne();
    }

    private void read(long offset) {
        consumer.seek(READ, offset);
        consumer.addRecord(new ConsumerRecord<>(READ.topic(), 0, offset, null, new byte[0]));
        client.step();
    }
}
