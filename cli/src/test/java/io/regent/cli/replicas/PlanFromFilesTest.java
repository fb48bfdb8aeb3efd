package io.regent.cli.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.regent.cli.operations.CommandCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlanFromFilesTest {
    private static final String SIZES = """
            Querying brokers for log directories information
            Received log directory information from brokers 1,2
            {"brokers":[{"broker":1,"logDirs":[{"partitions":[
            {"partition":"a-b-0","size":100000000,"offsetLag":0,"isFuture":false},
            {"partition":"a-b-1","size":100000000,"offsetLag":0,"isFuture":false},
            {"partition":"a-b-1","size":900000000,"offsetLag":5,"isFuture":true}],"error":null,"logDir":"/one"},
            {"partitions":[],"error":"org.apache.kafka.common.errors.KafkaStorageException","logDir":"/two"}]},
            {"broker":2,"logDirs":[{"partitions":[{"partition":"a-b-0","size":7,"offsetLag":0,"isFuture":false},
            {"partition":"c-0","size":100000000,"offsetLag":0,"isFuture":false}],"error":null,"logDir":"/one"}]},
            {"broker":3,"logDirs":[{"partitions":[],"logDir":"/one","totalBytes":-1,"usableBytes":-1}]}],"version":1}
            """;

    @TempDir
    Path directory;

    private Path from;
    private Path out;

    @BeforeEach
    void writeAssignment() throws IOException {
        out = directory.resolve("plan.json");
        from = Files.writeString(directory.resolve("from.json"), """
                {"version":1,"partitions":[{"topic":"a-b","partition":0,"replicas":[1,2]},
                {"topic":"a-b","partition":1,"replicas":[2,1]},{"topic":"c","partition":0,"replicas":[1,2]}]}""");
    }

    @Test
    void aNewBrokerGetsItsShareAndTheFileIsTheSameEachTime() throws IOException {
        CommandCluster.Result run = plan("--brokers", "1,2,3", "--out", out.toString());
        String first = Files.readString(out);

        assertThat(run.exitCode()).isZero();
        assertThat(run.out())
                .containsPattern("3 +- +live +0 -> 2 ")
                .contains("Copies:  2 (lower bound 2)", "regent replicas apply " + out);
        plan("--brokers", "3,2,1", "--out", out.toString());
        assertThat(out).hasContent(first);
    }

    @Test
    void aBrokerThatIsLeftOutIsEmptiedAndSizesGiveBytesAndTime() throws IOException {
        JsonNode report = plan(
                        "--brokers",
                        "2:a,3:b",
                        "--sizes",
                        sizes(SIZES),
                        "--rate",
                        "10MB",
                        "--out",
                        out.toString(),
                        "--json")
                .json();

        assertThat(report.get("drain")).hasToString("[1]");
        assertThat(report.get("bytes").asLong()).isEqualTo(300_000_000);
        assertThat(report.get("seconds").asLong()).isEqualTo(30);
        assertThat(report.get("warnings")).hasToString("[\"The log directory /two of broker 1 has failed.\"]");
        assertThat(ReassignmentReader.proposed(out).entries())
                .hasSize(3)
                .noneMatch(each -> each.replicas().contains(1));
    }

    @Test
    void aFullDiskLeavesTheGoalUnmetAndTheFileIsStillWritten() throws IOException {
        String full = SIZES.replace(
                "\"totalBytes\":-1,\"usableBytes\":-1", "\"totalBytes\":1000000000,\"usableBytes\":160000000");
        CommandCluster.Result run =
                plan("--brokers", "1,2,3", "--drain", "1", "--sizes", sizes(full), "--out", out.toString());

        assertThat(run.exitCode()).isOne();
        assertThat(run.out()).contains("Not met: ");
        assertThat(ReassignmentReader.proposed(out).entries())
                .filteredOn(each -> each.replicas().contains(3))
                .hasSize(1);
    }

    @Test
    void onlyMatchingTopicsGetTheReplicationFactor() {
        plan("--brokers", "1,2,3", "--topics", "c", "--replication-factor", "3", "--out", out.toString());

        assertThat(ReassignmentReader.proposed(out).entries())
                .map(each -> each.partition() + " " + each.replicas().size())
                .containsExactly("c-0 3");
    }

    @Test
    void anEvenClusterGetsAValidEmptyPlan() {
        assertThat(plan("--brokers", "1,2", "--out", out.toString()).out()).contains("There is nothing to move.");
        assertThat(ReassignmentReader.proposed(out).entries()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --by count | --from needs --brokers
            --brokers 1,2,2 | broker 2 is named twice
            --brokers 1:a,2 | there is no rack for broker 2
            --brokers 1:a;2:b | is not an id, or an id and a rack
            --brokers 1,2 --drain 7 | --drain names the unknown broker 7
            --brokers 1,2 --drain , | --drain names no broker
            --brokers 1,2 --topics a | matches no topic
            --brokers 1,2 --topics * | is not a regular expression
            --brokers 1,2 --by size | --by size needs --sizes
            --brokers 1,2 --replication-factor 0 | --replication-factor must be between 1 and
            --brokers 1,2 --dir elsewhere | --from plans without a cluster
            """)
    void wrongOptionsAreNamedAndNothingIsWritten(String options, String message) {
        CommandCluster.Result run = plan(options, "--out=" + out);

        assertThat(run.exitCode()).isOne();
        assertThat(run.err()).contains(message);
        assertThat(out).doesNotExist();
    }

    @Test
    void thePlanDoesNotReplaceItsInput() {
        assertThat(plan("--brokers", "1,2", "--out", from.toString()).err()).contains("it is an input of this command");
    }

    @Test
    void sizesOfAnotherClusterAreRefused() throws IOException {
        assertThat(plan("--brokers", "1,2", "--sizes", sizes(SIZES.replace("\"partition\":\"", "\"partition\":\"x")))
                        .err())
                .contains("has the size of no partition");
    }

    private String sizes(String text) throws IOException {
        return Files.writeString(directory.resolve("sizes.txt"), text).toString();
    }

    private CommandCluster.Result plan(String... options) {
        return CommandCluster.runAsTyped("replicas plan --from " + from + " " + String.join(" ", options));
    }
}
