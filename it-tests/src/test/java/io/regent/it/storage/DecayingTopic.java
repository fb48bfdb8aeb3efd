package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.log.tail.RecentAppends;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.Settings;
import io.regent.local.cluster.NodeName;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.awaitility.core.ConditionFactory;

/** A partition with one record in each batch, whose files a test damages. Reading it takes several fetches. */
record DecayingTopic(ItCluster cluster, String name) {
    static final List<Long> OFFSETS = LongStream.range(0, 150).boxed().toList();

    /** The first offset of the third of a segmented topic's five segments. */
    static final int MIDDLE_SEGMENT = 60;

    static final int SEGMENT_RECORDS = 30;

    private static final int VALUE_BYTES = 20_000;

    static DecayingTopic create(ItCluster cluster, String name, Integer... replicas) throws Exception {
        return create(cluster, ItCluster.placed(name, List.of(List.of(replicas))));
    }

    /** Creates a topic with five segments, which broker 1 leads and broker 2 follows. */
    static DecayingTopic createSegmented(ItCluster cluster, String name, String cleanupPolicy) throws Exception {
        String segmentBytes = Integer.toString(SEGMENT_RECORDS * VALUE_BYTES + VALUE_BYTES / 2);
        return create(
                cluster,
                ItCluster.placed(name, List.of(List.of(1, 2)))
                        .configs(Map.of(
                                "segment.bytes",
                                segmentBytes,
                                "cleanup.policy",
                                cleanupPolicy,
                                "delete.retention.ms",
                                "0",
                                "min.cleanable.dirty.ratio",
                                "0")));
    }

    private static DecayingTopic create(ItCluster cluster, NewTopic topic) throws Exception {
        cluster.create(topic);
        try (var producer = producer(cluster)) {
            for (long offset : OFFSETS) {
                producer.send(new ProducerRecord<>(topic.name(), "%04d".formatted(offset), valueAt(offset)))
                        .get();
            }
        }
        return new DecayingTopic(cluster, topic.name());
    }

    private static KafkaProducer<String, String> producer(ItCluster cluster) {
        return new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrap()),
                new StringSerializer(),
                new StringSerializer());
    }

    /** Appends tombstones of further keys to a segmented topic, until a broker's cleaner has removed one. */
    void awaitRemovedTombstone(int broker) {
        Path checkpoint = dirOn(broker).resolve("tombstone-checkpoint");
        try (var producer = producer(cluster)) {
            await().atMost(ItCluster.TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> {
                        // A key of this size rolls a segment.
                        String key = UUID.randomUUID() + "x".repeat(SEGMENT_RECORDS * VALUE_BYTES * 2 / 3);
                        producer.send(new ProducerRecord<>(name, key, null)).get();
                        return Files.exists(checkpoint)
                                && Long.parseLong(Files.readAllLines(checkpoint).get(1)) > 0;
                    });
        }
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

    /** Returns the file of the {@link #MIDDLE_SEGMENT} that has this suffix. */
    Path middleFileOn(int broker, String suffix) {
        return dirOn(broker).resolve(LogFileUtils.filenamePrefixFromOffset(MIDDLE_SEGMENT) + suffix);
    }

    /** Changes a byte in the middle of a record's value, once a fetch no longer takes the record from memory. */
    void damage(int broker, long offset) throws IOException {
        long writtenMs = Files.getLastModifiedTime(segmentOn(broker)).toMillis();
        await().atMost(ItCluster.TIMEOUT)
                .until(() -> System.currentTimeMillis() > writtenMs + 2 * RecentAppends.RECENT_MS);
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
                .until(() -> consumeOnce(Map.of()), read -> true);
    }

    /** Reads to the end with one consumer that has these settings. */
    List<Long> consumeOnce(Map<String, String> settings) {
        try (Reader reader = new Reader(settings)) {
            return reader.readToEnd();
        }
    }

    /** A consumer that starts at offset 0, and checks the values of the {@link #OFFSETS}. One thread. */
    final class Reader implements AutoCloseable {
        private final TopicPartition partition = new TopicPartition(name, 0);
        private final List<Long> offsets = new ArrayList<>();
        private final KafkaConsumer<String, String> consumer;

        Reader(Map<String, String> settings) {
            consumer = new KafkaConsumer<>(
                    Map.<String, Object>copyOf(Settings.merged(cluster.clientSettings(), settings)),
                    new StringDeserializer(),
                    new StringDeserializer());
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
        }

        /** Returns all offsets that it has received. */
        List<Long> readToEnd() {
            polling().until(this::poll, position -> position >= OFFSETS.size());
            return offsets;
        }

        /** Checks that it receives all records before this offset, and then stays there for some time. */
        void assertWaitsAt(int offset, Duration time) {
            polling().during(time).until(this::poll, position -> position == offset);
            assertThat(offsets).isEqualTo(OFFSETS.subList(0, offset));
        }

        private static ConditionFactory polling() {
            return await().atMost(ItCluster.TIMEOUT)
                    .pollInterval(Duration.ofMillis(1))
                    .pollInSameThread();
        }

        private long poll() {
            for (var record : consumer.poll(Duration.ofMillis(100))) {
                if (record.offset() < OFFSETS.size()) {
                    assertThat(record.value()).isEqualTo(valueAt(record.offset()));
                    offsets.add(record.offset());
                }
            }
            return consumer.position(partition);
        }

        @Override
        public void close() {
            consumer.close();
        }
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
