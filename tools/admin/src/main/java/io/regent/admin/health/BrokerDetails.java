package io.regent.admin.health;

import com.google.common.collect.Maps;
import io.regent.admin.connect.Background;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.connect.Contact;
import io.regent.admin.reading.Disks;
import io.regent.admin.reading.LeaderOffsets;
import io.regent.admin.reading.LogDir;
import io.regent.admin.reading.NodeReport;
import io.regent.common.HealthFinding;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Requests to one particular broker for what its metadata does not tell. Commands can do without these details: a
 * result is empty if the user lacks the right, or the broker does not respond in time. Each request has its own
 * connection, so one that hangs delays no other.
 *
 * <p>Any thread.
 */
record BrokerDetails(Node broker, ClientSettings settings) {
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    /** Every Kafka from 2.4 to 4 supports this version. */
    private static final short LIST_OFFSETS_VERSION = 2;

    private interface Query<T> {
        T run(Contact contact) throws IOException;
    }

    /** The {@code min.insync.replicas} that this broker applies, by topic. */
    CompletableFuture<Map<String, Integer>> minIsr(List<String> topics) {
        return start(Map.of(), contact -> contact.setting(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, topics));
    }

    /** The log directories, without the sizes of their logs. */
    CompletableFuture<List<LogDir>> directories() {
        return start(
                List.of(),
                contact -> Disks.read(contact.probe(), Optional.of(List.of())).directories());
    }

    /** The replicas that reassignments are adding. The broker must be the one that metadata names as controller. */
    CompletableFuture<Map<TopicPartition, List<Integer>>> addingReplicas() {
        return start(Map.of(), contact -> contact.probe().addingReplicas());
    }

    /** The log end offsets of this broker's replicas, whether it leads them or not. */
    CompletableFuture<Map<TopicPartition, Long>> logEnds(List<TopicPartition> partitions) {
        var request =
                ListOffsetsRequest.Builder.forReplica(LIST_OFFSETS_VERSION, ListOffsetsRequest.DEBUGGING_REPLICA_ID);
        return start(Map.of(), contact -> {
            var ends = LeaderOffsets.read(contact.probe(), request, partitions, ListOffsetsRequest.LATEST_TIMESTAMP);
            return Maps.filterValues(
                    Maps.toMap(partitions, each -> ends.of(each).orElse(-1)), end -> end >= 0);
        });
    }

    /** What this broker knows to hold up writes. */
    CompletableFuture<List<HealthFinding>> obstacles() {
        return start(
                List.of(), contact -> NodeReport.read(contact.probe()).health().obstacles());
    }

    private <T> CompletableFuture<T> start(T unknown, Query<T> query) {
        return Background.start(() -> {
                    try (Contact contact = Contact.open(Contact.addressOf(broker), settings, TIMEOUT)) {
                        return query.run(contact);
                    }
                })
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> unknown);
    }
}
