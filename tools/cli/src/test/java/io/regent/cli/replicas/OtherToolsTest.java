package io.regent.cli.replicas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Streams;
import io.regent.cli.client.PromisedJson;
import io.regent.cli.operations.CommandCluster;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.znode.ReassignPartitionsZnode;
import io.regent.zk.client.RetriedCall;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.apache.zookeeper.CreateMode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reassignments that no plan has begun. A broker that is stopped keeps them from ending. */
@Tag("thorough")
class OtherToolsTest {

    @Test
    void aReassignmentIsShownAndCancelledOnlyByItsName(@TempDir Path directory) throws Exception {
        try (CommandCluster cluster = new CommandCluster(directory, 3)) {
            cluster.createTopic("orders", Map.of(), List.of(List.of(1, 3)));
            cluster.createTopic("needy", Map.of(), List.of(List.of(1, 3)));
            Map<String, String> relaxed = Map.of("min.insync.replicas", "1");
            cluster.createTopic("relaxed", relaxed, List.of(List.of(1, 3), List.of(1, 3)));
            assertThat(cluster.run("replicas status").out()).isEqualToIgnoringNewLines("There is no plan.");
            cluster.stop(3);

            Optional<NewPartitionReassignment> target = Optional.of(new NewPartitionReassignment(List.of(2, 3)));
            cluster.admin()
                    .alterPartitionReassignments(
                            Map.of(new TopicPartition("relaxed", 0), target, new TopicPartition("needy", 0), target))
                    .all()
                    .get();
            byte[] request = ReassignPartitionsZnode.encode(
                    new TreeMap<>(Map.of(new PartitionId("relaxed", 1), Replicas.of(2, 3))));
            cluster.operated()
                    .await(RetriedCall.call(
                            cluster.operated().session(),
                            handle -> handle.create(ReassignPartitionsZnode.PATH, request, CreateMode.PERSISTENT)));
            await().atMost(CommandCluster.TIMEOUT).until(() -> {
                ClusterImage image = cluster.operated().image();
                return image.state(new PartitionId("needy", 0)).isr().contains(2)
                        && image.assignment(new PartitionId("relaxed", 1)).isReassigning();
            });

            assertThat(cluster.run("replicas status").exitsWith(0).out())
                    .contains("Reassignments by other tools", "relaxed-1: ", "to [2, 3]", "broker 3 is down");
            await().atMost(CommandCluster.TIMEOUT)
                    .until(() -> cluster.run("replicas status").out().contains("Healing"));
            PromisedJson.check("replicas status, other tools", cluster.run("replicas status --json"));
            assertThat(cluster.run("replicas cancel").exitsWith(0).out()).contains("no plan to cancel", "relaxed-0");
            assertThat(cluster.run("replicas cancel relaxed --dry-run")
                            .exitsWith(0)
                            .out())
                    .contains("Would cancel 2");
            assertThat(cluster.run("replicas cancel orders").exitsWith(0).out()).contains("No other tool");
            assertThat(cluster.run("replicas cancel relaxd").exitsWith(1).err()).contains("did you mean 'relaxed'");
            assertThat(cluster.run("replicas cancel needy").exitsWith(1).out())
                    .contains("min.insync.replicas", "--force");
            assertThat(moving(cluster)).containsExactly("needy-0", "relaxed-0", "relaxed-1");

            PromisedJson.check("replicas cancel, by name", cluster.run("replicas cancel relaxed:1 needy --json"));
            await().atMost(CommandCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(moving(cluster)).containsExactly("needy-0", "relaxed-0"));
            await().atMost(CommandCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(cluster.operated().image().requestedReassignments())
                            .isEmpty());
            cluster.run("replicas cancel relaxed needy --force").exitsWith(0);
            await().atMost(CommandCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(moving(cluster)).isEmpty());
            assertThat(cluster.operated()
                            .image()
                            .assignment(new PartitionId("needy", 0))
                            .target())
                    .isEqualTo(Replicas.of(1, 3));
        }
    }

    private static List<String> moving(CommandCluster cluster) throws IOException {
        return Streams.stream(cluster.run("replicas status --json").json().get("otherReassignments"))
                .map(move -> move.get("topic").asText() + "-" + move.get("partition"))
                .toList();
    }
}
