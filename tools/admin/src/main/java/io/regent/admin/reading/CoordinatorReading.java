package io.regent.admin.reading;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ClusterClient;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.TopicMetadata;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * What a command has read from the coordinators of groups or transactions. While a coordinator moves, neither the old
 * broker nor the new one may list its ids, and neither reports an error. So a reading is repeated until the
 * coordinators are the same before and after it.
 *
 * @param isSteady false if coordinators moved during each attempt, so that ids may be missing
 */
public record CoordinatorReading<T>(T value, boolean isSteady) {
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private record Leader(int id, int epoch) {}

    /**
     * @param coordinators finds out where the coordinators are; empty if one of them is on its way
     * @param wait how long to repeat, from the end of the first attempt, which may have waited for a dead broker
     */
    public static <T> CoordinatorReading<T> of(Supplier<Optional<?>> coordinators, Duration wait, Supplier<T> read) {
        CoordinatorReading<T> reading = attempt(coordinators, read);
        Stopwatch waited = Stopwatch.createStarted();
        while (!reading.isSteady() && waited.elapsed().compareTo(wait) < 0) {
            Uninterruptibles.sleepUninterruptibly(RETRY_PAUSE);
            reading = attempt(coordinators, read);
        }
        return reading;
    }

    /**
     * Watches the leaders of the coordinators' topic. The caller reports partitions without a leader. No move is
     * noticed if the user may not describe the topic.
     */
    public static <T> CoordinatorReading<T> ofAll(ClusterClient cluster, String topic, Supplier<T> read) {
        return of(() -> confirmedLeaders(cluster, topic), cluster.optionalWait(), read);
    }

    private static <T> CoordinatorReading<T> attempt(Supplier<Optional<?>> coordinators, Supplier<T> read) {
        Optional<?> before = coordinators.get();
        T value = read.get();
        return new CoordinatorReading<>(value, before.isPresent() && before.equals(coordinators.get()));
    }

    private static Optional<List<Leader>> confirmedLeaders(ClusterClient cluster, String topic) {
        MetadataResponse response = cluster.metadata(List.of(topic));
        MetadataSnapshot now = ClusterClient.snapshot(response);
        List<CompletableFuture<Boolean>> confirmations = new ArrayList<>();
        LeaderOffsets.byLeader(now, now.topic(topic).stream().flatMap(TopicMetadata::partitionIds))
                .forEach((id, partitions) -> confirmations.add(cluster.ask(
                                response.brokersById().get(id),
                                broker -> leads(broker, id, partitions),
                                cluster.optionalWait())
                        // The reading itself waits for such a broker, or reports it.
                        .exceptionally(unreachable -> true)));
        if (!confirmations.stream().allMatch(CompletableFuture::join)) {
            return Optional.empty();
        }
        return Optional.of(now.topic(topic).stream()
                .flatMap(TopicMetadata::partitions)
                .map(partition -> new Leader(partition.leader(), partition.leaderEpoch()))
                .toList());
    }

    /**
     * As a rule, a broker changes the role of its replica, then that of its coordinator, and then its metadata. So the
     * metadata shows that a coordinator has started, and the replica that it has not stopped.
     */
    private static boolean leads(BrokerProbe broker, int id, List<TopicPartition> partitions) throws IOException {
        MetadataSnapshot own = ClusterClient.snapshot(
                broker.metadata(List.of(partitions.getFirst().topic())));
        return partitions.equals(
                        LeaderOffsets.byLeader(own, partitions.stream()).get(id))
                && !LeaderOffsets.read(broker, partitions, ListOffsetsRequest.EARLIEST_TIMESTAMP)
                        .errors()
                        .contains(Errors.NOT_LEADER_OR_FOLLOWER);
    }
}
