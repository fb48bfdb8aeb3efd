package io.regent.admin.logdirs;

import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.output.Output;
import io.regent.admin.reading.Disks;
import io.regent.admin.reading.LogDir;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ClusterAuthorizationException;

/** Reads the log directories of brokers, and starts moves between them. One thread. */
public record LogDirClient(ClusterClient cluster) {
    /** @throws CommandFailure if the broker is not live, does not respond or refuses */
    public LogDirs read(int id) {
        Collection<Node> live = cluster.metadata(List.of()).brokers();
        Node broker = live.stream()
                .filter(node -> node.id() == id)
                .findFirst()
                .orElseThrow(() -> new CommandFailure("broker " + id + " is not live; the cluster has "
                        + Output.brokers(live.stream().map(Node::id).sorted().toList())));
        try {
            return new LogDirs(
                    id,
                    cluster.ask(broker, LogDirClient::describe, cluster.timeout())
                            .join());
        } catch (CompletionException e) {
            throw cluster.failure("read the disks of broker " + id, e.getCause());
        }
    }

    private static List<LogDir> describe(BrokerProbe broker) throws IOException {
        try {
            return Disks.read(broker, Optional.empty()).directories();
        } catch (ClusterAuthorizationException e) {
            throw new CommandFailure("the user needs DESCRIBE on the cluster", e);
        }
    }

    /** Starts the moves, and returns the reason for each that was not started. Repeating a running move is harmless. */
    public Map<TopicPartition, String> start(int broker, List<DiskMove> moves) {
        var byReplica = Maps.uniqueIndex(
                moves,
                move -> new TopicPartitionReplica(
                        move.partition().topic(), move.partition().partition(), broker));
        var results = cluster.admin()
                .alterReplicaLogDirs(Maps.transformValues(byReplica, DiskMove::to))
                .values();
        Map<TopicPartition, String> failures = new HashMap<>();
        byReplica.forEach((replica, move) -> {
            try {
                cluster.awaitNeeding(
                        AclOperation.ALTER, results.get(replica), "move " + move.partition() + " to " + move.to());
            } catch (CommandFailure e) {
                failures.put(move.partition(), e.getMessage());
            }
        });
        return failures;
    }
}
