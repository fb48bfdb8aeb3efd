package io.regent.lab.node;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ClientSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;

/** Creates all clients of a cluster that drills and comparisons use. The caller closes them. Any thread. */
public record KafkaClients(String bootstrap, ClientSettings connection) {

    private static final long ADMIN_TIMEOUT_S = 60;

    public Admin admin(Map<String, ?> settings) {
        return Admin.create(withConnection(settings));
    }

    public <V> Producer<byte[], V> producer(Map<String, ?> settings, Serializer<V> values) {
        return new KafkaProducer<>(withConnection(settings), new ByteArraySerializer(), values);
    }

    public <V> Consumer<byte[], V> consumer(Map<String, ?> settings, Deserializer<V> values) {
        return new KafkaConsumer<>(withConnection(settings), new ByteArrayDeserializer(), values);
    }

    /** A connection to one particular broker. */
    public BrokerProbe probe(String host, int port, int timeoutMs) throws IOException {
        return BrokerProbe.connect(host, port, connection, timeoutMs);
    }

    /** Adds the settings that every client needs to reach the cluster. */
    private Map<String, Object> withConnection(Map<String, ?> settings) {
        Map<String, Object> all = new HashMap<>(connection.kafka());
        all.putAll(settings);
        all.put("bootstrap.servers", bootstrap);
        return all;
    }

    /**
     * Waits for the result of an admin request.
     *
     * @param action what is attempted, as a phrase that follows "cannot" in the error message, for example "move
     *     replicas"
     * @throws CommandFailure if the request fails or times out
     */
    public static <T> T await(KafkaFuture<T> future, String action) {
        return await(future, action, Duration.ofSeconds(ADMIN_TIMEOUT_S));
    }

    /** Waits for the result of an admin request, with the given timeout. */
    public static <T> T await(KafkaFuture<T> future, String action, Duration timeout) {
        try {
            return future.get(timeout.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new CommandFailure("cannot " + action + ": " + e.getCause().getMessage(), e);
        } catch (TimeoutException e) {
            throw new CommandFailure("cannot " + action + " within " + timeout.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted while trying to " + action, e);
        }
    }
}
