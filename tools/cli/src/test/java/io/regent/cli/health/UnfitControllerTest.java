package io.regent.cli.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.cli.operations.CommandCluster;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reports a controller-only node that the brokers' metadata does not list, because it is not the controller. */
@Tag("thorough")
class UnfitControllerTest {
    @Test
    void onlyTheNodeThatLacksTheBrokersValueStandsBackAndIsAWarning(@TempDir Path directory) throws Exception {
        Map<Integer, Map<String, String>> settings = Map.of(
                1, Map.of("delete.topic.enable", "false", "controlled.shutdown.enable", "false"),
                2, Map.of("regent.node.roles", "controller", "regent.controller.preferred", "true"),
                3, Map.of("regent.node.roles", "controller", "delete.topic.enable", "false"));
        try (var cluster = new CommandCluster(directory, 1, "", settings)) {
            cluster.start(3);
            cluster.start(2);

            await().atMost(CommandCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(
                                    cluster.run("health").exitsWith(0).out())
                            .contains("controller 1", "node 2 cannot serve as controller", "delete.topic.enable")
                            .doesNotContain("node 3"));
        }
    }
}
