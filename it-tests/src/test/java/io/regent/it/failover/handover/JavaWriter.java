package io.regent.it.failover.handover;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes records with the Java producer on its class path and default settings: {@code JavaWriter BOOTSTRAP TOPIC}.
 *
 * <p>Each line of its input has a partition and a value. For each, it prints {@code acknowledged VALUE} or
 * {@code failed VALUE}.
 */
public final class JavaWriter {
    private JavaWriter() {}

    @SuppressWarnings("FutureReturnValueIgnored") // The callback handles every outcome.
    public static void main(String[] args) {
        Properties settings = new Properties();
        settings.put("bootstrap.servers", args[0]);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(line -> {
                String[] words = line.split(" ", -1);
                producer.send(
                        new ProducerRecord<>(args[1], Integer.valueOf(words[0]), null, words[1]),
                        (metadata, error) ->
                                System.out.println((error == null ? "acknowledged " : "failed ") + words[1]));
            });
        }
    }
}
