package io.regent.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.Main;
import io.regent.cli.common.Mistakes;
import io.regent.testing.TestPorts;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** A mistake on the command line gets one sentence with the nearest right word, before anything starts. */
class MistakesTest {
    private static final String WORDS_OF_THE_PARSER =
            "Unmatched|Unknown option|Invalid value for option|Missing required|Expected parameter|should be|is not an? (int|long|short|boolean)|java\\.";

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String line) {
        err.getBuffer().setLength(0);
        return Main.run(
                line.isEmpty() ? new String[0] : line.split(" ", -1), new PrintWriter(out), new PrintWriter(err));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            clsuter up                        | regent: there is no command clsuter; did you mean cluster?
            maintenace check 1 2              | regent: there is no command maintenace; did you mean maintenance?
            Cluster up                        | did you mean cluster?
            up                                | regent: there is no command up; did you mean regent cluster up?
            stop                              | did you mean regent cluster down?
            status                            | did you mean regent cluster status, regent replicas status or regent maintenance status?
            version                           | did you mean --version?
            -v                                | did you mean --version?
            cluster stop                      | regent cluster: there is no command stop; did you mean down or kill?
            topic alter t --replication-factor 2 | did you mean regent replicas plan --topic NAME --replication-factor N?
            cluster drill                     | did you mean regent drill?
            cluster log                       | did you mean logs?
            cluster frobnicate                | choose up, status, kill, start, restart, logs, down or migrate
            compare failvoer                  | did you mean failover?
            help clsuter                      | did you mean cluster?
            drill day.drill                   | unexpected argument day.drill; did you mean --plan day.drill?
            drill hang                        | did you mean --fault hang?
            cluster up 5                      | did you mean --brokers 5?
            cluster up num.partitions=3       | did you mean --override num.partitions=3?
            cluster down purge                | did you mean --purge?
            broker a b                        | unexpected argument b; only one FILE is expected
            cluster up --broker 2             | there is no option --broker; did you mean --brokers? (see regent cluster up --help)
            cluster up -brokers 2             | did you mean --brokers?
            drill --kill=3                    | there is no option --kill; did you mean --kills?
            compare --bootstrap-server h:1    | did you mean --against?
            maintenance enter --tmeout 5s 1   | did you mean --timeout?
            cluster kill --singal STOP        | did you mean --signal?
            cluster up --purge                | there is no option --purge here; it belongs to regent cluster down
            cluster --dir x up                | there is no option --dir here; write it after the subcommand
            cluster up -p 9092                | did you mean --port?
            kafka-topics.sh --list            | did you mean regent topic?
            topic --list                      | did you mean the command list?
            topic create --topic orders       | give NAME without an option before it
            consume a --broker-list h:1       | did you mean --bootstrap-server?
            znodes get /controller            | did you mean regent znodes shell get PATH?
            incidents list                    | did you mean regent incidents?
            controller status                 | did you mean regent controller?
            config describe --topic orders    | did you mean regent topic describe NAME?
            leader                            | did you mean regent replicas elect?
            broker list                       | no such file: list; did you mean regent brokers?
            cluster status -b h:9092          | did you mean regent brokers?
            topics                            | did you mean topic?
            topic purge orders                | did you mean trim?
            user create alice                 | did you mean add?
            quota get                         | did you mean list?
            config get                        | did you mean describe?
            topic list h:2181                 | did you mean --zookeeper h:2181?
            disks move a --broker 1 --to /b --wait --no-wait | give either --wait or --no-wait
            replicas apply a --wait --no-wait | give either --wait or --no-wait
            topic list @/                     | @/ names a directory, and not a file of arguments
            cluster up @                      | unexpected argument @
            cluster up --brokers              | --brokers needs a value: N
            cluster up --brokers --secure     | --brokers needs a value: N
            cluster up --port 1 --port 2      | --port is given more than once
            cluster up --port 99999999999     | --port is out of range: 99999999999
            cluster up --secure=yes           | --secure takes no value
            cluster up --override num.partitions | must be KEY=VALUE, not: num.partitions; write num.partitions=VALUE
            cluster kill 1 --signal SIGSTOP   | did you mean STOP?
            cluster kill controler            | did you mean controller?
            cluster logs broker-2             | did you mean 2?
            incidents show 1                  | there is no command show; did you mean describe?
            group save g --out f              | there is no option --out; did you mean --output?
            replicas plan --out=f             | there is no option --out; did you mean --output?
            replicas plan --topics a          | there is no option --topics; did you mean --topic?
            replicas plan --exclude-topics a  | there is no option --exclude-topics; did you mean --exclude-topic?
            topic create a --replicas 3       | there is no option --replicas; did you mean --replication-factor?
            consume a --offset end            | there is no option --offset; did you mean --from?
            consume --offset=end a            | there is no option --offset; did you mean --from?
            dump a --to 5                     | there is no option --to; did you mean regent dump PATH --until N+1?
            drill --bootstrap h:1             | there is no option --bootstrap; did you mean --bootstrap-server?
            drill --patience 90               | there is no option --patience; did you mean --timeout?
            compare failover --patience 90    | there is no option --patience; did you mean --timeout?
            drill --check                     | there is no option --check; did you mean --dry-run?
            replicas plan --rate 100Mb        | '100Mb' may mean bits or bytes
            replicas apply a --rate 100Mb     | '100Mb' may mean bits or bytes
            replicas resume --rate 100Mb      | '100Mb' may mean bits or bytes
            replicas apply                    | FILE is missing. The plan
            replicas plan --topic (          | --topic '(' is not a regular expression
            maintenance check one             | IDS: 'one' is not a broker id
            completion fish                   | SHELL must be bash or zsh, not: fish
            drill --fault hnag                | did you mean hang?
            drill --victim laeder             | did you mean leader?
            drill --pause soon                | --pause: 'soon' is not a duration
            drill --pause 30d                 | --pause must be between 0 s and 24 d 20 h
            drill --victim 9                  | --victim 9 is not a broker of the temporary cluster, whose ids are 1 to 3
            compare failover --victim 0       | --victim 0 is not a broker of the temporary cluster
            drill --override num.partitions=x | Invalid value x for configuration num.partitions
            drill --secure --override num.partitions=0 | Invalid value 0 for configuration num.partitions
            drill --mode kraft --override num.partitions=x | Invalid value x for configuration num.partitions
            drill --override log.dirs=/x      | each broker needs its own log.dirs
            compare controller --heap 512     | --heap: a heap of 512 B is too small
            compare controller --json /no/such/file | cannot write /no/such/file
            compare controller --standby 2h   | --standby must be between 0 s and 1 h
            compare start --idle 3601         | --idle must be between 1 ms and 1 h
            compare traffic --seconds 1m      | --seconds must be between 1 s and 30 s
            compare traffic --warm-up 5s      | it is a time only with --workload
            compare traffic --workload tail --warm-up 2h | --warm-up must be between 0 s and 1 h
            compare traffic --workload smal-1 | did you mean small-1?
            """)
    void aMistakeGetsOneSentenceAndNothingStarts(String line, String sentence) {
        assertThat(run(line)).isEqualTo(Main.FAILURE);
        assertThat(err.toString()).contains(sentence).hasLineCount(1);
        assertThat(out.toString()).isEmpty();
    }

    /** Each of these words resembles one that would do something else. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "list",
                "delete",
                "topic stop",
                "group create",
                "znodes set /a b",
                "feature get-all",
                "topic delete a --if-not-exists",
                "topic list -t a",
                "topic list my.topic",
                "topic list --no-json",
                "health --broker 1",
                "maintenance enter --brokers 1",
                "replicas plan 4",
                "replicas plan plan.json",
                "cluster up 9092",
                "consume a --file b",
            })
    void aDoubtfulWordGetsNoSuggestion(String line) {
        assertThat(run(line)).isEqualTo(Main.FAILURE);
        assertThat(err.toString()).containsPattern("there is no|unexpected").doesNotContain("did you mean");
    }

    private static Stream<CommandSpec> commands(CommandLine command) {
        return Stream.concat(
                Stream.of(command.getCommandSpec()),
                command.getSubcommands().values().stream().flatMap(MistakesTest::commands));
    }

    /** Only parses, so that an option that takes the value starts nothing. */
    @Test
    void noOptionOfAnyCommandIsRefusedInTheWordsOfTheParser() {
        CommandLine regent = Main.commandLine();
        List<String> sentences = new ArrayList<>();
        for (CommandSpec command : commands(regent).toList()) {
            for (OptionSpec option : command.options()) {
                String name = option.longestName();
                for (String words : List.of(
                        name, name + "=(", name + "=", name + "=1 " + name + "=1", name + "x 1", name + " 1 2 3")) {
                    String[] line = (command.qualifiedName() + " " + words).split(" ", -1);
                    try {
                        var _ = regent.parseArgs(Arrays.copyOfRange(line, 1, line.length));
                    } catch (CommandLine.ParameterException e) {
                        sentences.add(Mistakes.describe(e));
                    }
                }
            }
        }
        assertThat(sentences)
                .hasSizeGreaterThan(500)
                .allSatisfy(sentence -> assertThat(sentence).doesNotContainPattern(WORDS_OF_THE_PARSER));
    }

    @Test
    void withoutAWordTheCommandsAreListed() {
        assertThat(run("")).isEqualTo(Main.FAILURE);
        assertThat(err.toString())
                .contains("a command is missing", "Commands:", "  cluster, drill")
                .doesNotContain("warm-up");
    }

    @Test
    void theHelpOfAMisspelledCommandNamesTheMistake() {
        assertThat(run("clsuter --help")).isZero();
        assertThat(err.toString()).contains("did you mean cluster?");
    }

    @Test
    void aControlCharacterInAMistakeIsText() {
        run("cl\033[2Juster");
        assertThat(err.toString()).contains("cl\\u001b[2Juster");
        run("drill --fault \033[2J");
        assertThat(err.toString()).contains("\\u001b[2J");
    }

    @Test
    void severalProblemsOfAConfigurationGetALineEachAndNoNodeIsWritten(@TempDir Path directory) {
        String free = "--brokers=1 --port=" + TestPorts.next() + " --zookeeper-port=" + TestPorts.next();

        assertThat(run("cluster up --dir=" + directory + " " + free
                        + " --override num.partitions=x --override num.io.threads=0"))
                .isEqualTo(Main.FAILURE);

        assertThat(err.toString().lines())
                .hasSize(3)
                .first()
                .isEqualTo("regent cluster up: Invalid configuration, 2 problems:");
        assertThat(out.toString()).isEmpty();
        assertThat(directory.resolve("broker-1")).doesNotExist();
    }

    @Test
    void theHelpShowsAListOnce() {
        run("compare --help");
        assertThat(out.toString())
                .contains("--drills=DRILL,...", "--only=SYSTEM,...")
                .doesNotContain("...[,");
    }
}
