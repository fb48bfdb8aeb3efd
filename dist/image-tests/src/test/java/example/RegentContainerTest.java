package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

class RegentContainerTest {
    /** Three of these load native code in the broker. */
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

    @Test
    void aGroupOnTheHostReadsTransactionsInEveryCodec() {
        try (var regent = new RegentContainer().withEnv("KAFKA_CREATE_TOPICS", "orders:1:1")) {
            regent.start();
            CODECS.forEach(codec -> produce(regent.bootstrapServers(), codec));

            assertEquals(CODECS, consume(regent.bootstrapServers()));
        }
    }

    private static void produce(String servers, String codec) {
        Map<String, Object> config =
                Map.of("bootstrap.servers", servers, "transactional.id", codec, "compression.type", codec);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            var unused = producer.send(new ProducerRecord<>("orders", codec));
            producer.commitTransaction();
        }
    }

    private static List<String> consume(String servers) {
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                servers,
                "group.id",
                "readers",
                "auto.offset.reset",
                "earliest",
                "isolation.level",
                "read_committed");
        List<String> values = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("orders"));
            for (int second = 0; second < 60 && values.size() < CODECS.size(); second++) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
            }
        }
        return values;
    }
}
