package io.regent.lab.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.cli.Main;
import io.regent.lab.drill.fault.Faults;
import io.regent.lab.drill.fault.PowerCut;
import io.regent.lab.drill.fault.Victim;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DrillFileTest {
    private final FaultOptions common = new FaultOptions();

    @TempDir
    private Path directory;

    private static DrillFile parse(String text) {
        return DrillFile.parse(text.lines().toList(), "friday.drill");
    }

    @Test
    void aFileHasOptionsAndFaultsInOrder() {
        DrillFile file = parse("""
                # Every Friday
                --brokers 4 --override 'log.dirs=/a b'

                kill --victim leader
                  stop
                """);
        assertThat(file.options()).containsExactly("--brokers", "4", "--override", "log.dirs=/a b");
        assertThat(file.lines().subList(1, 3))
                .containsExactly(
                        new DrillLine(4, List.of("kill", "--victim", "leader")), new DrillLine(5, List.of("stop")));
    }

    @Test
    void aLineSaysAllOfOneFault() {
        DrillStep step = PlannedFault.parse(
                List.of("hang", "--victim", "leader", "--kills", "3", "--pause", "1", "--expect", "2500"), common);
        assertThat(step)
                .isEqualTo(new DrillStep(
                        Faults.named("hang"), new Victim.Leader(), 3, 1_000, OptionalLong.of(2_500), false));
    }

    @Test
    void aPowerCutHasOptionsOfItsOwn() {
        assertThat(PlannedFault.parse(List.of("power", "--victims=3", "--stagger=500", "--damaged=1"), common)
                        .fault())
                .isEqualTo(new PowerCut(3, 500, 1));
        assertThat(PlannedFault.parse(List.of("power", "--victims=2"), common).fault())
                .isEqualTo(new PowerCut(2, 0, 2));
        assertThatThrownBy(() -> PlannedFault.parse(List.of("power", "--damaged=2"), common))
                .hasMessageContaining("--damaged");
        assertThatThrownBy(() -> PlannedFault.parse(List.of("kill", "--victims=2"), common))
                .hasMessageContaining("require --fault power");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", "\r"})
    void everyLineEndMeansTheSameWithOrWithoutAByteOrderMark(String end) throws IOException {
        for (String mark : List.of("", "\ufeff")) {
            String text = mark + "--html \"f\u00fcr Jo.html\"\n# \u00dcbung\nkill --kills 2\n";
            Path file = Files.writeString(directory.resolve("saved"), text.replace("\n", end));
            assertThat(DrillFile.read(file).lines())
                    .containsExactly(
                            new DrillLine(1, List.of("--html", "f\u00fcr Jo.html")),
                            new DrillLine(3, List.of("kill", "--kills", "2")));
        }
    }

    @Test
    void eachPartOfAJoinedFileMayBeginWithAByteOrderMark() throws IOException {
        Path file = Files.writeString(directory.resolve("joined"), "\ufeffkill\n\ufeff# next\n\ufeffhang\n");
        assertThat(DrillFile.read(file).lines())
                .containsExactly(new DrillLine(1, List.of("kill")), new DrillLine(3, List.of("hang")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "windows-1252"})
    void aFileThatIsNotInUtf8IsRefused(String encoding) throws IOException {
        Path file = Files.writeString(directory.resolve("saved"), "# \u00dcbung\nkill\n", Charset.forName(encoding));
        assertThatThrownBy(() -> DrillFile.read(file)).hasMessage(file + " is not text in UTF-8; save it as UTF-8");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            kill --kills 2  # twice, that's all           | kill,--kills,2
            kill #once                                    | kill
            --keep #always                                | --keep
            Kill --Victim LEADER                          | kill,--victim,leader
            CUT-ZooKeeper --VICTIM=Leader                 | cut-zookeeper,--victim=leader
            --override Rack=A#1 --html #1.HTML # report   | --override,Rack=A#1,--html,#1.HTML
            --kill-command 'Stop \u2013f # now' # ours    | --kill-command,Stop \u2013f # now
            --kill-command="Stop it"                      | --kill-command=Stop it
            --html \u00dcbung\u20131.html # \u201cours\u201d | --html,\u00dcbung\u20131.html
            --override a="b"                              | --override,a="b"
            """)
    void aLineIsReadAsItWasMeant(String line, String words) {
        assertThat(String.join(",", parse(line).lines().getFirst().words())).isEqualTo(words);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            kill;;kil                          | line 3: the fault must be kill, stop,
            # Friday;--partitons 3;kill        | line 2: there is no option --partitons; did you mean --partitions?
            --rate 1;--rate 2;kill             | line 2: --rate is given more than once
            --kills 3;kill                     | line 1: --kills belongs to one fault
            kill;--plan monday.drill           | line 2: --plan cannot be used inside a drill file
            kill;stop --brokers 4              | line 2: --brokers applies to the whole drill
            kill;znode --victim 2              | line 2: --fault znode chooses its own victim
            kill;stop;--victim nobody          | line 3: --victim must be controller
            kill;--html \u201ca.html\u201d     | line 2: \u201c is not a plain quote or hyphen
            kill;--html=\u201ea.html\u201c     | line 2: \u201e is not a plain quote or hyphen
            kill \u2013kills 2                 | line 1: \u2013 is not a plain quote or hyphen
            kill;--html 'a b                   | line 2: the quote ' is not closed
            kill;--patience 90                 | line 2: there is no option --patience; did you mean --timeout?
            kill;--timeout 0                   | line 2: --timeout must be between
            kill;--partitions 0                | line 2: --partitions must be between 1 and
            kill;--override num.io.threads=x   | line 2: Invalid configuration: Invalid value x
            kill;zookeeper;--zookeepers 1      | line 2: --fault zookeeper needs an ensemble
            power --victims 2;power --victims 5 | line 2: --victims must be between 1 and 3, not 5
            """)
    void aMistakeIsNamedWithItsLine(String lines, String message) throws IOException {
        assertThat(check(lines.replace(';', '\n')))
                .startsWith("regent drill: " + directory.resolve("friday.drill") + ", " + message);
    }

    @Test
    void allWrongLinesAreNamedAtOnce() throws IOException {
        assertThat(check("--brokrs 4\nkill\nexplode\033[2J\nstop --kills many"))
                .contains("3 problems", "line 1: ", "line 3: ", "line 4: ")
                .doesNotContain("\033");
    }

    @Test
    void aMistakeOnTheCommandLineIsNotBlamedOnTheFile() throws IOException {
        assertThat(check("--partitions 3\nkill", "--partitions=0")).startsWith("regent drill: --partitions must be");
    }

    @Test
    void aCheckListsTheFaults() throws IOException {
        assertThat(check("--mode ZooKeeper --kafka-home /opt/kafka\nkill --kills 3\nstop"))
                .contains("Its faults: kill (3 times), stop");
    }

    @Test
    void aFileThatCannotBeReadIsNamed() throws IOException {
        Path file = directory.resolve("friday.drill");
        assertThatThrownBy(() -> DrillFile.read(file)).hasMessage("no such file: " + file);
        assertThatThrownBy(() -> DrillFile.read(directory)).hasMessageEndingWith("is a directory, not a file");
        Files.write(file, new byte[] {'P', 'K', 3, 4, 20, 0});
        assertThatThrownBy(() -> DrillFile.read(file)).hasMessageStartingWith(file + " is not text");
    }

    @Test
    void theDocumentedDrillsAreValid() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("../..", "docs", "drills"))) {
            assertThat(files.toList())
                    .hasSize(3)
                    .allSatisfy(
                            name -> assertThat(check(Files.readString(name))).startsWith("The drill is valid"));
        }
    }

    @Test
    void aFileWithoutAFaultIsRefused() throws IOException {
        assertThat(check("--brokers 4")).contains("friday.drill has no fault");
    }

    /** What {@code drill --dry-run} prints for the file. */
    private String check(String text, String... options) throws IOException {
        Path file = Files.writeString(directory.resolve("friday.drill"), text);
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        Stream<String> arguments =
                Stream.concat(Stream.of("drill", "--dry-run", "--plan", file.toString()), Stream.of(options));
        int exitCode = Main.run(arguments.toArray(String[]::new), out, out);
        assertThat(exitCode == 0).isEqualTo(printed.toString().startsWith("The drill is valid"));
        return printed.toString();
    }
}
