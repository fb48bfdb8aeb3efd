package io.regent.admin.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import io.regent.admin.common.SavedText;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OffsetFileTest {
    private static final Map<TopicPartition, Long> OFFSETS =
            Map.of(new TopicPartition("a", 0), 1234L, new TopicPartition("b", 1), 0L);

    private final OffsetFile file = new OffsetFile("file");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "=1+1",
                "+1",
                "-1",
                "@A1",
                "  =1",
                "\t=1",
                "\r=1",
                "a\n=1",
                "a;=1;",
                "a\"; \"=1",
                "'=1+1",
                "=ö%20,|",
                "text:%41",
                "g"
            })
    void noNameBecomesAFormulaAndAllSurviveASpreadsheet(String group) {
        var offsets = Map.of(new TopicPartition("-A1", 0), 1L, new TopicPartition("a", 0), 2L);
        for (List<String> lines : List.of(OffsetFile.linesOf(group, offsets), OffsetFile.linesOf(offsets))) {
            assertThat(String.join("\n", lines)).doesNotContainPattern("(?m)(^|[,;\t])[ \"']*[-=+@\t\r]");
            List<String> savedAgain = lines.stream()
                    .map(line -> line.replace("\"", "").replace(',', ';'))
                    .toList();
            assertThat(file.parse(lines, Set.of(group))).isEqualTo(Map.of(group, offsets));
            assertThat(file.parse(savedAgain, Set.of(group))).isEqualTo(Map.of(group, offsets));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"=1+1", "'=1+1", "text:=1+1", "text:%41"})
    void aNameInAFileOfKafkasToolIsTakenLiterally(String group) {
        assertThat(file.parse(List.of('"' + group + "\",-a,0,1"), Set.of()))
                .isEqualTo(Map.of(group, Map.of(new TopicPartition("-a", 0), 1L)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            my-app | a-b | my-app,a-b,0,1
            a=b@c  | a   | "a=b@c",a,0,1
            my-app | -a  | my-app,text:-a,0,1
            =1+1   | a   | text:=1+1,text:a,0,1
            """)
    void onlyLinesWithAFormulaDifferFromThoseOfKafkasTool(String group, String topic, String line) {
        assertThat(OffsetFile.linesOf(group, Map.of(new TopicPartition(topic, 0), 1L)))
                .containsExactly(line);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a,0,1234\nb,1,0\n\n",
                "g,a,0,1234\rother,a,0,7\rg,b,1,0",
                "\ufeff\"a\",\"0\",\"1234\"\r\n\r\n b , 1 , 0\u00a0\r\n",
                "\ufeffg,a,0,1234\r\n\ufeffg\u00a0,b,1,0\r\n",
                "\ufeff\"g\",\"a\",0,1234\r\n\ufeff\r\n\ufeff# the second part\r\n\ufeff\"g\",\"b\",1,0\r\n",
                "Offsets of 2026-01-05,,,\n,,,\ng,a,0,1234\ng,b,1,0",
                "sep=;\nSaved offsets;;\n;;\nTopic;Partition;Offset;\na;0;1234;\nb;1;0;",
                "CURRENT-OFFSET\tGroup ID\tpartition\ttopic\n1234\tg\t0\ta\n0\tg\t1\tb",
                "# before the release\na,0,1234\nb,1,0\na,0,1234",
                "# topic,offset,partition\na,1234,0\nb,0,1"
            })
    void aFileIsReadAsPeopleSaveIt(String text, @TempDir Path directory) throws IOException {
        Path saved = Files.writeString(directory.resolve("saved"), text);
        assertThat(file.parse(SavedText.lines(saved), Set.of("g"))).isEqualTo(Map.of("g", OFFSETS));
    }

    @ParameterizedTest
    @CsvSource({
        "windows-1251, \u0441\u0447\u0435\u0442\u0430",
        "ISO-8859-1, größe",
        "x-UTF-16LE-BOM, g",
        "UTF-16, g",
        "UTF-16LE, g",
        "UTF-16BE, g"
    })
    void aFileIsReadOnlyInUtf8(String encoding, String group, @TempDir Path directory) throws IOException {
        String text = group + ",a,0,1234\n" + group + ",b,1,0\n";
        Path other = Files.writeString(directory.resolve("other"), text, Charset.forName(encoding));
        Path utf8 = Files.writeString(directory.resolve("utf8"), text);

        assertThatThrownBy(() -> SavedText.lines(other)).hasMessage(other + " is not text in UTF-8; save it as UTF-8");
        assertThat(file.parse(SavedText.lines(utf8), Set.of())).isEqualTo(Map.of(group, OFFSETS));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a,0,1.23E+11 | line 1: the offset '1.23E+11' looks formatted
            a;0;1,234,567 | spreadsheet
            a,0,"1,234" | spreadsheet
            a;0;1.000 | spreadsheet
            a,0,1\u202f234 | spreadsheet
            a,0,1 234 | spreadsheet
            a,0,5/a,1,1,234 | line 2: expected topic,partition,offset
            a,0,/a,1,5 | line 1: expected
            a,0,"5 | line 1: expected
            a;0;5/a,1,6/a,2,7 | line 1: expected
            a 0 5/a,1,6 | line 1: expected
            a,0,5/Total/a,1,6 | line 2: expected
            a,0,-1 | not a whole number
            a,4294967296,1 | not a whole number
            a,0,1//a,0,2 | line 3: a-0 has the offset 2 here, and 1
            topic,partition,offset | has no offsets
            app,topic,partition,offset/x,a,0,1 | keep only one column each
            g,a,0,1/#g,a,1,1 | may be a comment
            text:=5%,text:a,0,1 | line 1: a percent sign
            other,a,0,1 | has no offsets of group 'g'
            """)
    void whatIsWrongOrAmbiguousIsRefused(String text, String error) {
        assertThatThrownBy(() -> file.parse(Splitter.on('/').splitToList(text), Set.of("g")))
                .hasMessageContaining(error);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "a,b;c;d;e", " \"quoted\" ", "#1", "topic", "größe", "a\u00a0"})
    void theNameOfAGroupIsReadAsItWasWritten(String group) {
        assertThat(file.parse(OffsetFile.linesOf(group, OFFSETS), Set.of())).isEqualTo(Map.of(group, OFFSETS));
    }
}
