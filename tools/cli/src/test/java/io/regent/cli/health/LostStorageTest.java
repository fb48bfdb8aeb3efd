package io.regent.cli.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.cli.operations.CommandCluster;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shows and ends the wait for all replicas, in a cluster that has no leader and a controller-only node. */
@Tag("thorough")
class LostStorageTest {
    private static final String ELECT = "replicas elect --lost-storage";
    private static final String NOTHING = "waits because of lost storage";

    private final String page = "127.0.0.1:" + TestPorts.next();

    @TempDir
    private Path directory;

    @Test
    void onlyTheWaitAfterLostStorageIsReportedAndEnded() throws Exception {
        Map<String, String> broker = Map.of("controlled.shutdown.enable", "false");
        Map<String, String> controller = Map.of(
                "regent.node.roles", "controller",
                "regent.controller.preferred", "true",
                "regent.leader.recovery.timeout.ms", "600000",
                "regent.admin.listener", page);
        try (var cluster =
                new CommandCluster(directory, 3, "", Map.of(1, broker, 2, broker, 3, broker, 4, controller))) {
            cluster.createTopic("waits", Map.of(), List.of(List.of(3, 2)));
            cluster.createTopic("down", Map.of(), List.of(List.of(3, 1)));
            cluster.start(4);
            awaitOutput(cluster, "health", "controller 4");
            cluster.stop(1);
            awaitOutput(cluster, "health", "acks=all: down-0");
            cluster.stop(3);
            awaitOutput(cluster, "health", "without a leader: down-0");
            cluster.stop(2);
            cluster.start(1);
            awaitOutput(cluster, "health", "2 partitions without a leader");

            // A killed broker waits too, but only for a second replica.
            startUncleanly(cluster);
            awaitOutput(cluster, "replicas elect --unclean waits", "With broker 2 as leader");
            assertThat(cluster.run(ELECT + " --execute").exitsWith(0).out()).contains(NOTHING);
            assertThat(cluster.run("health").out())
                    .contains("2 partitions without a leader")
                    .doesNotContain("awaited");
            assertThat(read("/metrics")).contains("regent_broker_awaited{broker=\"\"} 0");

            cluster.stop(2);
            Files.setLastModifiedTime(directory.resolve("logs-2/meta.properties"), FileTime.fromMillis(0));
            startUncleanly(cluster);
            String problem = "broker 3 is awaited by 1 partition without a leader, because broker 2 restarted";
            awaitOutput(cluster, "health", problem);
            assertThat(cluster.run("health").exitsWith(1).out()).contains(ELECT, "(topic waits)");
            assertThat(cluster.run("health --json").json().findValuesAsText("code"))
                    .contains("broker-awaited");
            assertThat(read("/metrics")).contains("regent_broker_awaited{broker=\"3\"} 1");
            await().atMost(CommandCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(read("/cluster")).contains(problem));

            awaitOutput(cluster, ELECT, "bring back broker 3");
            assertThat(cluster.run(ELECT).exitsWith(0).out())
                    .containsPattern("waits +0 +- +2 +0 +- +planned")
                    .contains("even acknowledged ones")
                    .doesNotContain("down");
            assertThat(cluster.run(ELECT + " down --execute").exitsWith(0).out())
                    .contains(NOTHING);
            assertThat(cluster.run(ELECT + " --unclean down").exitsWith(1).err())
                    .contains("give either");
            assertThat(cluster.run(ELECT + " --execute --json")
                            .exitsWith(0)
                            .json()
                            .findValuesAsText("status"))
                    .containsExactly("elected");
            awaitOutput(cluster, "health", "1 partition without a leader: down-0");
            assertThat(cluster.run("health").out()).doesNotContain("awaited");
        }
    }

    private void startUncleanly(CommandCluster cluster) throws IOException {
        Files.delete(directory.resolve("logs-2/.kafka_cleanshutdown"));
        cluster.start(2);
    }

    private static void awaitOutput(CommandCluster cluster, String words, String text) {
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(() -> assertThat(cluster.run(words).out()).contains(text));
    }

    private String read(String path) throws IOException {
        try (InputStream in = URI.create("http://" + page + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
