package io.regent.it.security;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;

/**
 * Writes a record and reads it in a group, with the Java clients on its class path, for several client files at once.
 * With SASL it keeps writing until it has re-authenticated.
 *
 * <p>A program of its own: {@code LoginProbe TOPIC FILE...}. Prints a line for each file, with its name and the
 * outcome.
 */
public final class LoginProbe {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private LoginProbe() {}

    public static void main(String[] args) throws InterruptedException {
        List<Thread> clients = new ArrayList<>();
        for (String file : List.of(args).subList(1, args.length)) {
            clients.add(Thread.ofPlatform()
                    .start(() -> System.out.println(Path.of(file).getFileName() + ": " + outcome(args[0], file))));
        }
        for (Thread client : clients) {
            client.join();
        }
        System.exit(0);
    }

    private static String outcome(String topic, String file) {
        try {
            Properties settings = Utils.loadProps(file);
            boolean sasl = settings.containsKey("sasl.mechanism");
            String value = topic + "-" + ProcessHandle.current().pid() + "-"
                    + Path.of(file).getFileName();
            write(settings, topic, value, sasl);
            read(settings, topic, value);
            return sasl ? "wrote, re-authenticated and read" : "wrote and read";
        } catch (Exception e) {
            Throwable error = e;
            while (error.getCause() != null) {
                error = error.getCause();
            }
            return error.getClass().getSimpleName() + ": " + error.getMessage();
        }
    }

    private static void write(Properties settings, String topic, String value, boolean untilReauthenticated)
            throws InterruptedException, ExecutionException {
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            producer.send(new ProducerRecord<>(topic, value)).get();
            while (untilReauthenticated && total(producer, "successful-reauthentication-total") == 0) {
                requireBefore(deadline, "no re-authentication");
                LockSupport.parkNanos(PAUSE.toNanos());
                producer.send(new ProducerRecord<>(topic, "more")).get();
            }
            if (total(producer, "failed-reauthentication-total") > 0) {
                throw new IllegalStateException("a re-authentication failed");
            }
        }
    }

    private static double total(KafkaProducer<String, String> producer, String metric) {
        return producer.metrics().values().stream()
                .filter(each -> each.metricName().name().equals(metric))
                .mapToDouble(each -> (Double) each.metricValue())
                .sum();
    }

    private static void read(Properties settings, String topic, String value) {
        settings.put("group.id", value);
        settings.put("auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            List<String> values = new ArrayList<>();
            while (!values.contains(value)) {
                requireBefore(deadline, "the record was not read");
                consumer.poll(PAUSE).forEach(record -> values.add(record.value()));
            }
        }
    }

    private static void requireBefore(long deadline, String problem) {
        if (System.nanoTime() - deadline > 0) {
            throw new IllegalStateException(problem + " within " + TIMEOUT.toSeconds() + " s");
        }
    }
}
