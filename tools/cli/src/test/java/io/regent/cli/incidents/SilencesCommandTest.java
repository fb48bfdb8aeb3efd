package io.regent.cli.incidents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.regent.cli.operations.CommandCluster;
import io.regent.metadata.znode.SilenceDayZnode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class SilencesCommandTest {

    @Test
    void nodesMeasureAlsoIfOnlySessionsCountAndANewerFormatHidesNoOtherRecord(@TempDir Path directory)
            throws Exception {
        try (CommandCluster cluster =
                        new CommandCluster(directory, 2, "", Map.of(1, Map.of("regent.failure.detection", "session")));
                CuratorFramework zooKeeper =
                        CuratorFrameworkFactory.newClient(cluster.connect(), new RetryOneTime(100))) {
            zooKeeper.start();
            zooKeeper
                    .create()
                    .creatingParentsIfNeeded()
                    .forPath(SilenceDayZnode.Name.at(0, 9).path(), "{\"version\":2}".getBytes(StandardCharsets.UTF_8));

            JsonNode json = await().atMost(CommandCluster.TIMEOUT)
                    .until(
                            () -> cluster.run("incidents silences --json")
                                    .exitsWith(0)
                                    .json(),
                            read -> read.get("nodes").size() == 2);

            assertThat(json.findValues("watchedBy")).map(JsonNode::toString).containsExactly("[2]", "[1]");
            assertThat(json.get("watchedMs").asLong()).isPositive();
            assertThat(json.get("falseAlarmsByTimeoutMs")).hasToString("{\"1000\":null,\"2000\":null,\"5000\":null}");
            assertThat(json.at("/unreadable/0").asText()).contains("1970-01-01_9", "format 2");
        }
    }
}
