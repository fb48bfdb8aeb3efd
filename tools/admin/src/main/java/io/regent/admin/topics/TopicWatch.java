package io.regent.admin.topics;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Sets;
import io.regent.admin.common.CommandFailure;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Follows a topic's metadata for a consumer, which by itself ignores both added partitions and the topic's deletion.
 * One thread.
 */
public final class TopicWatch {
    /** The time between two checks, and the age at which the consumer should refresh its metadata. */
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    /** A broker that has just started may not know the topic yet, so one response is not enough. */
    private static final int MISSES_FOR_DELETION = 3;

    private final Consumer<?, ?> consumer;
    private final String topic;
    private final boolean assignsAll;
    private final Stopwatch sinceCheck = Stopwatch.createStarted();
    private int misses;

    /** @param assignsAll false if a group or the user chooses the partitions */
    public TopicWatch(Consumer<?, ?> consumer, String topic, boolean assignsAll) {
        this.consumer = consumer;
        this.topic = topic;
        this.assignsAll = assignsAll;
    }

    /** Assigns added partitions from their beginning, if a check is due. */
    public void check() {
        if (sinceCheck.elapsed().compareTo(INTERVAL) < 0) {
            return;
        }
        try {
            Set<TopicPartition> all = consumer.partitionsFor(topic, INTERVAL).stream()
                    .map(partition -> new TopicPartition(topic, partition.partition()))
                    .collect(Collectors.toSet());
            misses = all.isEmpty() ? misses + 1 : 0;
            Set<TopicPartition> added = Set.copyOf(Sets.difference(all, consumer.assignment()));
            if (assignsAll && !added.isEmpty()) {
                consumer.assign(Sets.union(consumer.assignment(), added));
                consumer.seekToBeginning(added);
            }
        } catch (TimeoutException e) {
            // An outage says nothing about the topic.
        }
        sinceCheck.reset().start();
    }

    /** Present once the topic is known to be deleted. */
    public Optional<CommandFailure> deletion() {
        return misses < MISSES_FOR_DELETION
                ? Optional.empty()
                : Optional.of(new CommandFailure("topic " + topic + " has been deleted"));
    }
}
