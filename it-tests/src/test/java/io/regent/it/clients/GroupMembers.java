package io.regent.it.clients;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;

/**
 * Two members of a group, with whichever kafka-clients is on the class path: one stays, the other comes and goes. It
 * prints {@code read VALUE} for each record, {@code assigned:} for each rebalance, and {@code FATAL} for an error that
 * ends an application.
 *
 * <p>Arguments: brokers, topic, group, and the name of an assignor's class.
 */
public final class GroupMembers {
    private static final Duration VISIT = Duration.ofSeconds(1);

    private GroupMembers() {}

    public static void main(String[] arguments) throws InterruptedException {
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, error) -> System.out.println("FATAL " + Utils.stackTrace(error)));
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                arguments[0],
                "group.id",
                arguments[2],
                "partition.assignment.strategy",
                arguments[3],
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                "false",
                "session.timeout.ms",
                "10000",
                "heartbeat.interval.ms",
                "500");
        new Thread(() -> consume(config, arguments[1], () -> System.out.println("assigned: steady"), () -> false))
                .start();
        while (true) {
            CompletableFuture<Void> over = new CompletableFuture<>();
            consume(
                    config,
                    arguments[1],
                    () -> {
                        var _ = over.completeOnTimeout(null, VISIT.toMillis(), TimeUnit.MILLISECONDS);
                    },
                    over::isDone);
            Thread.sleep(VISIT);
        }
    }

    private static void consume(Map<String, Object> config, String topic, Runnable assigned, BooleanSupplier leaves) {
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic), new ConsumerRebalanceListener() {
                @Override
                public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

                @Override
                public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                    assigned.run();
                }
            });
            while (!leaves.getAsBoolean()) {
                consumer.poll(Duration.ofMillis(300)).forEach(record -> System.out.println("read " + record.value()));
                try {
                    consumer.commitSync();
                } catch (CommitFailedException | RebalanceInProgressException rebalanced) {
                    // The next owner of the partitions reads these records again.
                }
            }
        }
    }
}
