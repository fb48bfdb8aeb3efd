package io.regent.it.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Streams;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.it.fixtures.ControllerNode;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.PeerProcess;
import io.regent.local.process.Signal;
import io.regent.metadata.Incident;
import io.regent.metadata.Incident.Kind;
import io.regent.metadata.PartitionState;
import io.regent.metadata.znode.IncidentsZnode;
import io.regent.metadata.znode.SilenceZnodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The record of incidents after real faults. */
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class IncidentsIT {
    /** The drill polls the brokers for the ISRs. */
    private static final long TOLERANCE_MS = 2_000;

    @TempDir
    private Path directory;

    private static List<JsonNode> incidents(String cluster) throws Exception {
        return Streams.stream(new ObjectMapper()
                        .readTree(PeerProcess.regent("incidents", cluster, "--json"))
                        .get("incidents"))
                .toList()
                .reversed();
    }

    private static long last(JsonNode steps, String stage, String time) {
        return Streams.stream(steps)
                .filter(step -> step.get("stage").asText().equals(stage))
                .toList()
                .getLast()
                .get(time)
                .asLong();
    }

    @Test
    void theFaultsOfADrillOutlastARestartOfEveryNodeAndHaveItsTimes() throws Exception {
        // The last round keeps the end of the drill, which kills all nodes, apart from the rolling restart.
        Path plan = Files.writeString(
                directory.resolve("plan"), "--pause 3 --expect 60000\nkill\nhang\nhost\nrestart\nznode");
        Path json = directory.resolve("drill.json");
        PeerProcess.run(
                        PeerProcess.regentCommand(
                                List.of("-Djava.io.tmpdir=" + directory),
                                "drill",
                                "--plan=" + plan,
                                "--json=" + json,
                                "--keep",
                                "--rate=48",
                                "--no-applications"),
                        "")
                .succeeded();
        JsonNode drill = new ObjectMapper().readTree(json.toFile());
        String cluster = drill.get("cluster").asText().replaceFirst(".* in (/[^,]+),.*", "--dir=$1");
        try {
            PeerProcess.regent("cluster", "up", cluster);
            System.out.println(PeerProcess.regent("incidents", cluster));
            List<JsonNode> found = incidents(cluster).stream()
                    .filter(each -> !each.get("kind").asText().equals("controller-change"))
                    .limit(4)
                    .toList();
            Path page = Files.createDirectories(Path.of("target", "reports")).resolve("incident.html");
            System.out.println(PeerProcess.regent(
                    "incidents", "describe", found.getFirst().get("number").asText(), cluster, "--html=" + page));

            assertThat(page).content().contains("its connections closed");
            assertThat(found)
                    .extracting(each -> each.get("kind").asText() + " " + each.get("wrongVerdict"))
                    .containsExactly("failure false", "failure true", "failure false", "controlled-restart false");
            assertThat(found.getLast().get("nodes")).hasSize(3);
            for (int number = 0; number < found.size(); number++) {
                JsonNode round = drill.get("rounds").get(number);
                JsonNode steps = found.get(number).get("steps");
                long recordedMs = last(steps, "in-sync", "at") - last(steps, "elected", "at");
                long drilledMs =
                        last(round.get("timeline"), "REJOINED", "ms") - last(round.get("timeline"), "ELECTED", "ms");
                System.out.println("From the election to whole ISRs: " + recordedMs + " ms; by the drill " + drilledMs);
                assertThat(found.get(number).get("nodes")).contains(round.get("victim"));
                assertThat(recordedMs).isCloseTo(drilledMs, within(TOLERANCE_MS));
            }
        } finally {
            PeerProcess.regent("cluster", "down", cluster);
        }
    }

    private ControllerNode observer(int id, MixedCluster cluster) throws IOException {
        ControllerNode node = ControllerNode.withId(
                id,
                cluster.nodes(),
                Files.createDirectory(directory.resolve("node-" + id)),
                "regent.failure.detection=observe",
                "zookeeper.session.timeout.ms=18000");
        node.launch();
        return node;
    }

    @Test
    void observersOverKafkaRecordAPauseAndAKillAndMoveNoLeaderBeforeTheSessionEnds() throws Exception {
        try (MixedCluster cluster = MixedCluster.startWithController(
                        1,
                        2,
                        new MixedLauncher().kafka("kafka-3.9", 1, 2),
                        Map.of("zookeeper.session.timeout.ms", "15000"));
                ControllerNode first = observer(7, cluster);
                ControllerNode second = observer(8, cluster);
                ControllerNode third = observer(9, cluster);
                ZooKeeperView view = cluster.nodes().zooKeeper()) {
            ItCluster nodes = cluster.nodes();
            ConditionFactory soon =
                    Awaitility.await().atMost(ItCluster.TIMEOUT).ignoreException(KeeperException.NoNodeException.class);
            Callable<Incident> newest =
                    () -> IncidentsZnode.decode(view.client().getData(IncidentsZnode.PATH, false, null))
                            .incidents()
                            .getLast();
            soon.until(() -> view.client()
                    .getChildren(SilenceZnodes.PARENT, false)
                    .containsAll(List.of("observer-7", "observer-8", "observer-9")));
            soon.until(newest, Incident::hasEnded);
            nodes.create(ItCluster.placed("orders", List.of(List.of(2, 1))));
            nodes.awaitIsr("orders", 2);
            PartitionState before = view.stateOf("orders", 0);

            nodes.signal(2, Signal.STOP);
            soon.during(Duration.ofSeconds(5))
                    .until(() -> view.stateOf("orders", 0).equals(before));
            nodes.signal(2, Signal.CONT);
            assertThat(soon.until(newest, incident -> incident.kind() == Kind.FALSE_ALARM)
                            .nodes())
                    .containsExactly(2);
            assertThat(view.stateOf("orders", 0)).isEqualTo(before);

            nodes.kill(2);
            soon.until(() -> !view.stateOf("orders", 0).equals(before));
            assertThat(view.brokers())
                    .as("the brokers with a session when the leader changes")
                    .containsExactly(1);
            Incident kill = soon.until(newest, incident -> incident.failoverMs().isPresent());
            assertThat(kill.savedMs().orElseThrow())
                    .isBetween(5_000L, kill.failoverMs().orElseThrow());
            String list = PeerProcess.regent("incidents", "-b", "127.0.0.1:" + nodes.portOf(1));
            System.out.println(list);
            assertThat(list).contains("false alarm", "Regent would have acted");
            assertThat(first.log() + second.log() + third.log()).doesNotContain("electing new leaders", "replacing it");
        }
    }
}
