package io.regent.it.storage.mishap;

import static org.awaitility.Awaitility.await;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.Settings;
import io.regent.testing.Programs;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Reads a row's topic from its beginning, or from its group's offsets. After an error, each client continues behind its
 * latest record, as an application does that is started again. Any thread may call it.
 *
 * @param javaKeys what Java's consumer needs to connect
 * @param librdkafkaKeys what librdkafka needs to connect
 */
record Consumers(Map<String, String> javaKeys, Map<String, String> librdkafkaKeys) {
    static final String CLIENT_ID = "reader";

    /** The pause keeps a consumer that the broker refuses at once from taking a whole core. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private static final Duration RESTART_INTERVAL = Duration.ofSeconds(1);
    private static final Duration BOUND = Reception.TIMEOUT.plus(ItCluster.TIMEOUT);

    private static Map<String, String> keysFor(RowTopic topic) {
        Map<String, String> keys = new HashMap<>();
        keys.put("client.id", CLIENT_ID);
        keys.put("auto.offset.reset", "earliest");
        keys.put("enable.auto.commit", "false");
        keys.put("isolation.level", topic.content() == Content.TRANSACTIONAL ? "read_committed" : "read_uncommitted");
        if (topic.content() == Content.OFFSETS) {
            keys.put("group.id", topic.group());
        }
        return keys;
    }

    Outcome.Reading readWithJava(RowTopic topic) {
        Reception reception = new Reception(topic.content());
        var consumer = new KafkaConsumer<>(
                Map.<String, Object>copyOf(Settings.merged(javaKeys, keysFor(topic))),
                new StringDeserializer(),
                new StringDeserializer());
        try {
            consumer.assign(IntStream.range(0, topic.content().partitions())
                    .mapToObj(partition -> new TopicPartition(topic.name(), partition))
                    .toList());
            await().atMost(BOUND).pollInterval(POLL_INTERVAL).pollInSameThread().until(() -> {
                poll(consumer, topic, reception);
                return reception.isOver();
            });
        } finally {
            consumer.close(Duration.ZERO);
        }
        return reception.result();
    }

    private static void poll(KafkaConsumer<String, String> consumer, RowTopic topic, Reception reception) {
        try {
            consumer.poll(Duration.ofMillis(10))
                    .forEach(record -> reception.accept(record.partition(), record.offset(), record.value()));
        } catch (KafkaException e) {
            reception.noteError();
            if (topic.content() != Content.OFFSETS) {
                // The consumer keeps a corrupt response until its partition is assigned again.
                consumer.unsubscribe();
                consumer.assign(List.of(topic.edited()));
                consumer.seek(topic.edited(), reception.nextOffset());
            }
        }
    }

    Outcome.Reading readWithLibrdkafka(RowTopic topic) {
        Reception reception = new Reception(topic.content());
        await().atMost(BOUND)
                .pollDelay(Duration.ZERO)
                .pollInterval(RESTART_INTERVAL)
                .pollInSameThread()
                .until(() -> {
                    runKcat(topic, reception);
                    return reception.isOver();
                });
        return reception.result();
    }

    /** Runs kcat until it fails or the reception is over. */
    private void runKcat(RowTopic topic, Reception reception) throws IOException, InterruptedException {
        String start = reception.nextOffset() == 0 ? "beginning" : Long.toString(reception.nextOffset());
        List<String> command = new ArrayList<>(List.of(Programs.find("kcat").getPath(), "-C", "-E", "-q", "-u"));
        command.addAll(List.of("-t", topic.name(), "-o", topic.content() == Content.OFFSETS ? "stored" : start));
        command.addAll(List.of("-f", "%p %o %s\\n", "-X", "topic.auto.commit.enable=false"));
        Settings.merged(librdkafkaKeys, keysFor(topic))
                .forEach((key, value) -> command.addAll(List.of("-X", key + "=" + value)));
        Process kcat = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        Thread output = Thread.ofPlatform().start(() -> receive(kcat, reception));
        try {
            await().atMost(BOUND)
                    .pollInterval(POLL_INTERVAL)
                    .pollInSameThread()
                    .until(() -> reception.isOver() || !output.isAlive());
            if (!reception.isOver()) {
                reception.noteError();
            }
        } finally {
            kcat.destroyForcibly().waitFor();
            output.join();
        }
    }

    private static void receive(Process kcat, Reception reception) {
        try (BufferedReader lines = kcat.inputReader(StandardCharsets.ISO_8859_1)) {
            for (String line; (line = lines.readLine()) != null; ) {
                String[] fields = line.split(" ", 3);
                reception.accept(Integer.parseInt(fields[0]), Long.parseLong(fields[1]), fields[2]);
            }
        } catch (IOException closed) {
            // Ending the process closes its output.
        }
    }
}
