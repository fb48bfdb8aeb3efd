package io.regent.admin.logdirs;

import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.output.Output;
import io.regent.admin.topics.Selection;
import io.regent.controller.link.transport.LogDirsFormat;
import io.regent.metadata.BrokerDisks.Volume;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;

/** Reads the log directories of brokers, and starts moves between them. One thread. */
public record LogDirClient(ClusterClient cluster) {
    /** From this version on, DescribeLogDirs reports a denial. Before it, a denial is an empty response. */
    private static final short VERSION_WITH_ERROR = 3;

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
        var request = new DescribeLogDirsRequest.Builder(LogDirsFormat.request(Optional.empty()));
        var response = broker.send(request, DescribeLogDirsResponse.class).data();
        Errors error = broker.serves(ApiKeys.DESCRIBE_LOG_DIRS, VERSION_WITH_ERROR)
                ? Errors.forCode(response.errorCode())
                : LogDirsFormat.errorOf(response);
        if (error == Errors.CLUSTER_AUTHORIZATION_FAILED) {
            throw new CommandFailure("the user needs DESCRIBE on the cluster");
        }
        error.maybeThrow();
        return response.results().stream()
                .map(LogDirClient::directory)
                .sorted(Comparator.comparing(LogDir::path))
                .toList();
    }

    private static LogDir directory(DescribeLogDirsResult found) {
        Map<TopicPartition, Long> replicas = new TreeMap<>(Selection.BY_NAME);
        Map<TopicPartition, Long> copies = new TreeMap<>(Selection.BY_NAME);
        for (var topic : found.topics()) {
            for (var log : topic.partitions()) {
                (log.isFutureKey() ? copies : replicas)
                        .put(new TopicPartition(topic.name(), log.partitionIndex()), log.partitionSize());
            }
        }
        var volume = Optional.of(new Volume(found.totalBytes(), found.usableBytes()))
                .filter(known -> known.totalBytes() > 0);
        return new LogDir(found.logDir(), found.errorCode() == Errors.NONE.code(), volume, replicas, copies);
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
