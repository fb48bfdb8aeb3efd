package example;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.regent.testkit.RegentCluster;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class FailoverTest {
    private static final int PARTITIONS = 6;

    @Test
    @Timeout(60)
    void writesGoOnWhenTheControllerIsKilled() throws Exception {
        try (RegentCluster cluster = RegentCluster.builder()
                        .brokers(3)
                        .property("num.partitions", Integer.toString(PARTITIONS))
                        .start();
                Producer<String, String> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrapServers(), "acks", "all"),
                        new StringSerializer(),
                        new StringSerializer())) {
            writeToEachPartition(producer);

            int killed = cluster.killController();

            writeToEachPartition(producer);
            assertNotEquals(killed, cluster.controllerId());
        }
    }

    private static void writeToEachPartition(Producer<String, String> producer) throws Exception {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(new ProducerRecord<>("orders", partition, "key", "value"))
                    .get();
        }
    }
}
