package io.regent.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

class CommandLineTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        return Main.run(arguments, new PrintWriter(out), new PrintWriter(err));
    }

    static Stream<List<String>> everyLevel() {
        List<List<String>> levels = new ArrayList<>();
        collect(List.of(), Main.commandLine(), levels);
        return levels.stream();
    }

    private static void collect(List<String> path, CommandLine command, List<List<String>> levels) {
        levels.add(path);
        command.getSubcommands().values().stream().distinct().forEach(subcommand -> {
            List<String> below = new ArrayList<>(path);
            below.add(subcommand.getCommandName());
            collect(below, subcommand, levels);
        });
    }

    private void assertTheOptionGivesHelp(List<String> path) {
        List<String> arguments = new ArrayList<>(path);
        arguments.add("--help");
        assertThat(run(arguments.toArray(String[]::new))).isZero();
        String name = path.isEmpty() ? "regent" : "regent " + String.join(" ", path);
        assertThat(out.toString()).startsWith("Usage: " + name).contains("--help");
        assertThat(err.toString()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("everyLevel")
    void theHelpOptionAndTheHelpCommandGiveTheSameHelpOnEveryLevel(List<String> path) {
        List<String> command = new ArrayList<>(List.of("help"));
        command.addAll(path);
        assertThat(run(command.toArray(String[]::new))).isZero();
        String byCommand = out.toString();
        out.getBuffer().setLength(0);
        assertTheOptionGivesHelp(path);
        assertThat(byCommand).isEqualTo(out.toString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nonsense                       | regent: there is no command nonsense (see regent --help)",
                "help nonsense                  | regent help: there is no command nonsense",
                "cluster                        | regent cluster: a subcommand is missing",
                "cluster up --brokers=many      | regent cluster up: --brokers must be a whole number, not: many",
                "cluster up --brokers=0         | regent cluster up: --brokers must be between 1 and 64, not 0",
                "cluster up --port=65535        | regent cluster up: the last broker's port would be above 65535",
                "cluster kill                   | regent cluster kill: TARGET is missing. A broker id,",
                "cluster kill 1 --signal=HUP    | regent cluster kill: --signal must be KILL, TERM, STOP or CONT, not: HUP",
                "cluster kill somebody          | regent cluster kill: a target is a broker id, controller",
                "cluster start controller       | regent cluster start:",
                "zookeeper no-such-file         | regent zookeeper: no such file: no-such-file",
                "zookeeper --override nonsense  | regent zookeeper: --override must be KEY=VALUE, not: nonsense",
                "drill --brokers=0              | regent drill: --brokers must be between 1 and 64, not 0",
                "drill --replication-factor=4   | regent drill: --replication-factor must be between 1 and 3, not 4",
                "drill --min-insync-replicas=4  | regent drill: --min-insync-replicas must be between 1 and 3, not 4",
                "drill --victim=nobody          | regent drill: --victim must be controller, leader, follower, each, coordinator or a"
                        + " broker id, not: nobody",
                "drill --group-protocol=consumer --mode=zookeeper | regent drill: --group-protocol consumer cannot be used with",
                "compare failover --group-protocol=consumer | regent compare failover: --group-protocol consumer cannot be used with",
                "compare groups --groups=0 | regent compare groups: --groups must be",
                "drill --bootstrap-server=h:1          | regent drill: --bootstrap-server requires --kill-command",
                "drill --kill-command=true      | regent drill: --kill-command, --restart-command and --zookeeper require",
                "drill --kafka-home=/nowhere    | regent drill: no Kafka in /nowhere",
                "drill --secure --mode=kraft    | regent drill: --secure cannot be used in KRaft mode",
                "drill --fault=drain --mode=zookeeper | regent drill: --fault drain needs Regent",
                "compare failover --fault=drain | regent compare failover: --fault drain needs Regent",
                "drill --fault=drain --brokers=3 --replication-factor=2 | regent drill: --fault drain needs more brokers than any topic has replicas: use --brokers 4",
                "drill --secure --bootstrap-server=h:1 | regent drill: --secure cannot be used with --bootstrap-server",
                "drill --past=used --bootstrap-server=h:1 | regent drill: --past cannot be used with --bootstrap-server",
                "drill --command-config=a       | regent drill: --command-config requires --bootstrap-server",
                "drill --bootstrap-server=h:1 --kill-command=true --command-config=/x | regent drill: no such file: /x",
                "compare --command-config=a     | regent compare: --command-config requires --against",
                "compare failover --secure --only=kraft | regent compare failover: --secure cannot be used in KRaft mode",
                "compare --rounds=0             | regent compare: --rounds must be between 1 and 100, not 0",
                "compare --drills=flood         | regent compare: --drills must be ",
                "compare --rounds=2 start       | regent compare: the subcommand must come before its options",
                "compare --against=nowhere      | regent compare: --against must be host:port, not: nowhere",
                "compare --against=127.0.0.1:99999 | regent compare: --against must be host:port",
                "compare --kill-command=true    | regent compare: --kill-command, --restart-command and --zookeeper require",
                "compare --against=x --kill-command=true | regent compare: --kill-command and --restart-command must be used together",
                "drill --html=/no/such/file     | regent drill: cannot write /no/such/file: there is no directory",
                "drill --html=a --json=./a      | regent drill: --json and --html name the same file",
                "compare failover --html=/      | regent compare failover: cannot write /: it is a directory",
                "drill --mode=raft              | regent drill: --mode must be zookeeper or kraft, not: raft; did you mean kraft?",
                "drill --mode=kraft --bootstrap-server=h:1 --kill-command=true | regent drill: --kafka-home, --mode, --override and --zookeepers cannot be used",
                "compare failover --kills=0     | regent compare failover: --kills must be between 1 and 10000, not 0",
                "compare failover --only=kafka  | regent compare failover: --only must be regent, zookeeper or kraft, not: kafka",
                "compare failover --only=kraft --kraft-home=/x | regent compare failover: no Kafka in /x",
                "compare start --rounds=0       | regent compare start: --rounds must be between 1 and 1000, not 0",
                "compare controller --brokers=4 | regent compare controller: --brokers must be between 5 and 50, not 4",
                "compare start --kafka-home=/x  | regent compare start: no Kafka in /x",
            })
    void misuseIsOneClearLineAndExitCodeOne(String arguments, String message, @TempDir Path directory) {
        List<String> words = new ArrayList<>(List.of(arguments.isEmpty() ? new String[0] : arguments.split(" ", -1)));
        if (words.size() > 1 && words.get(0).equals("cluster")) {
            words.add("--dir=" + directory.resolve("cluster"));
        }
        assertThat(run(words.toArray(String[]::new))).isEqualTo(Main.FAILURE);
        assertThat(err.toString()).startsWith(message);
        assertThat(err.toString().lines()).hasSize(1);
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void aClusterThatWasNeverCreatedHasNoStatusButIsDown(@TempDir Path directory) {
        String dir = "--dir=" + directory.resolve("cluster");
        assertThat(run("cluster", "status", dir)).isEqualTo(Main.FAILURE);
        assertThat(err.toString()).contains("there is no cluster in");
        assertThat(run("cluster", "down", dir)).isZero();
    }

    @Test
    void aComparisonNamesAllThatIsMissingBeforeItStartsAnything() {
        assertThat(run("compare", "--html=/no/such/file", "--kafka-home=/x", "--kraft-home=/y"))
                .isEqualTo(Main.FAILURE);
        assertThat(err.toString()).contains("cannot write /no/such/file", "no Kafka in /x", "no Kafka in /y");
        assertThat(out.toString()).isEmpty();
    }
}
