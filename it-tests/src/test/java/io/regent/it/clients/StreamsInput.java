package io.regent.it.clients;

import io.regent.it.fixtures.Settings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes the input of Kafka's StreamsEosTest at a steady rate. That program's own source sends a request for each
 * record, about 200 a second, which keeps the brokers busy. One thread.
 */
final class StreamsInput implements AutoCloseable {
    static final String TOPIC = "data";

    private static final int BURST = 50;
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** Each key occurs many times, so that a wrongly restored store shows in the results. */
    private static final int KEYS = 500;

    private static final int MAX_VALUE = 10_000;

    private final KafkaProducer<String, Integer> producer;
    private final FutureTask<Integer> writing = new FutureTask<>(this::write);
    private volatile boolean stopped;

    StreamsInput(String bootstrap) {
        Map<String, String> settings =
                Settings.merged(Settings.THROUGH_AN_OUTAGE, Map.of("bootstrap.servers", bootstrap, "linger.ms", "20"));
        producer = new KafkaProducer<>(
                Map.<String, Object>copyOf(settings), new StringSerializer(), new IntegerSerializer());
        Thread.ofPlatform().daemon().name("streams-input").start(writing);
    }

    private int write() throws InterruptedException, ExecutionException {
        Random random = new Random(1);
        List<Future<?>> sent = new ArrayList<>();
        while (!stopped) {
            for (int i = 0; i < BURST; i++) {
                String key = Integer.toString(random.nextInt(KEYS));
                sent.add(producer.send(new ProducerRecord<>(TOPIC, key, random.nextInt(MAX_VALUE))));
            }
            Thread.sleep(PAUSE);
        }
        for (Future<?> record : sent) {
            record.get();
        }
        return sent.size();
    }

    /** Returns the number of records once all are acknowledged, and throws if one has failed. */
    int stop() throws InterruptedException, ExecutionException {
        stopped = true;
        return writing.get();
    }

    @Override
    public void close() {
        stopped = true;
        producer.close(Duration.ZERO);
    }
}
