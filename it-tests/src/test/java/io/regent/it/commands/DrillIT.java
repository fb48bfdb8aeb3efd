package io.regent.it.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.PeerProcess;
import io.regent.local.cluster.NodeName;
import io.regent.local.process.NodeProcess;
import io.regent.local.process.ProcessTable;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The drill command: no acknowledged record is lost, whichever broker is killed and however its death is detected. */
@Tag("thorough")
class DrillIT {

    private static final int LONG_SESSION_MS = 40_000;

    /**
     * The default rate resolves gaps of 20 ms, and keeps a core busy for that. Drills that need no such resolution take
     * this one. The power cuts keep the default, so that many requests are under way.
     */
    private static final String LOW_RATE = "--rate=48";

    /** How soon writes continue depends on the machine. */
    private static final String LONG_OUTAGE = "--expect=2m";

    /** On a busy machine, a broker may need minutes to start and to catch up under load. */
    private static final String LONG_RECOVERY = "--timeout=5m";

    /** A silent fault otherwise lasts until clients with default settings time out, after 30 seconds or more. */
    private static final String NO_APPLICATIONS = "--no-applications";

    /** Each start of a broker opens all logs. The tutorial's drill keeps the default of 50. */
    private static final String FEW_OFFSETS_PARTITIONS = "--override=offsets.topic.num.partitions=6";

    /** The system's message for a refused connection depends on the locale; {@code .ci/run} installs this one. */
    private static final Map<String, String> GERMAN = Map.of("LC_ALL", "de_DE.UTF-8");

    @Test
    void killedControllersAreReplacedBeforeTheirSessionsEndAndLoseNothingOnAGermanSystemToo(@TempDir Path directory)
            throws Exception {
        Path html = directory.resolve("report.html");
        Path json = directory.resolve("figures.json");
        // A client pings after a third of the timeout, so its session outlasts its death by the other two.
        int limitMs = LONG_SESSION_MS * 2 / 3;
        String report = PeerProcess.regent(
                GERMAN,
                "drill",
                "--expect=" + limitMs,
                LONG_RECOVERY,
                LOW_RATE,
                sessionTimeout(LONG_SESSION_MS),
                "--kills",
                "2",
                FEW_OFFSETS_PARTITIONS,
                "--pause",
                "1",
                "--transactions",
                "--override=transaction.state.log.num.partitions=6",
                "--past=partitions=10,bytes=1MB,commits=600",
                "--json=" + json,
                "--html=" + html);
        assertThat(report)
                .contains("a past of 10 partitions")
                .containsPattern("Pause of commits, ms +[1-9]")
                .containsPattern("Pause of fetches, ms +[1-9]")
                .containsPattern("Pause of transactions, ms +[1-9]");
        JsonNode figures = new ObjectMapper().readTree(json.toFile());
        assertThat(figures.findValues("longestGapMs")).isNotEmpty().allMatch(gap -> gap.doubleValue() < limitMs);
        assertThat(figures.at("/applications/0/rounds")).hasSize(2).allSatisfy(round -> {
            assertThat(round.get("offsetsBack").asLong()).isZero();
            assertThat(round.get("resumed").asBoolean()).isTrue();
        });
        assertThat(report).containsPattern("committed +[1-9]").containsPattern("aborted +[1-9]");
        assertThat(List.of(report, Files.readString(html)))
                .allMatch(text -> text.contains("Each order was processed exactly once"));
        assertThat(report)
                .contains("Kill 2 of 2", "elected", "in the ISR", "leaders back", "Nothing acknowledged was lost.");
        assertThat(report).containsPattern("lost\\s+0").containsPattern("duplicated\\s+0");
    }

    @Test
    void aKilledLeaderLosesNothingWhenDeathsAreDetectedByTheSessionOnly() throws Exception {
        String report = PeerProcess.regent(
                "drill",
                "--pause=1",
                "--victim=leader",
                LONG_OUTAGE,
                LONG_RECOVERY,
                LOW_RATE,
                NO_APPLICATIONS,
                FEW_OFFSETS_PARTITIONS,
                "--override=regent.failure.detection=session",
                sessionTimeout(6_000));

        assertThat(report).contains("Nothing acknowledged was lost.").containsPattern("duplicated\\s+0");
    }

    @Test
    void aSecuredClusterLosesNothingInAKillOrACutByProxiesAndItsReportsSaySo(@TempDir Path directory) throws Exception {
        Path plan = Files.writeString(
                directory.resolve("secure.drill"),
                "--secure --pause 1 --expect 2m --group-protocol consumer\nkill\ncut --victim controller");
        Path json = directory.resolve("figures.json");
        Path html = directory.resolve("report.html");
        String report = PeerProcess.run(
                        PeerProcess.regentCommand(
                                List.of("-Dregent.no.namespaces=true"),
                                "drill",
                                LOW_RATE,
                                LONG_RECOVERY,
                                NO_APPLICATIONS,
                                FEW_OFFSETS_PARTITIONS,
                                "--plan=" + plan,
                                "--json=" + json,
                                "--html=" + html),
                        "")
                .succeeded();

        assertThat(report).contains("Nothing acknowledged was lost.");
        assertThat(report)
                .contains("No member lost a partition, and no assignment was lost.")
                .doesNotContain("never changed");
        assertThat(Files.readString(json)).contains("\"secured\" : true");
        assertThat(List.of(report, Files.readString(json), Files.readString(html)))
                .allSatisfy(text -> assertThat(text)
                        .contains("secured by SASL_SSL with SCRAM-SHA-512")
                        .doesNotContain("LoginModule"));
    }

    /** Faults share a drill, because the start of a cluster costs several times as much as a fault. */
    @ParameterizedTest
    @ValueSource(strings = {"stop restart hang session znode cut cut-zookeeper", "zookeeper host reassign disk"})
    void theClusterHealsFromEachFaultAndLosesNothing(String faults, @TempDir Path directory) throws Exception {
        List<String> lines = List.of(faults.split(" "));
        Path plan = Files.write(directory.resolve("faults.drill"), lines);

        String report = PeerProcess.regent(
                "drill",
                "--plan=" + plan,
                "--pause=1",
                LONG_OUTAGE,
                LONG_RECOVERY,
                LOW_RATE,
                NO_APPLICATIONS,
                FEW_OFFSETS_PARTITIONS);

        assertThat(report)
                .contains(lines.stream().map(fault -> fault + ": as expected").toList())
                .contains("Nothing acknowledged was lost.")
                .containsPattern("duplicated\\s+0");
    }

    @Tag("long")
    @Tag("alone")
    @Test
    void aStopLosesNothingWithAcksOne(@TempDir Path directory) throws Exception {
        Path json = directory.resolve("figures.json");

        String report = PeerProcess.regent(
                "drill",
                "--fault=stop",
                "--acks=1",
                "--pause=1",
                "--expect=60000",
                LOW_RATE,
                NO_APPLICATIONS,
                "--json=" + json);

        assertThat(report)
                .contains("with acks=1", "Nothing acknowledged was lost.")
                .doesNotContain("idempotent");
        assertThat(Files.readString(json)).contains("\"acks\" : \"1\"");
    }

    @Tag("long")
    @Test
    void aSecuredClusterRestartsByTheProbeAndInMaintenance(@TempDir Path directory) throws Exception {
        Path plan =
                Files.writeString(directory.resolve("restart.drill"), "restart --by probe\nrestart --by maintenance");

        assertThat(PeerProcess.regent("drill", "--plan=" + plan, "--secure", "--pause=1", "--expect=60000", LOW_RATE))
                .contains(
                        "passes its in-sync probe",
                        "has left maintenance",
                        "Restart of all brokers",
                        "Nothing acknowledged was lost.");
    }

    @Tag("long")
    @Test
    void theClusterHealsOverASlowZooKeeperAndLosesNothing(@TempDir Path directory) throws Exception {
        theClusterHealsFromEachFaultAndLosesNothing("slow-zookeeper", directory);
    }

    /** The drill's exit code judges the plan, the broker, the throttles and the rate, which a busy machine misses. */
    @Tag("long")
    @Tag("alone")
    @Test
    void aDrainEndsAtItsRateThoughTheControllerIsKilledTwice() throws Exception {
        String report =
                PeerProcess.regent("drill", "--fault=drain", "--pause=0", "--expect=60000", LOW_RATE, NO_APPLICATIONS);

        assertThat(report)
                .containsPattern("Controllers killed meanwhile +2")
                .containsPattern("Replicas left on the broker +0")
                .containsPattern("Throttles left +0")
                .contains("drain: as expected", "is released", "Nothing acknowledged was lost.");
    }

    @Tag("long")
    @Tag("alone")
    @Test
    void aSecuredClusterIsDrainedTwiceAndThenLosesItsLastBroker(@TempDir Path directory) throws Exception {
        Path plan = Files.writeString(
                directory.resolve("drain.drill"),
                "--secure --pause 1 --expect 60000\ndrain --kills 2\nkill --victim 4");
        Path json = directory.resolve("figures.json");
        Path html = directory.resolve("report.html");

        String report =
                PeerProcess.regent("drill", NO_APPLICATIONS, "--plan=" + plan, "--json=" + json, "--html=" + html);

        assertThat(report).contains("Drain 2 of 2", "Kill 1 of 1", "Nothing acknowledged was lost.");
        assertThat(Files.readString(json)).contains("\"measuredBytesPerSecond\"", "\"throttlesLeft\" : 0");
        assertThat(Files.readString(html)).contains("Measured rate");
    }

    /** These faults share a drill, because both need nodes with an agent, which start slowly. */
    @Test
    void aStalledDiskAndSingleAndStaggeredPowerCutsLoseNothingWhileReplicasAreWhole(@TempDir Path directory)
            throws Exception {
        Path plan = Files.writeString(
                directory.resolve("power.drill"),
                "stall --expect 2m\npower --expect 2m\npower --victims 3 --stagger 500 --damaged 1");

        assertThat(PeerProcess.regent(
                        "drill",
                        "--plan=" + plan,
                        "--pause=1",
                        LONG_RECOVERY,
                        NO_APPLICATIONS,
                        FEW_OFFSETS_PARTITIONS,
                        sessionTimeout(6_000)))
                .contains("stall: as expected", "500 ms apart", "tails lost", "Nothing acknowledged was lost.")
                .containsPattern("duplicated\\s+0");
    }

    @Test
    @Tag("long")
    void recordsThatAllReplicasLoseAreNotBlamedOnTheFailover() throws Exception {
        PeerProcess.Result result = PeerProcess.run(
                PeerProcess.regentCommand(
                        List.of(),
                        "drill",
                        "--fault=power",
                        "--victims=3",
                        "--pause=1",
                        NO_APPLICATIONS,
                        sessionTimeout(6_000)),
                "");

        assertThat(result.output())
                .contains("no system could keep them. The failover lost none.")
                .doesNotContain("gave up");
        assertThat(result.exitCode()).isEqualTo(1);
    }

    /** ZooKeeper elects another leader only if the cut also silences the ports between its servers. */
    @Test
    @Tag("long")
    void withoutNamespacesProxiesCutOffAHostWithZooKeepersLeader() throws Exception {
        List<String> command = PeerProcess.regentCommand(
                List.of("-Dregent.no.namespaces=true"),
                "drill",
                "--fault=host",
                "--by=cut",
                "--victim=both",
                LOW_RATE,
                NO_APPLICATIONS,
                "--pause=1",
                "--expect=60000");

        assertThat(PeerProcess.run(command, "").succeeded())
                .contains(
                        "connected by proxies",
                        "ZK elected",
                        "ZK writable",
                        "leaders moved",
                        "Nothing acknowledged was lost.");
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void nineSecuredBrokersLoseEachKindOfRackAndNoRecord(@TempDir Path directory) throws Exception {
        Path plan = Files.writeString(
                directory.resolve("zone.drill"),
                "--secure --brokers 9 --pause 1 --expect 60000\nzone --by cut --victim each --kills 3\nzone --victim both");

        assertThat(PeerProcess.regent("drill", "--plan=" + plan, NO_APPLICATIONS))
                .contains("Zone 3 of 3", "ZK elected", "Nothing acknowledged was lost.");
    }

    @Test
    void aDrillThatIsKilledLeavesNoProcessAndNoClusterBehind(@TempDir Path directory) throws Exception {
        List<String> command = PeerProcess.regentCommand(
                List.of("-Djava.io.tmpdir=" + directory),
                "drill",
                "--fault=hang",
                "--pause=0",
                LOW_RATE,
                NO_APPLICATIONS,
                FEW_OFFSETS_PARTITIONS);
        Process drill = new ProcessBuilder(command).redirectErrorStream(true).start();
        List<NodeProcess> nodes;
        try (BufferedReader output = drill.inputReader()) {
            assertThat(output.lines().anyMatch(line -> line.contains("is paused")))
                    .isTrue();
            nodes = drill.children().map(NodeProcess::of).toList();
        } finally {
            drill.destroyForcibly();
        }
        // ZooKeeper, the brokers, and the shell that deletes their files.
        assertThat(nodes).hasSize(5);
        await().atMost(ItCluster.TIMEOUT)
                .until(() -> nodes.stream()
                        .noneMatch(node -> ProcessTable.stateOf(node).alive()));
        assertThat(directory).isDirectoryNotContaining("glob:**/regent-*");
    }

    /** The command ends just before the broker dies, as one does that kills through another host. */
    @Tag("long")
    @Test
    void writesBeforeTheEffectOfASlowKillCommandAreNoRecovery() throws Exception {
        try (ItCluster own = ItCluster.start(3, Map.of())) {
            long pid = own.local().pidOf(NodeName.broker(2));

            String report = PeerProcess.regent(
                    "drill",
                    "--bootstrap-server=" + own.bootstrap(),
                    "--victim=2",
                    "--kill-command=sleep 3; (sleep 0.3; kill -9 " + pid + ") >/dev/null 2>&1 &",
                    "--pause=1",
                    "--expect=60000",
                    NO_APPLICATIONS);

            assertThat(report.lines().filter(line -> line.matches(".* ms +(noticed|writable) .*")))
                    .first()
                    .asString()
                    .contains("noticed");
        }
    }

    private static String sessionTimeout(int timeoutMs) {
        return "--override=zookeeper.session.timeout.ms=" + timeoutMs;
    }

    @Test
    void aDrillThatIsInterruptedLeavesNoTopicInTheUsersCluster() throws Exception {
        try (ItCluster own = ItCluster.start(1, Map.of());
                Admin admin = own.admin()) {
            List<String> command = PeerProcess.regentCommand(
                    List.of(),
                    "drill",
                    "--bootstrap-server=" + own.bootstrap(),
                    "--kill-command=false",
                    "--replication-factor=1",
                    "--min-insync-replicas=1",
                    "--transactions",
                    "--pause=600");
            Process drill =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            try (BufferedReader output = drill.inputReader()) {
                assertThat(output.lines().anyMatch(line -> line.startsWith("Transactions")))
                        .isTrue();
                drill.destroy();
                assertThat(drill.onExit()).succeedsWithin(ItCluster.TIMEOUT);
            } finally {
                drill.destroyForcibly();
            }
            await().atMost(ItCluster.TIMEOUT)
                    .until(() -> admin.listTopics().names().get(), Set::isEmpty);
        }
    }
}
