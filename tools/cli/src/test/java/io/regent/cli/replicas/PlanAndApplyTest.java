package io.regent.cli.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.regent.cli.operations.CommandCluster;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PlanHead;
import io.regent.metadata.Replicas;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three brokers, of which each test leaves none marked and no plan open. */
@Tag("thorough")
class PlanAndApplyTest {
    @TempDir
    static Path directory;

    private static CommandCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new CommandCluster(directory, 3);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @Test
    void aDrainedBrokerIsEmptiedOnceAndStaysEmpty() throws Exception {
        cluster.createTopic("drained", Map.of(), List.of(List.of(3, 1), List.of(2, 3)));
        Path file = directory.resolve("drain.json");

        assertThat(cluster.run("replicas plan --drain 3 --output " + file)
                        .exitsWith(0)
                        .out())
                .contains("regent replicas apply " + file + " --zookeeper " + cluster.connect());
        assertThat(cluster.operated().read().marks()).isEqualTo(BrokerMarks.NONE);

        JsonNode applied = cluster.run("replicas apply " + file + " --wait --json")
                .exitsWith(0)
                .json();
        assertThat(applied.at("/status/plan/state").asText()).isEqualTo("finished");
        assertThat(applied.at("/status/plan/limitBytesPerSecond").asLong()).isEqualTo(50_000_000);
        assertThat(cluster.operated().image().hostsAny(3)).isFalse();

        assertThat(cluster.run("replicas apply " + file).exitsWith(0).out()).contains("There is nothing to do.");
        assertThat(cluster.run("replicas plan --drain 3 --json")
                        .exitsWith(0)
                        .json()
                        .get("moves")
                        .asInt())
                .isZero();

        cluster.run("replicas release 3").exitsWith(0);
        cluster.createTopic("later", Map.of(), List.of(List.of(3, 1)));
        assertThat(cluster.run("replicas apply " + file).exitsWith(1).out())
                .contains("later-0: it stays on broker 3", "plan again");
        assertThat(cluster.operated().read().marks().drained()).containsExactly(3);
        cluster.run("replicas release 3").exitsWith(0);
    }

    @Test
    void entriesThatNoLongerFitAreNamedAndTheOthersRun() throws Exception {
        cluster.createTopic("changed", Map.of(), List.of(List.of(1, 2), List.of(1, 2), List.of(1, 2)));
        Path file = file("""
                {"topic":"changed","partition":0,"replicas":[2,3],"from":[1,3]},
                {"topic":"changed","partition":1,"replicas":[1,2]},
                {"topic":"changed","partition":2,"replicas":[2,3],"log_dirs":["any","any"]},
                {"topic":"gone","partition":0,"replicas":[1]}""");

        assertThat(cluster.run("replicas apply " + file + " --wait --rate none")
                        .exitsWith(1)
                        .out())
                .contains(
                        "changed-0: its replicas are now [1, 2], not [1, 3]",
                        "gone-0: the topic does not exist",
                        "In place already: 1 partition",
                        "1 move, without a limit")
                .doesNotContain(" 0 B of 0 B");
        assertThat(cluster.operated()
                        .image()
                        .assignment(new PartitionId("changed", 0))
                        .replicas())
                .isEqualTo(Replicas.of(1, 2));
        assertThat(cluster.operated()
                        .image()
                        .assignment(new PartitionId("changed", 2))
                        .replicas())
                .isEqualTo(Replicas.of(2, 3));
    }

    @Test
    void anUnknownBrokerOrACopyToADrainedOneStoresNothing() throws Exception {
        cluster.createTopic("refused", Map.of(), List.of(List.of(1, 2)));
        Optional<PlanHead> before = cluster.operated().read().head();

        assertThat(cluster.run("replicas apply " + file("{\"topic\":\"refused\",\"partition\":0,\"replicas\":[1,33]}"))
                        .exitsWith(1)
                        .err())
                .contains("line 2, column 1: the cluster has no broker 33");
        assertThat(cluster.run("replicas apply "
                                + file("{\"topic\":\"refused\",\"partition\":0,\"replicas\":[1,3]}],\"drain\":[3"))
                        .exitsWith(1)
                        .err())
                .contains("which the same file drains");
        assertThat(cluster.run("replicas plan --drain 33").exitsWith(1).err()).contains("unknown broker 33");
        assertThat(cluster.operated().read().head()).isEqualTo(before);
        assertThat(cluster.operated().read().marks()).isEqualTo(BrokerMarks.NONE);
    }

    @Test
    void aSecondPlanIsRefusedWhileTheFirstIsPaused() throws Exception {
        cluster.createTopic("waiting", Map.of(), List.of(List.of(1, 2)));
        cluster.run("maintenance enter 3 --force").exitsWith(0);
        Path file = file("{\"topic\":\"waiting\",\"partition\":0,\"replicas\":[1,3]}");

        assertThat(cluster.run("replicas apply " + file).exitsWith(0).out())
                .contains("waiting-0: broker 3 is in maintenance");
        cluster.run("replicas pause").exitsWith(0);
        assertThat(cluster.run("replicas apply " + file).exitsWith(1).err())
                .contains("has not ended", "regent replicas status", "regent replicas cancel");

        cluster.run("replicas cancel").exitsWith(0);
        cluster.run("maintenance leave 3").exitsWith(0);
    }

    private static Path file(String entries) throws IOException {
        return Files.writeString(directory.resolve("plan.json"), "{\"version\":1,\"partitions\":[\n" + entries + "]}");
    }
}
