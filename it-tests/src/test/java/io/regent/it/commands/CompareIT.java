package io.regent.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.NodeArguments;
import io.regent.it.fixtures.PeerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The compare command without a subcommand, {@code compare groups}, and the workloads of {@code compare traffic}. */
@Tag("long")
class CompareIT {
    @TempDir
    private Path directory;

    private JsonNode compare(String... options) throws Exception {
        Path json = directory.resolve("figures.json");
        Path html = directory.resolve("report.html");
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        String[] arguments = Stream.concat(Stream.of("compare", "--json=" + json, "--html=" + html), Stream.of(options))
                .toArray(String[]::new);
        NodeArguments.use();

        String output = PeerProcess.run(
                        PeerProcess.regentCommand(List.of("-Djava.io.tmpdir=" + temporary), arguments), "")
                .succeeded();

        assertThat(output)
                .containsPattern("1 of \\d+ +about \\d+ \\w+ left")
                .contains("Nothing acknowledged was lost.");
        assertThat(html).content().contains("What would KRaft change?");
        assertThat(temporary).isEmptyDirectory();
        return new ObjectMapper().readTree(json.toFile()).get("systems");
    }

    private static void wentThroughAFailover(JsonNode system) {
        for (String figure : List.of("/startMs", "/brokersResidentMb", "/drills/controller-killed/electedMs")) {
            assertThat(system.at(figure).asLong()).as(figure).isPositive();
        }
        assertThat(system.at("/metadata/1/epoch").asInt())
                .isGreaterThan(system.at("/metadata/0/epoch").asInt());
        assertThat(system.at("/metadata/1/leaderEpochs")).hasSize(12).anyMatch(epoch -> epoch.asInt() > 0);
    }

    @Test
    void regentIsMeasuredAndTheUsersClusterIsOnlyRead() throws Exception {
        try (ItCluster own = ItCluster.start(1, Map.of());
                Admin admin = own.admin()) {
            JsonNode systems = compare(
                    "--only=regent",
                    "--drills=controller-killed",
                    "--against=" + own.bootstrap(),
                    "--zookeeper=" + own.local().zooKeeperConnect());

            wentThroughAFailover(systems.get(0));
            assertThat(systems.at("/1/election/kind").asText()).isEqualTo("regent");
            assertThat(systems.at("/1/metadata/0/epoch").asInt())
                    .isEqualTo(own.controller().epoch());
            assertThat(systems.at("/1/drills")).isEmpty();
            assertThat(admin.listTopics().names().get()).isEmpty();
        }
    }

    @Test
    void aWorkloadIsMeasuredOnRegentKafkaAndTheFloor() throws Exception {
        Path json = directory.resolve("figures.json");
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        NodeArguments.use();

        String output = PeerProcess.run(
                        PeerProcess.regentCommand(
                                List.of("-Djava.io.tmpdir=" + temporary),
                                "compare",
                                "traffic",
                                "--workload=small-1",
                                "--warm-up=0",
                                "--seconds=1",
                                "--json=" + json,
                                "--kafka-home=" + PeerProcess.libraries("kafka-3.9")),
                        "")
                .succeeded();

        assertThat(output).contains("Everything that was acknowledged is stored on every replica.");
        JsonNode workload = new ObjectMapper().readTree(json.toFile()).at("/workloads/0");
        assertThat(workload.get("systems")).hasSize(3).allSatisfy(system -> {
            assertThat(system.get("cpuMicros").asDouble()).isPositive();
            assertThat(system.get("storedRecords").asLong()).isPositive();
        });
        assertThat(workload.at("/ratios/cpuMicros").asDouble()).isPositive();
        assertThat(workload.get("comparisons"))
                .filteredOn(ratio -> ratio.get("figure").asText().equals("cpuMicros"))
                .hasSize(2)
                .allSatisfy(ratio -> assertThat(ratio.get("median").asDouble())
                        .isBetween(
                                ratio.get("lowerQuartile").asDouble(),
                                ratio.get("upperQuartile").asDouble()));
        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    void openMessagingIsMeasuredWhileRetentionDeletesAndOnTheFloor() throws Exception {
        Path json = directory.resolve("figures.json");
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        NodeArguments.use();

        PeerProcess.run(
                        PeerProcess.regentCommand(
                                List.of("-Xmx1g", "-Djava.io.tmpdir=" + temporary),
                                "compare",
                                "traffic",
                                "--workload=openmessaging",
                                "--only=regent,floor",
                                "--warm-up=0",
                                "--seconds=5",
                                "--json=" + json),
                        "")
                .succeeded();

        JsonNode systems = new ObjectMapper().readTree(json.toFile()).at("/workloads/0/systems");
        assertThat(systems.at("/0/deletedPercent").asDouble()).isPositive();
        assertThat(systems.get(0).fieldNames()).toIterable().contains("loadCores", "bufferWaitPercent");
        assertThat(systems).hasSize(2).allSatisfy(system -> {
            assertThat(system.get("cpuMicros").asDouble()).isPositive();
            assertThat(system.get("storedRecords").asLong()).isPositive();
        });
        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    @Tag("alone")
    void theBeansOfALargeTopicDoNotCountAsTheMemoryOfItsGroup() throws Exception {
        Path json = directory.resolve("figures.json");
        NodeArguments.use();

        PeerProcess.run(
                        PeerProcess.regentCommand(
                                List.of(),
                                "compare",
                                "groups",
                                "--members=2",
                                "--partitions=3000",
                                "--groups=2",
                                "--hold=5",
                                "--json=" + json,
                                "--kraft-home=" + PeerProcess.libraries("kafka-4")),
                        "")
                .succeeded();

        // The beans of 3,000 partitions take over 20 MB.
        JsonNode regent = new ObjectMapper().readTree(json.toFile()).get(0);
        assertThat(regent.get("name").asText()).isEqualTo("Regent");
        assertThat(regent.at("/addedHeapKb/0").asLong(Long.MAX_VALUE)).isLessThan(10_000);
    }

    @Test
    void bothModesOfKafkaShowWhereTheyWriteTheirEpochs() throws Exception {
        Path kafka = PeerProcess.libraries("kafka-3.9");

        JsonNode systems = compare(
                "--only=zookeeper,kraft",
                "--drills=controller-killed,hang",
                "--kafka-home=" + kafka,
                "--kraft-home=" + kafka);

        assertThat(systems).hasSize(2).allSatisfy(CompareIT::wentThroughAFailover);
        assertThat(systems.at("/0/metadata/1/store").asText()).isEqualTo("ZooKeeper");
        assertThat(systems.at("/1/metadata/1/voters").findValuesAsText("id")).containsExactly("1", "2", "3");
        // Only the next leader of the quorum can move partitions: a drill that sees it later has waited for the hung
        // one itself.
        assertThat(systems.at("/1/drills/hang/electedMs").asLong())
                .isPositive()
                .isLessThan(systems.at("/1/drills/hang/waitedMs").asLong());
    }
}
