package io.regent.admin.reading;

import com.google.common.base.Stopwatch;
import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.admin.connect.ClusterClient;
import io.regent.broker.group.outline.CoordinatorClient.Connection;
import io.regent.broker.metadata.MetadataSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * What was read from the coordinators of groups or transactions. While a coordinator moves, neither the old broker nor
 * the new one may list its ids, and neither reports an error. So a reading is repeated until the coordinators are the
 * same before and after it.
 *
 * @param isSteady false if coordinators moved during each attempt, so that ids may be missing
 */
public record CoordinatorReading<T>(T value, boolean isSteady) {
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private record Leader(int partition, int id, int epoch) {}

    /**
     * The leaders, and those that have confirmed their role. The reading itself waits for the others, or reports them.
     */
    private record Placement(List<Leader> leaders, Set<Integer> confirmed) {}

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
     * Watches the leaders of the coordinators' topic. The caller reports partitions without a leader. Without the right
     * to describe the topic, a command notices no move, and a node only those that are announced to it.
     */
    public static <T> CoordinatorReading<T> ofAll(CoordinatorAccess cluster, String topic, Supplier<T> read) {
        return of(() -> confirmedLeaders(cluster, topic), cluster.moveWait(), read);
    }

    private static <T> CoordinatorReading<T> attempt(Supplier<Optional<?>> coordinators, Supplier<T> read) {
        Optional<?> before = coordinators.get();
        T value = read.get();
        return new CoordinatorReading<>(value, before.isPresent() && before.equals(coordinators.get()));
    }

    private static Optional<Placement> confirmedLeaders(CoordinatorAccess cluster, String topic) {
        MetadataSnapshot now = cluster.metadata(topic);
        List<Leader> leaders = cluster.partitions(now, topic)
                .map(each -> new Leader(each.partition(), each.leader(), each.leaderEpoch()))
                .toList();
        var led =
                LeaderOffsets.byLeader(now, leaders.stream().map(each -> new TopicPartition(topic, each.partition())));
        var answers = cluster.check(now, led.keySet(), (id, broker) -> leads(broker, id, led.get(id)));
        return answers.containsValue(false) ? Optional.empty() : Optional.of(new Placement(leaders, answers.keySet()));
    }

    /**
     * As a rule, a broker changes the role of its replica, then that of its coordinator, and then its metadata. So the
     * metadata shows that a coordinator has started, and the replica that it has not stopped.
     */
    private static boolean leads(Connection broker, int id, List<TopicPartition> partitions) throws IOException {
        var request = new MetadataRequest.Builder(List.of(partitions.getFirst().topic()), false);
        MetadataResponse response = broker.send(request, MetadataResponse.class);
        if (response.errors().containsValue(Errors.TOPIC_AUTHORIZATION_FAILED)) {
            // A denial is no sign of a move.
            return true;
        }
        MetadataSnapshot own = ClusterClient.snapshot(response);
        return partitions.equals(
                        LeaderOffsets.byLeader(own, partitions.stream()).get(id))
                && !LeaderOffsets.read(broker, partitions, ListOffsetsRequest.EARLIEST_TIMESTAMP)
                        .errors()
                        .contains(Errors.NOT_LEADER_OR_FOLLOWER);
    }
}
