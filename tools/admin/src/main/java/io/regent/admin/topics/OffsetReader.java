package io.regent.admin.topics;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.Background;
import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.reading.LeaderOffsets;
import io.regent.admin.reading.Logs;
import io.regent.broker.metadata.TopicMetadata;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Asks the leaders for offsets on behalf of a command, and follows a leader that changes meanwhile. One thread. */
public final class OffsetReader {
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private final ClusterClient cluster;
    private final List<ToLongFunction<TopicPartition>> timestamps;
    /** For each partition, an offset for each timestamp. */
    private final Map<TopicPartition, List<OptionalLong>> found = new HashMap<>();
    /** The failures of the last attempt to read the offsets. */
    private final List<Throwable> failures = new ArrayList<>();

    private OffsetReader(ClusterClient cluster, List<ToLongFunction<TopicPartition>> timestamps) {
        this.cluster = cluster;
        this.timestamps = timestamps;
    }

    /** The start and end of each log. They are unknown without a leader, or if the leader does not respond soon. */
    public static Function<TopicPartition, Logs.OfPartition> logs(ClusterClient cluster, List<TopicMetadata> topics) {
        var reader = new OffsetReader(
                cluster,
                List.of(any -> ListOffsetsRequest.EARLIEST_TIMESTAMP, any -> ListOffsetsRequest.LATEST_TIMESTAMP));
        reader.read(topics.stream().flatMap(TopicMetadata::partitionIds).toList(), cluster.optionalWait());
        return partition -> Optional.ofNullable(reader.found.get(partition))
                .map(both -> new Logs.OfPartition(OptionalLong.empty(), both.getFirst(), both.getLast()))
                .orElse(Logs.OfPartition.NOT_KNOWN);
    }

    /**
     * The first offset at or after a timestamp, for the partitions that have one.
     *
     * @throws CommandFailure unless the leaders of all these partitions respond
     */
    static Map<TopicPartition, Long> require(ClusterClient cluster, List<TopicPartition> partitions, long timestamp) {
        var reader = new OffsetReader(cluster, List.of(partition -> timestamp));
        List<TopicPartition> missing = reader.read(partitions, cluster.timeout());
        if (!reader.failures.isEmpty()) {
            throw cluster.failure("read the offsets of the partitions", reader.failures.getFirst());
        }
        if (!missing.isEmpty()) {
            throw new CommandFailure("partition " + missing.getFirst()
                    + " has no leader, so nothing was changed; select the others as TOPIC:N,N, or see: "
                    + cluster.destination().suggest("health"));
        }
        var offsets = Maps.transformValues(reader.found, each -> each.getFirst().orElseThrow());
        return Maps.filterValues(offsets, offset -> offset >= 0);
    }

    /** How many records a partition has, and how many of them precede a time. */
    record Counts(long all, long older) {}

    /**
     * Counts with three requests to each leader. Where it finds no newer record, all count as older.
     *
     * @return a lookup that throws {@link CommandFailure} for a partition whose leader has not responded
     */
    static Function<TopicPartition, Counts> counts(
            ClusterClient cluster, List<TopicPartition> partitions, ToLongFunction<TopicPartition> time) {
        var reader = new OffsetReader(
                cluster,
                List.of(
                        any -> ListOffsetsRequest.EARLIEST_TIMESTAMP,
                        any -> ListOffsetsRequest.LATEST_TIMESTAMP,
                        time));
        reader.read(partitions, cluster.timeout());
        return reader::countsOf;
    }

    private Counts countsOf(TopicPartition partition) {
        List<OptionalLong> offsets = found.get(partition);
        if (offsets == null) {
            throw failures.isEmpty()
                    ? new CommandFailure("a partition has no leader")
                    : cluster.failure("read the offsets of the partitions", failures.getFirst());
        }
        long start = offsets.get(0).orElseThrow();
        long all = Math.max(0, offsets.get(1).orElseThrow() - start);
        long firstNewer = offsets.get(2).orElseThrow();
        return new Counts(all, firstNewer < 0 ? all : Math.clamp(firstNewer - start, 0, all));
    }

    /** Returns the partitions that are still missing. */
    private List<TopicPartition> read(List<TopicPartition> partitions, Duration wait) {
        Stopwatch waited = Stopwatch.createStarted();
        List<TopicPartition> missing = new ArrayList<>(partitions);
        while (true) {
            failures.clear();
            attempt(missing, wait.minus(waited.elapsed()));
            missing.removeIf(found::containsKey);
            if (failures.stream().noneMatch(RetriableException.class::isInstance)
                    || waited.elapsed().plus(RETRY_PAUSE).compareTo(wait) > 0) {
                return missing;
            }
            Uninterruptibles.sleepUninterruptibly(RETRY_PAUSE);
        }
    }

    private void attempt(List<TopicPartition> partitions, Duration wait) {
        List<String> topics =
                partitions.stream().map(TopicPartition::topic).distinct().toList();
        var metadata = cluster.metadata(topics);
        var led = LeaderOffsets.byLeader(ClusterClient.snapshot(metadata), partitions.stream());
        var calls = Maps.toMap(
                led.keySet(),
                id -> cluster.ask(metadata.brokersById().get(id), leader -> ask(leader, led.get(id)), wait));
        calls.forEach((id, call) -> {
            try {
                List<LeaderOffsets> responses = call.join();
                responses.forEach(each -> each.errors().forEach(error -> failures.add(error.exception())));
                for (TopicPartition partition : led.get(id)) {
                    List<OptionalLong> offsets = Lists.transform(responses, each -> each.of(partition));
                    if (!offsets.contains(OptionalLong.empty())) {
                        found.put(partition, offsets);
                    }
                }
            } catch (CompletionException e) {
                failures.add(Background.isUnreachable(e.getCause()) ? new TimeoutException(e) : e.getCause());
            }
        });
    }

    private List<LeaderOffsets> ask(BrokerProbe leader, List<TopicPartition> partitions) throws IOException {
        List<LeaderOffsets> responses = new ArrayList<>();
        for (ToLongFunction<TopicPartition> timestamp : timestamps) {
            responses.add(LeaderOffsets.read(leader, partitions, timestamp));
        }
        return responses;
    }
}
