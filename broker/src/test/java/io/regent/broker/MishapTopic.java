package io.regent.broker;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/**
 * A row of {@link FileMishapsTest}: a topic with one partition, what happens to its files, and what that may cost. Its
 * records are numbered by their keys, and each fills a segment.
 *
 * @param lost the records that no replica has afterwards
 */
record MishapTopic(String name, Kind kind, List<Integer> replicas, Mishap mishap, List<Integer> lost) {
    static final int RECORDS = 6;

    private static final int VALUE_BYTES = 6_000;

    enum Kind {
        PLAIN,
        COMPACTED,
        /** Each record has a transaction of its own, and an aborted record follows it. */
        TRANSACTIONAL
    }

    /** Changes the files of a partition. */
    interface Mishap {
        void apply(Directories on) throws IOException;
    }

    /** The partition's directories, by broker. Segments are counted from 0. */
    record Directories(TestCluster cluster, String topic) {
        Path of(int broker) {
            return cluster.logs(broker).resolve(topic + "-0");
        }

        List<Path> segments(int broker) throws IOException {
            try (Stream<Path> files = Files.list(of(broker))) {
                return files.filter(file -> file.toString().endsWith(".log"))
                        .sorted()
                        .toList();
            }
        }

        Directories remove(int broker, int... segments) throws IOException {
            List<Path> all = segments(broker);
            for (int segment : segments) {
                Files.delete(all.get(segment));
            }
            return this;
        }

        Directories removeWithIndexes(int broker, int segment) throws IOException {
            String file = segments(broker).get(segment).toString();
            for (String suffix : List.of(".log", ".index", ".timeindex", ".txnindex")) {
                Files.deleteIfExists(Path.of(file.replace(".log", suffix)));
            }
            return this;
        }

        Directories empty(int broker, int segment) throws IOException {
            Files.write(segments(broker).get(segment), new byte[0]);
            return this;
        }

        Directories flipBit(int broker, int segment) throws IOException {
            Path file = segments(broker).get(segment);
            byte[] bytes = Files.readAllBytes(file);
            bytes[VALUE_BYTES / 2] ^= 1;
            Files.write(file, bytes);
            return this;
        }

        Directories wipe(int broker) throws IOException {
            Utils.delete(of(broker).toFile());
            return this;
        }
    }

    TopicPartition partition() {
        return new TopicPartition(name, 0);
    }

    NewTopic toCreate() {
        Map<String, String> configs = new HashMap<>();
        configs.put("segment.bytes", String.valueOf(VALUE_BYTES * 3 / 2));
        configs.put("segment.index.bytes", "4096");
        configs.put("cleanup.policy", kind == Kind.COMPACTED ? "compact" : "delete");
        return new NewTopic(name, Map.of(0, replicas)).configs(configs);
    }

    void write(Producer<String, String> plain, Producer<String, String> transactional) throws Exception {
        for (int i = 0; i < RECORDS; i++) {
            var record = new ProducerRecord<>(name, String.valueOf(i), "v".repeat(VALUE_BYTES));
            if (kind != Kind.TRANSACTIONAL) {
                plain.send(record).get();
                continue;
            }
            transactional.beginTransaction();
            transactional.send(record).get();
            transactional.commitTransaction();
            transactional.beginTransaction();
            transactional.send(new ProducerRecord<>(name, "-1", "aborted")).get();
            transactional.abortTransaction();
        }
    }

    List<Integer> remaining() {
        return IntStream.range(0, RECORDS)
                .boxed()
                .filter(i -> !lost.contains(i))
                .toList();
    }

    /** Reads from the log start to the last record. */
    List<Integer> read(Consumer<String, String> consumer, Duration timeout) {
        List<Integer> keys = new ArrayList<>();
        consumer.assign(List.of(partition()));
        consumer.seekToBeginning(List.of(partition()));
        await(name)
                .atMost(timeout)
                .pollInterval(Duration.ofMillis(1))
                .pollInSameThread()
                .until(() -> {
                    consumer.poll(Duration.ofMillis(100)).forEach(record -> keys.add(Integer.parseInt(record.key())));
                    return keys.contains(RECORDS - 1);
                });
        return keys;
    }
}
