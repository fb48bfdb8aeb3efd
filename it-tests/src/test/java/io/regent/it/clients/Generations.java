package io.regent.it.clients;

import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.ItCluster;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/**
 * Reads the generations of classic groups, which no description has, from a topic of offsets with one partition. Any
 * thread.
 */
final class Generations implements AutoCloseable {
    private static final TopicPartition OFFSETS = new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, 0);
    private static final short GROUP_KEY_VERSION = 2;

    private final KafkaConsumer<ByteBuffer, ByteBuffer> consumer;
    private final Map<String, Integer> latest = new HashMap<>();

    Generations(String bootstrap) {
        consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "auto.offset.reset", "earliest", "fetch.max.wait.ms", "0"),
                new ByteBufferDeserializer(),
                new ByteBufferDeserializer());
        consumer.assign(List.of(OFFSETS));
    }

    synchronized int of(String group) {
        long end = consumer.endOffsets(List.of(OFFSETS)).get(OFFSETS);
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(ItCluster.TIMEOUT)
                .until(() -> {
                    consumer.poll(Duration.ofMillis(1)).forEach(record -> replay(record.key(), record.value()));
                    return consumer.position(OFFSETS) >= end;
                });
        return latest.get(group);
    }

    private void replay(ByteBuffer key, ByteBuffer value) {
        if (key.getShort() == GROUP_KEY_VERSION && value != null) {
            // The generation follows the version and the protocol type.
            Type.STRING.read(value.position(value.position() + Short.BYTES));
            latest.put((String) Type.STRING.read(key), value.getInt());
        }
    }

    @Override
    public synchronized void close() {
        consumer.close();
    }
}
