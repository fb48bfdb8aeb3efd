package io.regent.broker.api.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.regent.broker.api.report.TagSamples.Sample;
import io.regent.metadata.RegentTag;
import io.regent.testing.ProjectFiles;
import io.regent.testing.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Regent's own tagged fields keep the numbers and the encodings that the released jars have. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PromisedTagsTest {
    private static final String TABLE = "tagged-fields.txt";

    /** Finds where a field is created, with the expression for its number. */
    private static final Pattern CREATION =
            Pattern.compile("new (?:[\\w.]+\\.)?RawTaggedField\\(\\s*([^,]*),|RawTaggedField::new");

    // This test runs first, because it appends the lines of new tags, which the others read.
    @Test
    @Order(1)
    void thisBuildWritesThePromisedNumbersAndBytes() {
        Tables.of(getClass(), TABLE)
                .check(TagSamples.all().stream().map(Sample::line).toList());
    }

    @Test
    void thisBuildReadsThePromisedBytesWithTheirMeaning() {
        Map<String, Sample<?>> samples =
                TagSamples.all().stream().collect(Collectors.toMap(Sample::name, sample -> sample));

        assertThat(Tables.lines(getClass(), TABLE)).allSatisfy(line -> {
            List<String> words = Splitter.on(' ').splitToList(line);
            Sample<?> sample = samples.get(words.get(0) + " " + words.get(1));
            byte[] bytes = HexFormat.of().parseHex(words.get(3).replaceAll("[\\[\\]]", ""));

            assertThat(sample.read(new RawTaggedField(Integer.parseInt(words.get(2)), bytes)))
                    .isEqualTo(sample.meaning());
        });
    }

    @Test
    void everyTagHasASampleWithItsNumberForEachMessageThatCarriesIt() {
        assertThat(TagSamples.all())
                .map(sample -> sample.line().replaceFirst(" \\[.*", ""))
                .as("the samples in TagSamples, compared with RegentTag")
                .containsExactlyInAnyOrderElementsOf(Stream.of(RegentTag.values())
                        .flatMap(tag -> messagesOf(tag).map(message -> tag + " " + message + " " + tag.number()))
                        .toList());
    }

    private static Stream<String> messagesOf(RegentTag tag) {
        return switch (tag.direction()) {
            case REQUEST -> Stream.of(tag.request() + "Request");
            case RESPONSE -> Stream.of(tag.request() + "Response");
            case BOTH -> Stream.of(tag.request() + "Request", tag.request() + "Response");
        };
    }

    @Test
    void numbersAreUniqueWithinARequestAndItsResponse() {
        assertThat(Stream.of(RegentTag.values()).map(tag -> tag.request() + " " + tag.number()))
                .doesNotHaveDuplicates();
    }

    @Test
    void retiredNumbersAreNotReused() {
        assertThat(Stream.of(RegentTag.values()).map(tag -> tag.request() + " " + tag.number()))
                .doesNotContain(
                        "ApiVersions 20001",
                        "ApiVersions 20002",
                        "ApiVersions 20003",
                        "ListOffsets 20305",
                        "ListOffsets 20306");
    }

    @Test
    void theProductCreatesTaggedFieldsOnlyWithTheNumbersOfRegentTag() throws IOException {
        List<String> creations = new ArrayList<>();
        List<String> foreign = new ArrayList<>();
        for (Path file : ProjectFiles.inAllModules("src/main/java")) {
            String source = Files.readString(file);
            if (source.contains("RawTaggedField")) {
                for (MatchResult creation : CREATION.matcher(source).results().toList()) {
                    creations.add(creation.group());
                    if (creation.group(1) == null || !isNumberOfRegentTag(creation.group(1), source)) {
                        foreign.add(file.getFileName() + ": " + creation.group());
                    }
                }
            }
        }
        assertThat(creations).isNotEmpty();
        assertThat(foreign).isEmpty();
    }

    /** Whether the expression is the number of a constant of {@link RegentTag}, or of a variable of that type. */
    private static boolean isNumberOfRegentTag(String expression, String source) {
        String tag = expression.replaceFirst("\\.number\\(\\)$", "");
        return !tag.equals(expression)
                && (tag.startsWith("RegentTag.")
                        || source.contains("RegentTag." + tag + ";")
                        || source.contains("RegentTag " + tag));
    }
}
