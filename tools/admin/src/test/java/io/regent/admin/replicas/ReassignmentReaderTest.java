package io.regent.admin.replicas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.common.CommandFailure;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReassignmentReaderTest {
    private static final String CLEAN = """
            {"version":1,"partitions":[
            {"topic":"a","partition":0,"replicas":[1,2],"from":[2,3]},
            {"topic":"b","partition":7,"replicas":[3]}
            ]}
            """;
    private static final List<String> ENTRIES = List.of("a-0 [2, 3] [1, 2]", "b-7 [] [3]");
    private static final String GENERATED = """
            [2026-01-05 10:00:00,000] WARN {a log line}
            Current partition replica assignment
            {"version":1,"partitions":[{"topic":"a","partition":0,"replicas":[9],"log_dirs":["/data"]}]}

            Proposed partition reassignment configuration
            """ + CLEAN;

    @TempDir
    Path directory;

    static Stream<Named<byte[]>> savedForms() {
        Map<String, String> typed = new TreeMap<>();
        typed.put("CR LF", CLEAN.replace("\n", "\r\n"));
        typed.put("CR", GENERATED.replace("\n", "\r"));
        typed.put("no last line end", CLEAN.strip());
        typed.put("pretty", CLEAN.replaceAll("[,{\\[]", "$0\n\t"));
        typed.put("byte order mark", "\ufeff" + CLEAN.replace("{\"version", "{\n\"version"));
        typed.put("a comment outside ASCII", "# für 5 €\n" + CLEAN);
        typed.put("trailing commas", CLEAN.replace("]}", ",],}").replace("}\n,]", "},\n]"));
        typed.put("comments", "# {\"old\":1}\n" + CLEAN.replace("},\n", "}, // why\n/* so */ # and\n") + "// end");
        typed.put("single quotes", CLEAN.replace('"', '\''));
        typed.put("unknown fields", CLEAN.replace("{\"", "{\"note\":{\"topic\":[1]},\""));
        typed.put("no version", CLEAN.replace("\"version\":1,", ""));
        typed.put("output of --generate", GENERATED);
        typed.put("output of --generate on one line", GENERATED.replace("\n", " "));
        typed.put("reordered", """
                {"partitions":[{"replicas":[3],"log_dirs":["any"],"partition":7,"topic":"b","from":null},
                {"from":[2,3],"topic":"a","replicas":[1,2],"partition":0}],"version":1}""");
        List<Named<byte[]>> forms = new ArrayList<>();
        typed.forEach((name, text) -> forms.add(Named.of(name, text.getBytes(StandardCharsets.UTF_8))));
        return forms.stream();
    }

    @ParameterizedTest
    @MethodSource("savedForms")
    void aFileAsPeopleSaveItReadsLikeTheCleanOne(byte[] bytes) throws IOException {
        assertThat(entries(ReassignmentReader.proposed(Files.write(directory.resolve("plan.json"), bytes))))
                .isEqualTo(ENTRIES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"x-UTF-16LE-BOM", "UTF-16", "UTF-16LE", "UTF-16BE", "ISO-8859-1", "windows-1251"})
    void aFileThatIsNotInUtf8IsRefused(String encoding) throws IOException {
        String comment = encoding.startsWith("UTF") ? "" : "// \u00a7 1\n";
        // The padding puts the second comment beyond what is decoded before the parser starts.
        for (String text : List.of(comment + CLEAN, CLEAN.replace("},\n", "}," + " ".repeat(50_000) + comment))) {
            Path file = Files.writeString(directory.resolve("plan.json"), text, Charset.forName(encoding));
            assertThatThrownBy(() -> ReassignmentReader.proposed(file))
                    .hasMessage(file + " is not text in UTF-8; save it as UTF-8");
        }
    }

    @Test
    void thePresentAssignmentIsTheFirstPartOfWhatKafkaGenerates() throws IOException {
        assertThat(entries(ReassignmentReader.current(file(GENERATED)))).containsExactly("a-0 [] [9]");
    }

    static Stream<Arguments> faults() {
        return Stream.of(
                Arguments.of("", "line 1, column 1: it is empty"),
                Arguments.of("topic,partition\n", "line 1, column 1: it has text, but no JSON object"),
                Arguments.of(
                        CLEAN.replace("\"b\"", "“b”"), "line 3, column 10: invalid JSON: Unexpected character ('“'"),
                Arguments.of(
                        CLEAN.replace("\"b\",\"partition\":7", "\"a\",\"partition\":0"),
                        "line 3, column 1: partition a-0 is listed twice; the other entry is at line 2, column 1"),
                Arguments.of(CLEAN.replace("[3]", "[3,3]"), "line 3, column 42: \"replicas\" names broker 3 twice"),
                Arguments.of(CLEAN.replace("[3]", "[-3]"), "line 3, column 40: a broker id must be between 0 and"),
                Arguments.of(
                        CLEAN.replace("[3]", "[\"3\"]"),
                        "line 3, column 40: a broker id must be a whole number without quotes, not \"3\""),
                Arguments.of(
                        CLEAN.replace("[3]", "[99999999999999999999]"),
                        "line 3, column 40: a broker id must be between"),
                Arguments.of(
                        CLEAN.replace("[3]", "[]"), "line 3, column 40: \"replicas\" must name at least one broker"),
                Arguments.of(
                        CLEAN.replace(",\"replicas\":[3]", ""), "line 3, column 1: this object has no \"replicas\""),
                Arguments.of(
                        CLEAN.replace("from", "form"),
                        "line 2, column 45: unknown field \"form\"; did you mean \"from\"?"),
                Arguments.of(
                        CLEAN.replace("[3]", "[3],\"replicas\":[4]"),
                        "line 3, column 53: invalid JSON: Duplicate field 'replicas'"),
                Arguments.of(
                        CLEAN.replace("[3]", "[3],\"log_dirs\":[\"/d\"]"),
                        "line 3, column 55: a plan cannot choose log directories"),
                Arguments.of(
                        CLEAN.replace("\"b\"", "\"\\u001b[2J\""),
                        "line 3, column 10: \"\\u001b[2J\" is not the name of a topic"),
                Arguments.of(CLEAN.replace(":1,", ":2,"), "line 1, column 12: \"version\" must be 1, not 2"),
                Arguments.of(
                        CLEAN.replace("[2,3]},", "[2,3]}]},"),
                        "line 2, column 60: unexpected ',' outside of a JSON object"),
                Arguments.of(CLEAN + CLEAN, "line 5, column 1: a second assignment begins here"),
                Arguments.of(GENERATED.replace(CLEAN, ""), "line 6, column 1: no JSON follows"),
                Arguments.of(
                        GENERATED.replace("[3]", "[3.5]").replace("\n", "\r\n"),
                        "line 8, column 40: a broker id must be a whole number"));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void aFaultIsNamedWithItsPlace(String text, String message) throws IOException {
        Path file = file(text);
        assertThatThrownBy(() -> ReassignmentReader.proposed(file))
                .isInstanceOf(CommandFailure.class)
                .hasMessageStartingWith(file + ", " + message);
    }

    @Test
    void aFileThatIsCutOffAnywhereIsRefused() throws IOException {
        for (int length = 0; length < CLEAN.strip().length(); length++) {
            Path file = file(CLEAN.substring(0, length));
            assertThatThrownBy(() -> ReassignmentReader.proposed(file))
                    .isInstanceOf(CommandFailure.class)
                    .hasMessageContaining(", column ")
                    .hasMessageNotContaining("Source");
        }
    }

    @Test
    void aDirectoryOrAMissingFileIsNamed() {
        assertThatThrownBy(() -> ReassignmentReader.proposed(directory))
                .hasMessage(directory + " is a directory, not a file");
        assertThatThrownBy(() -> ReassignmentReader.proposed(directory.resolve("none")))
                .hasMessageStartingWith("cannot read " + directory.resolve("none"));
    }

    @Test
    void aWrittenPlanIsReadWithAllItsFields() {
        Move move = new Move(
                new PartitionId("a", 3), new TopicId(1, 2), Replicas.of(1, 2), Replicas.of(3, 2), 5_000_000_000L);
        Path file = directory.resolve("plan.json");
        PlanWriter.write(file, List.of(move), new TreeSet<>(Set.of(1)));

        Reassignment read = ReassignmentReader.proposed(file);
        assertThat(read.drain()).containsOnlyKeys(1);
        assertThat(read.entries())
                .map(each -> new Move(each.partition(), each.topicId(), each.from(), each.replicas(), each.bytes()))
                .containsExactly(move);
        assertThat(directory.toFile().list()).containsExactly("plan.json");
    }

    private Path file(String text) throws IOException {
        return Files.writeString(directory.resolve("plan.json"), text);
    }

    private static List<String> entries(Reassignment read) {
        return read.entries().stream()
                .map(each -> each.partition() + " " + each.from() + " " + each.replicas())
                .toList();
    }
}
