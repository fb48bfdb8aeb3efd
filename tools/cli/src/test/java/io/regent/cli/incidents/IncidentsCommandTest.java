package io.regent.cli.incidents;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ZooKeeperView;
import io.regent.admin.health.IncidentText;
import io.regent.cli.operations.CommandCluster;
import io.regent.metadata.znode.IncidentsZnode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class IncidentsCommandTest {
    private static final Map<String, String> CONTROLLED =
            Map.of("controlled.shutdown.enable", "true", "controlled.shutdown.max.retries", "1");

    @Test
    void aRestartOfTheControllerIsFinishedByItsSuccessorAndARecordOfANewerFormatIsLeftAlone(@TempDir Path directory)
            throws Exception {
        try (CommandCluster cluster = new CommandCluster(directory, 2, "", Map.of(1, CONTROLLED, 2, CONTROLLED));
                ZooKeeperView view = ZooKeeperView.connect(cluster.connect(), 60_000)) {
            cluster.createTopic("orders", Map.of(), List.of(List.of(1, 2), List.of(2, 1)));
            assertThat(cluster.run("incidents").exitsWith(0).out()).contains("No incident is recorded");
            int controller = view.controller().brokerId();
            cluster.stop(controller);
            cluster.start(controller);

            Awaitility.await()
                    .atMost(CommandCluster.TIMEOUT)
                    .until(() -> cluster.run("incidents --json")
                            .json()
                            .at("/incidents/0/ended")
                            .isNumber());
            long failoverMs = cluster.run("incidents --json")
                    .json()
                    .at("/incidents/0/failoverMs")
                    .asLong();
            assertThat(cluster.run("incidents").exitsWith(0).out())
                    .containsSubsequence("FAILOVER", "NO LEADER FOR", IncidentText.duration(failoverMs));
            assertThat(cluster.run("incidents describe 1").exitsWith(0).out())
                    .containsSubsequence(
                            "controlled restart",
                            "1 leader change",
                            "is elected",
                            "announced",
                            "in the ISR",
                            "all ISRs are whole");
            assertThat(cluster.run("incidents describe 2").exitsWith(1).err()).contains("there is no incident 2");
            assertThat(cluster.run("incidents --json describe 1").exitsWith(1).err())
                    .contains("give the options after");

            byte[] newer = Utils.utf8("{\"version\":2}");
            view.client().setData(IncidentsZnode.PATH, newer, -1);
            cluster.stop(view.controller().brokerId());
            assertThat(view.client().getData(IncidentsZnode.PATH, false, null)).isEqualTo(newer);
            assertThat(cluster.run("incidents").exitsWith(1).err()).contains("Use a newer Regent");
        }
    }
}
