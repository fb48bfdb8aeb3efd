package io.regent.cli.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableMap;
import io.regent.cli.client.PromisedJson;
import io.regent.cli.operations.CommandCluster;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class ControllerCommandTest {
    private static final Map<String, String> NO_DETECTION = Map.of("regent.failure.detection", "session");

    @Test
    @Timeout(600)
    void theRoleMovesOnlyToANodeThatCanKeepItAndNoLeaderChanges(@TempDir Path directory) throws Exception {
        Map<Integer, Map<String, String>> settings = Map.of(
                1,
                NO_DETECTION,
                2,
                NO_DETECTION,
                3,
                with(Map.of("regent.node.roles", "broker")),
                4,
                with(Map.of("regent.node.roles", "controller", "regent.controller.preferred", "true")),
                5,
                with(Map.of("regent.controller.preferred", "true")));
        try (CommandCluster cluster = new CommandCluster(directory, 3, "/kafka", settings)) {
            cluster.createTopic("orders", Map.of(), List.of(List.of(1, 2)));
            PartitionId partition = new PartitionId("orders", 0);
            PartitionState before = cluster.operated().image().state(partition);
            moveTo(1, cluster);

            awaitOutput(cluster, "controller move --dry-run", "Would ask node 2 to take over from node 1.");
            PromisedJson.check("controller move, dry run", cluster.run("controller move --dry-run --json"));
            CommandCluster.Result moved = cluster.run("controller move --json").exitsWith(0);
            PromisedJson.check("controller move", moved);
            assertThat(moved.json().findValuesAsText("stage")).containsSubsequence("gone", "elected", "known");
            awaitOutput(
                    cluster,
                    "controller",
                    "Controller: node 2",
                    "standby",
                    "would not run",
                    "Last election (incident",
                    "node 2 is elected controller");
            PromisedJson.check("controller", cluster.run("controller --json"));
            assertThat(cluster.run("controller move --to 2").exitsWith(0).out()).contains("already");
            assertThat(cluster.run("controller move --to 3").exitsWith(1).err()).contains("lack the controller role");

            cluster.start(4);
            awaitOutput(cluster, "controller", "Controller: node 4", "Regent controller-only, preferred");
            assertThat(cluster.run("controller move").exitsWith(1).err()).contains("would take the role back");
            cluster.start(5);
            moveTo(5, cluster);
            moveTo(4, cluster);
            assertThat(cluster.operated().image().state(partition).leaderEpoch())
                    .isEqualTo(before.leaderEpoch());
        }
    }

    private static Map<String, String> with(Map<String, String> more) {
        return ImmutableMap.<String, String>builder()
                .putAll(NO_DETECTION)
                .putAll(more)
                .buildOrThrow();
    }

    /** A node that has just started may be unfit for a moment, which the dry run shows. */
    private static void moveTo(int id, CommandCluster cluster) {
        awaitOutput(cluster, "controller move --dry-run --to " + id, "Nothing was changed");
        cluster.run("controller move --to " + id).exitsWith(0);
        assertThat(cluster.run("controller").out()).contains("Controller: node " + id);
    }

    private static void awaitOutput(CommandCluster cluster, String words, String... parts) {
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(
                        () -> assertThat(cluster.run(words).exitsWith(0).out()).containsSubsequence(parts));
    }
}
