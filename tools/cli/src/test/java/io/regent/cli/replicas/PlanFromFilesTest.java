package io.regent.cli.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.regent.admin.replicas.PlanWriter;
import io.regent.admin.replicas.Reassignment;
import io.regent.admin.replicas.ReassignmentReader;
import io.regent.cli.operations.CommandCluster;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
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
        CommandCluster.Result run = plan("--brokers", "1,2,3", "--output", out.toString());
        String first = Files.readString(out);

        assertThat(run.exitCode()).isZero();
        assertThat(run.out())
                .containsPattern("3 +- +live +0 -> 2 ")
                .contains("Copies:  2 (lower bound 2)", "regent replicas apply " + out);
        plan("--brokers", "3,2,1", "--output", out.toString());
        assertThat(out).hasContent(first);
    }

    @Test
    void aBrokerThatIsLeftOutIsEmptiedButNotMarkedAndSizesGiveBytesAndTime() throws IOException {
        JsonNode report = plan(
                        "--brokers",
                        "2:a,3:b",
                        "--sizes",
                        sizes(SIZES),
                        "--rate",
                        "10MB",
                        "--output",
                        out.toString(),
                        "--json")
                .json();

        assertThat(report.get("drain")).isEmpty();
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
                plan("--brokers", "1,2,3", "--drain", "1", "--sizes", sizes(full), "--output", out.toString());

        assertThat(run.exitCode()).isOne();
        assertThat(run.out()).contains("Not met: ");
        assertThat(ReassignmentReader.proposed(out).entries())
                .filteredOn(each -> each.replicas().contains(3))
                .hasSize(1);
    }

    @Test
    void onlyMatchingTopicsGetTheReplicationFactor() {
        plan("--brokers", "1,2,3", "--topic", "c", "--replication-factor", "3", "--output", out.toString());

        assertThat(ReassignmentReader.proposed(out).entries())
                .map(each -> each.partition() + " " + each.replicas().size())
                .containsExactly("c-0 3");
    }

    /** Brokers 1 to 3 hold an old topic, and orders is even over brokers 1 to 6. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3 | --topic orders --replication-factor 2 | 0  | 4 4 4 4 4 4
            2 | --topic orders --replication-factor 3 | 12 | 6 6 6 6 6 6
            3 | --topic orders                        | 0  | 6 6 6 6 6 6
            3 | --topic orders --rebalance            | 18 | 0 0 0 12 12 12
            2 | --exclude-topic old --replication-factor 3 | 12 | 6 6 6 6 6 6
            3 | --drain 7                              | 3  | 36 36 36 7 7 7 0
            """)
    void aPlanCopiesOnlyWhatWasAskedForAndKeepsItsTopicsSpread(int factor, String options, int copies, String spread)
            throws IOException {
        List<Move> layout = new ArrayList<>();
        IntStream.range(0, 30).forEach(number -> layout.add(at("old", number, IntStream.of(1, 2, 3))));
        IntStream.range(0, 12)
                .forEach(number -> layout.add(at(
                        "orders",
                        number,
                        IntStream.range(number, number + factor).map(i -> i % 6 + 1))));
        IntStream.range(0, options.contains("7") ? 3 : 0)
                .forEach(number -> layout.add(at("small", number, IntStream.of(7))));
        PlanWriter.write(from, layout, new TreeSet<>());

        JsonNode report =
                plan("--brokers 1,2,3,4,5,6 --json", options).exitsWith(0).json();

        assertThat(report.get("copies").asInt()).isEqualTo(copies);
        assertThat(String.join(" ", report.findValuesAsText("chosenReplicas"))).isEqualTo(spread);
    }

    private static Move at(String topic, int number, IntStream brokers) {
        Replicas replicas = Replicas.of(brokers.toArray());
        return new Move(new PartitionId(topic, number), TopicId.NONE, replicas, replicas, 0);
    }

    @Test
    void theReportNamesTheExcludedTopicsAndWhatThePatternSeemsToMiss() {
        assertThat(plan("--brokers 1,2,3 --exclude-topic", "c|a*|typo")
                        .exitsWith(0)
                        .out())
                .contains(
                        "Excluded: 1 topic\n  c\n",
                        "'a*' does not match a-b; for that, write 'a.*'",
                        "'typo' matches no topic")
                .doesNotContain("'c'");
    }

    @Test
    void aSuccessorTakesThePlacesOfABrokerExceptInExcludedTopics() {
        assertThat(plan("--brokers 1,2,3,4 --replace 1:4 --exclude-topic c --output", out.toString())
                        .exitsWith(0)
                        .out())
                .contains("Broker 1 keeps 1 replica");
        Reassignment file = ReassignmentReader.proposed(out);
        assertThat(file.entries())
                .map(each -> each.partition() + " " + each.replicas())
                .containsExactly("a-b-0 [4, 2]", "a-b-1 [2, 4]");
        assertThat(file.drain()).isEmpty();
    }

    @Test
    void aRateThatLooksLikeBitsIsRefused() {
        assertThat(plan("--brokers 1,2 --rate 100Mb").exitsWith(1).err()).contains("may mean bits");
        assertThat(plan("--brokers 1,2 --rate 100MB").err()).isEmpty();
    }

    @Test
    void anEvenClusterGetsAValidEmptyPlan() {
        assertThat(plan("--brokers", "1,2", "--output", out.toString()).out()).contains("There is nothing to move.");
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
            --brokers 1,2 --topic a | matches no topic
            --brokers 1,2 --topic * | is not a regular expression
            --brokers 1,2 --exclude-topic a | matches no topic
            --brokers 1,2 --replace 1 | is not OLD:NEW
            --brokers 1,2 --replace 1:9 | --replace names broker 9
            --brokers 1,2 --replace 1:1 | cannot move replicas to broker 1
            --brokers 1,2 --accept all | is not refused-writes, overload or full-disks
            --brokers 1,2 --by size | --by size needs --sizes
            --brokers 1,2 --replication-factor 0 | --replication-factor must be between 1 and
            --brokers 1,2 --dir elsewhere | --from plans without a cluster
            """)
    void wrongOptionsAreNamedAndNothingIsWritten(String options, String message) {
        CommandCluster.Result run = plan(options, "--output=" + out);

        assertThat(run.exitCode()).isOne();
        assertThat(run.err()).contains(message);
        assertThat(out).doesNotExist();
    }

    @Test
    void thePlanDoesNotReplaceItsInput() {
        assertThat(plan("--brokers", "1,2", "--output", from.toString()).err())
                .contains("it is an input of this command");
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

    @Test
    void theTableShowsTheSkewOfTheChosenTopics() {
        assertThat(plan("--brokers 1,2,3 --topic c --replication-factor 3").out())
                .contains("CHOSEN REPLICAS")
                .containsPattern("(?m)^1 .* 3 -> 3 .* 1 -> 1$")
                .containsPattern("(?m)^3 .* 0 -> 1$");
        assertThat(plan("--brokers 1,2,3").out()).doesNotContain("CHOSEN");
    }

    @Test
    void aReplicaThatTheSizesShowToBeInAFailedDirectoryIsReplaced() throws IOException {
        plan("--brokers 1,2,3 --replication-factor 2 --sizes", sizes(SIZES), "--output", out.toString())
                .exitsWith(0);

        assertThat(ReassignmentReader.proposed(out).entries())
                .map(each -> each.partition() + " " + each.replicas())
                .containsExactly("c-0 [3, 2]");
    }
}
