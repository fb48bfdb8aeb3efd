package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.ItCluster;
import io.regent.local.cluster.NodeName;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.storage.internals.log.LogFileUtils;

/** A partition with one record in each batch, whose files a test damages. Reading it takes several fetches. */
record DecayingTopic(ItCluster cluster, String name) {
    static final List<Long> OFFSETS = LongStream.range(0, 150).boxed().toList();

    private static final int VALUE_BYTES = 20_000;

    static DecayingTopic create(ItCluster cluster, String name, Integer... replicas) throws Exception {
        cluster.create(ItCluster.placed(name, List.of(List.of(replicas))));
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrap()),
                new StringSerializer(),
                new StringSerializer())) {
            for (long offset : OFFSETS) {
                producer.send(new ProducerRecord<>(name, valueAt(offset))).get();
            }
        }
        return new DecayingTopic(cluster, name);
    }

    private static String valueAt(long offset) {
        return "%04d".formatted(offset).repeat(VALUE_BYTES / 4);
    }

    Path dirOn(int broker) {
        return cluster.local().files().logDir(NodeName.broker(broker), 1).resolve(name + "-0");
    }

    Path segmentOn(int broker) {
        return LogFileUtils.logFile(dirOn(broker).toFile(), 0).toPath();
    }

    /** Changes a byte in the middle of a record's value. */
    void damage(int broker, long offset) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segmentOn(broker).toFile(), "rw")) {
            file.seek(file.length() / OFFSETS.size() * offset + VALUE_BYTES / 2);
            file.write('x');
        }
    }

    /** Reads to the end, as an application that starts again with a new consumer after each exception. */
    List<Long> consume() {
        return await().atMost(ItCluster.TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(KafkaException.class)
                .until(this::consumeOnce, read -> true);
    }

    private List<Long> consumeOnce() {
        List<Long> offsets = new ArrayList<>();
        TopicPartition partition = new TopicPartition(name, 0);
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrap()),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            await().atMost(ItCluster.TIMEOUT)
                    .pollInterval(Duration.ofMillis(1))
                    .pollInSameThread()
                    .until(() -> {
                        for (var record : consumer.poll(Duration.ofMillis(100))) {
                            assertThat(record.value()).isEqualTo(valueAt(record.offset()));
                            offsets.add(record.offset());
                        }
                        return consumer.position(partition) == OFFSETS.size();
                    });
        }
        return offsets;
    }

    /** Sets the ranges that all brokers give up. */
    void giveUp(String ranges) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry("regent.log.discard.ranges", ranges), AlterConfigOp.OpType.SET);
        try (Admin admin = cluster.admin()) {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(change)))
                    .all()
                    .get();
        }
    }
}
