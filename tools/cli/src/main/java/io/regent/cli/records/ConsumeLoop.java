package io.regent.cli.records;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import com.google.common.collect.Sets;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.connect.Background;
import io.regent.admin.topics.LogRanges;
import io.regent.admin.topics.TimeBoundary;
import io.regent.admin.topics.TimeSearch;
import io.regent.admin.topics.TopicWatch;
import io.regent.cli.client.Position;
import io.regent.cli.client.RequestTimeout;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Timer;

/**
 * Prints what a consumer reads, and commits for its group exactly what it has printed. One thread.
 *
 * <p>Partitions that are added to the topic are read too, unless {@code --partition} is given. With
 * {@code --exit-at-end}, the idle timeout is 30 s by default. The cluster always has at least 15 s to respond.
 */
final class ConsumeLoop implements ConsumerRebalanceListener {
    /** The longest time until a signal or a closed pipe is noticed. */
    private static final Duration POLL = Duration.ofMillis(100);

    /** A partition without a leader must not delay the end of a command that has printed all it should. */
    private static final Duration POSITIONS_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The timeout for the last commit and for looking up start and end offsets. It outlasts a coordinator failover, but
     * keeps Ctrl-C usable.
     */
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

    /**
     * The conditions for stopping.
     *
     * @param end stop before this position, which is resolved when a partition is assigned or, for a future time, when
     *     that time comes
     * @param idle stop after this time without a record
     */
    record Limits(long records, Optional<Position> end, Optional<Duration> idle) {}

    private final Consumer<byte[], byte[]> consumer;
    private final boolean inGroup;
    private final Limits limits;
    private final Function<ConsumerRecord<byte[], byte[]>, byte[]> format;
    private final RecordOutput out;
    private final TimeSearch search;
    private final java.util.function.Consumer<String> warn;

    /** The first offset that is not printed, of each assigned partition whose position is known. */
    private final Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>();

    private final Map<TopicPartition, Long> ends = new HashMap<>();
    private final Stopwatch idle = Stopwatch.createStarted();
    private Map<TopicPartition, OffsetAndMetadata> committed = Map.of();
    private boolean isCommitting;
    private boolean isAssigned;

    /** Whether an end position is set and is not in the future. */
    private boolean isEnding;

    private long printed;

    ConsumeLoop(
            Consumer<byte[], byte[]> consumer,
            boolean inGroup,
            Limits limits,
            TimeSearch search,
            Function<ConsumerRecord<byte[], byte[]>, byte[]> format,
            RecordOutput out,
            java.util.function.Consumer<String> warn) {
        this.consumer = consumer;
        this.inGroup = inGroup;
        this.limits = limits;
        this.format = format;
        this.out = out;
        this.search = search;
        this.warn = warn;
        this.isAssigned = !inGroup;
    }

    /**
     * Returns when a limit is reached or the output is closed.
     *
     * @param waitingForGroup is run once, if the group assigns nothing for a long time
     * @throws TimeoutException if the idle time has passed because the cluster does not respond
     * @throws CommandFailure if the last commit fails, or the topic is deleted
     */
    void run(TopicWatch topic, Runnable waitingForGroup) {
        // The search for the start may have taken long.
        idle.reset().start();
        boolean hasWarned = false;
        try {
            while (out.isOpen() && printed < limits.records() && !isAtEnd() && !hasIdled()) {
                poll();
                topic.check();
                topic.deletion().ifPresent(failure -> {
                    // The offsets of a deleted topic cannot be committed.
                    next.clear();
                    throw failure;
                });
                if (!isAssigned && !hasWarned && idle.elapsed().compareTo(REQUEST_TIMEOUT) > 0) {
                    waitingForGroup.run();
                    hasWarned = true;
                }
            }
            if (inGroup && printed == limits.records()) {
                addUnreadPartitions();
            }
        } finally {
            commit();
        }
    }

    /**
     * The limit may be reached before every partition has a position. Without a commit, such a partition's records
     * would not count as lag.
     */
    private void addUnreadPartitions() {
        Timer timer = Time.SYSTEM.timer(POSITIONS_TIMEOUT);
        for (TopicPartition partition : List.copyOf(Sets.difference(consumer.assignment(), next.keySet()))) {
            timer.update();
            advance(partition, Duration.ofMillis(timer.remainingMs()));
        }
    }

    private void poll() {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
        // The poll may have assigned partitions.
        findEnds();
        for (TopicPartition partition : consumer.assignment()) {
            print(partition, records.records(partition));
        }
        if (records.isEmpty()) {
            out.closeIfUnread();
        } else {
            // Restart the idle timer after printing, because time spent blocked by a slow reader is not idle time.
            idle.reset().start();
        }
        if (inGroup && !isCommitting && !next.equals(committed)) {
            isCommitting = true;
            consumer.commitAsync(Map.copyOf(next), (offsets, error) -> {
                isCommitting = false;
                // After an error, the next poll commits again.
                committed = error == null ? offsets : Map.of();
            });
        }
    }

    private void print(TopicPartition partition, List<ConsumerRecord<byte[], byte[]>> records) {
        for (ConsumerRecord<byte[], byte[]> record : records) {
            if (isPastEnd(partition, record)) {
                if (!ends.containsKey(partition)) {
                    warn.accept(TimeBoundary.outOfOrder(partition, record.offset(), record.timestamp()));
                }
                ends.put(partition, record.offset());
                consumer.pause(List.of(partition));
                // The position is what a group commits, so it must not stay after records that were fetched but not
                // printed.
                consumer.seek(partition, record.offset());
                next.put(partition, new OffsetAndMetadata(record.offset()));
                return;
            }
            if (printed == limits.records() || !out.print(format.apply(record))) {
                next.put(partition, new OffsetAndMetadata(record.offset()));
                return;
            }
            printed++;
        }
        if (!records.isEmpty()) {
            next.put(partition, new OffsetAndMetadata(records.getLast().offset() + 1));
        }
        // The position is also past the markers of transactions, which would otherwise remain as lag.
        advance(partition, Duration.ZERO);
    }

    /**
     * Takes the consumer's position as the next offset. All fetched records of the partition must have been printed.
     */
    private void advance(TopicPartition partition, Duration timeout) {
        try {
            next.put(partition, new OffsetAndMetadata(consumer.position(partition, timeout)));
        } catch (TimeoutException e) {
            // The position is not known until the partition's leader responds.
        }
    }

    private void findEnds() {
        if (!isEnding && limits.end().filter(end -> !end.isAfter(Instant.now())).isPresent()) {
            isEnding = true;
            idle.reset().start();
        }
        if (isEnding && !ends.keySet().containsAll(consumer.assignment())) {
            Set<TopicPartition> unknown = Set.copyOf(Sets.difference(consumer.assignment(), ends.keySet()));
            ends.putAll(limits.end().orElseThrow().endIn(LogRanges.read(consumer, unknown, REQUEST_TIMEOUT), search));
            idle.reset().start();
        }
    }

    private boolean isPastEnd(TopicPartition partition, ConsumerRecord<?, ?> record) {
        return ends.containsKey(partition)
                ? record.offset() >= ends.get(partition)
                : limits.end()
                        .filter(end -> !end.isAfter(Instant.ofEpochMilli(record.timestamp())))
                        .isPresent();
    }

    private boolean isAtEnd() {
        findEnds();
        return isEnding
                && isAssigned
                && consumer.assignment().stream()
                        .allMatch(partition -> next.containsKey(partition)
                                && next.get(partition).offset() >= ends.get(partition));
    }

    /**
     * Whether the idle limit is reached. A lack of records counts only if the leaders respond, and the time for joining
     * a group does not count.
     */
    private boolean hasIdled() {
        // Records that exist come at once, so a command that is meant to end must not wait for them forever.
        if (limits.idle().isEmpty() && !isEnding) {
            return false;
        }
        Duration limit = limits.idle().orElse(RequestTimeout.DEFAULT);
        boolean isReady = isAssigned && next.keySet().containsAll(consumer.assignment());
        if (idle.elapsed().compareTo(isReady ? limit : Comparators.max(limit, REQUEST_TIMEOUT)) < 0) {
            return false;
        }
        if (!isReady || isEnding) {
            throw new TimeoutException();
        }
        var _ = consumer.endOffsets(consumer.assignment(), REQUEST_TIMEOUT);
        return true;
    }

    private void commit() {
        if (inGroup && !next.isEmpty() && !next.equals(committed)) {
            Map<TopicPartition, OffsetAndMetadata> offsets = Map.copyOf(next);
            // Try only once: closing the consumer revokes the partitions, and must not wait again.
            next.clear();
            try {
                consumer.commitSync(offsets, REQUEST_TIMEOUT);
            } catch (KafkaException e) {
                throw new CommandFailure(
                        "cannot commit, so the group will read some of the printed records again: "
                                + (e instanceof TimeoutException
                                        ? "no response within " + Units.duration(REQUEST_TIMEOUT)
                                        : Background.reason(e)),
                        e);
            }
        }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        isAssigned = true;
        idle.reset().start();
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        commit();
        onPartitionsLost(partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        isAssigned = false;
        idle.reset().start();
        partitions.forEach(next::remove);
    }
}
