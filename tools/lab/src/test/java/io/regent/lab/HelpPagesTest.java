package io.regent.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.cli.Main;
import io.regent.cli.common.Effect;
import io.regent.cli.common.Names;
import io.regent.cli.common.Redirects;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** What a person reads in {@code --help} is short, and true. */
class HelpPagesTest {
    private static final int COLUMNS = 80;
    private static final int ROWS = 24;

    /**
     * The words of an example that follow {@code regent}, without a pipe before it or a comment or redirection after
     * it.
     */
    private static final Pattern EXAMPLE = Pattern.compile("(?m)^  (?:.* \\| )?regent ([^#>\\n]+?)(?: +[#>].*)?$");

    private final CommandLine regent = Main.commandLine();

    private List<CommandSpec> commands() {
        return Names.tree(regent.getCommandSpec()).stream().skip(1).toList();
    }

    private static String output(String line) {
        StringWriter text = new StringWriter();
        assertThat(Main.run(line.split(" ", -1), new PrintWriter(text), new PrintWriter(text)))
                .isZero();
        return text.toString();
    }

    private CommandSpec parse(String words) {
        return regent.parseArgs(words.split(" ", -1))
                .asCommandLineList()
                .getLast()
                .getCommandSpec();
    }

    private static Stream<String> examples(String help) {
        return EXAMPLE.matcher(help).results().map(example -> example.group(1));
    }

    @Test
    void theOverviewFitsOnAScreenAndBeginsWithWhatToTry() {
        List<String> lines = output("--help").lines().toList();

        assertThat(lines)
                .hasSizeLessThan(ROWS)
                .last()
                .asString()
                .startsWith("Manual: ")
                .contains("docs/README.md");
        assertThat(lines.subList(0, lines.size() - 1))
                .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(COLUMNS));
        assertThat(lines.get(3)).startsWith("  regent drill ");
    }

    @Test
    void theOverviewHasEachCommandUnderExactlyOneTask() {
        Stream<String> listed = output("--help")
                .lines()
                .dropWhile(line -> !line.equals("Commands:"))
                .skip(1)
                .takeWhile(line -> !line.isEmpty())
                .flatMap(line -> Stream.of(line.strip().replaceFirst("  .*", "").split(", ", -1)));

        assertThat(Stream.concat(listed, Stream.of("help")))
                .containsExactlyInAnyOrderElementsOf(regent.getSubcommands().keySet().stream()
                        .filter(name -> !name.equals("warm-up"))
                        .toList());
    }

    @Test
    void eachHelpHasExamplesThatParseAsItsOwnCommandAndUseNoHiddenName() {
        assertThat(commands()).hasSizeGreaterThan(100).allSatisfy(command -> {
            String help = command.commandLine().getUsageMessage();
            assertThat(help.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(COLUMNS));
            assertThat(examples(help)).as(command.qualifiedName()).isNotEmpty().allSatisfy(words -> {
                CommandSpec parsed = parse(words);
                assertThat("regent " + words).startsWith(parsed.qualifiedName());
                assertThat(Names.tree(command)).contains(parsed);
            });
        });
    }

    @Test
    void eachHelpShowsEveryNameOfItsOptions() {
        assertThat(commands()).allSatisfy(command -> {
            for (OptionSpec option : command.options()) {
                assertThat(command.commandLine().getUsageMessage())
                        .as(command.qualifiedName())
                        .contains(option.names());
            }
        });
    }

    /** The options that a command has decide what it does, so its sentence must agree with them. */
    @Test
    void eachHelpSaysWhatTheOptionsOfItsCommandMakeItDo() {
        assertThat(commands()).allSatisfy(command -> {
            OptionSpec execute = command.findOption("--execute");
            List<Effect> possible = switch (execute == null ? "" : execute.description()[0]) {
                case "Make the changes. Without it, the command only shows them." -> List.of(Effect.PREVIEWS);
                case "Make the changes without asking." -> List.of(Effect.ASKS);
                case "Make the changes (default)." -> List.of(Effect.ACTS);
                default -> List.of(Effect.READS, Effect.RUNS, Effect.COMMITS, Effect.DELEGATES);
            };
            assertThat(Effect.of(command)).as(command.qualifiedName()).isIn(possible);
            assertThat(command.commandLine().getUsageMessage())
                    .contains(Effect.of(command).sentence());
        });
    }

    @Test
    void eachSuggestedCommandExistsWithItsOptions() {
        assertThat(Redirects.ALL).allSatisfy(redirect -> {
            String words = redirect.meant().replaceAll("\\b(IDS|N\\+1|N)\\b", "1") + " --help";
            CommandSpec parsed = parse(words);
            assertThat("regent " + words).startsWith(parsed.qualifiedName());
            assertThat(parsed.commandLine().getUnmatchedArguments()).isEmpty();
        });
    }
}
