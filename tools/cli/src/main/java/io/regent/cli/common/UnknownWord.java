package io.regent.cli.common;

import io.regent.admin.common.Nearest;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A word that a command does not take, and the search for what the user meant by it. A wrong suggestion costs more than
 * none, so it accepts only a typing error, a synonym among the command's own words, or one of the {@link Redirects}.
 */
record UnknownWord(CommandSpec command, String word) {
    /** A longer list of choices is no help in one line. */
    private static final int MAX_LISTED = 8;

    /** More suggestions than this are a guess. */
    private static final int MAX_SUGGESTED = 3;

    /** Words of other tools, and what Regent's commands call the same thing. */
    private static final Map<String, List<String>> SYNONYMS = Map.ofEntries(
            Map.entry("run", List.of("up")),
            Map.entry("create", List.of("up", "add")),
            Map.entry("new", List.of("create", "up", "add")),
            Map.entry("add", List.of("create")),
            Map.entry("stop", List.of("down", "kill", "pause", "cancel")),
            Map.entry("shutdown", List.of("down")),
            Map.entry("destroy", List.of("down")),
            Map.entry("purge", List.of("down", "trim")),
            Map.entry("delete", List.of("down")),
            Map.entry("remove", List.of("delete", "down")),
            Map.entry("rm", List.of("delete", "down")),
            Map.entry("ls", List.of("list", "status")),
            Map.entry("list", List.of("status", "describe")),
            Map.entry("ps", List.of("status")),
            Map.entry("get", List.of("list", "describe", "status")),
            Map.entry("info", List.of("list", "describe", "status")),
            Map.entry("show", List.of("list", "describe", "status")),
            Map.entry("describe", List.of("list", "status")),
            Map.entry("status", List.of("list", "describe")),
            Map.entry("alter", List.of("set")),
            Map.entry("set", List.of("alter")),
            Map.entry("tail", List.of("logs")),
            Map.entry("truncate", List.of("trim")),
            Map.entry("seek", List.of("reset")),
            Map.entry("abort", List.of("cancel")),
            Map.entry("exit", List.of("leave")),
            Map.entry("-v", List.of("--version")),
            Map.entry("-b", List.of("--against")),
            Map.entry("-g", List.of("--group")),
            Map.entry("-t", List.of("--topic")),
            Map.entry("--yes", List.of("--execute")),
            Map.entry("--shift-by", List.of("--by")),
            Map.entry("--bootstrap", List.of("--bootstrap-server", "--against")),
            Map.entry("--bootstrap-server", List.of("--against")),
            Map.entry("--broker-list", List.of("--bootstrap-server", "--against")),
            Map.entry("--config", List.of("--override")),
            Map.entry("--set", List.of("--override", "--config")),
            Map.entry("--producer.config", List.of("--command-config")),
            Map.entry("--consumer.config", List.of("--command-config")),
            Map.entry("--replicas", List.of("--replication-factor")),
            Map.entry("--out", List.of("--output")),
            Map.entry("--offset", List.of("--from")),
            Map.entry("--patience", List.of("--timeout")),
            Map.entry("--check", List.of("--dry-run")),
            Map.entry("--tail", List.of("--lines")),
            Map.entry("--throttle", List.of("--rate")));

    /** The form of a value, and the options that take such a value. */
    private record Form(String pattern, List<String> options) {}

    private static final List<Form> FORMS = List.of(
            new Form("[\\w.-]+=.*", List.of("--override", "--config")),
            new Form(".+:(2181|\\d+/.*)", List.of("--zookeeper")),
            new Form(".+:\\d*909\\d", List.of("--bootstrap-server", "--against")),
            new Form(".+\\.drill", List.of("--plan")));

    String sentence() {
        if (word.matches("(?s)[-\u2013\u2014]+\\D.*")) {
            String name = word.split("=", 2)[0];
            return "there is no option " + name + redirect(name).orElseGet(() -> aboutOption(name));
        }
        if (!command.subcommands().isEmpty()) {
            return "there is no command " + Mistakes.shown(word)
                    + redirect(word).orElseGet(this::aboutCommand);
        }
        return "unexpected argument " + Mistakes.shown(word) + redirect(word).orElseGet(this::aboutArgument);
    }

    private Optional<String> redirect(String unknown) {
        return Redirects.of(command.qualifiedName(), unknown).map(UnknownWord::didYouMean);
    }

    private String aboutOption(String name) {
        String bare = name.replaceFirst("^-+", "");
        return first(synonyms(name), options()::contains)
                .or(() -> Nearest.mistyped(name, options()))
                .or(() -> bare.length() == 1 && synonyms(name).isEmpty() ? onlyOptionWith(bare) : Optional.empty())
                .map(UnknownWord::didYouMean)
                .or(() -> first(parameters(), label -> label.equalsIgnoreCase(bare) || bare.equals(parentName()))
                        .map(label -> "; give " + label + " without an option before it"))
                .or(() -> Nearest.mistyped(bare, namesBelow(command)).map(meant -> didYouMean("the command " + meant)))
                .or(() -> owners(name))
                .orElseGet(() -> choices(options()));
    }

    private Optional<String> onlyOptionWith(String initial) {
        List<String> fitting = options().stream()
                .filter(option -> option.startsWith("--" + initial))
                .toList();
        return fitting.size() == 1 ? Optional.of(fitting.getFirst()) : Optional.empty();
    }

    private String parentName() {
        return command.parent() == null ? "" : command.parent().name();
    }

    /** Says whether a subcommand or a sibling has this option. Unrelated commands may mean something else by it. */
    private Optional<String> owners(String option) {
        if (!namesWith(option, command).isEmpty()) {
            return Optional.of(" here; write it after the subcommand");
        }
        boolean hasSiblings = command.parent() != null && command.parent().parent() != null;
        return hasSiblings
                ? few(namesWith(option, command.parent())).map(owners -> " here; it belongs to " + owners)
                : Optional.empty();
    }

    private static List<String> namesWith(String option, CommandSpec family) {
        return Names.tree(family).stream()
                .filter(member -> member.optionsMap().containsKey(option))
                .map(member -> member.qualifiedName())
                .toList();
    }

    private String aboutCommand() {
        List<String> own = namesBelow(command);
        return few(synonyms(word).stream().filter(own::contains).toList())
                .or(() -> first(List.of("--" + word), options()::contains))
                .or(() -> command.parent() == null ? commandsThatEndWithTheWord() : Optional.empty())
                .or(() -> Nearest.mistyped(word, own))
                .or(this::asOption)
                .map(UnknownWord::didYouMean)
                .orElseGet(() -> choices(own));
    }

    private Optional<String> commandsThatEndWithTheWord() {
        return few(Names.tree(command).stream()
                .filter(other -> other.name().equals(word) && !other.equals(command))
                .map(other -> other.qualifiedName())
                .toList());
    }

    private String aboutArgument() {
        return asOption()
                .map(UnknownWord::didYouMean)
                .orElse(
                        parameters().isEmpty()
                                ? "; only options are expected"
                                : "; only one " + parameters().getLast() + " is expected");
    }

    /** The word as the value of an option that was left out, or as an option without its dashes. */
    private Optional<String> asOption() {
        Stream<String> byChoice = command.options().stream()
                .filter(option -> Mistakes.choices(option).contains(word))
                .map(OptionSpec::longestName);
        Stream<String> byForm = FORMS.stream()
                .filter(form -> word.matches(form.pattern()))
                .limit(1)
                .flatMap(form -> form.options().stream());
        Stream<String> byCount =
                Stream.of("--brokers").filter(option -> command.name().equals("up") && word.matches("\\d{1,2}"));
        return first(List.of("--" + word.split("=", 2)[0]), options()::contains)
                .map(option -> "--" + word)
                .or(() -> first(
                                Stream.of(byChoice, byForm, byCount)
                                        .flatMap(each -> each)
                                        .toList(),
                                options()::contains)
                        .map(option -> option + " " + word));
    }

    private List<String> options() {
        return command.options().stream().map(OptionSpec::longestName).toList();
    }

    private List<String> parameters() {
        return command.positionalParameters().stream()
                .map(parameter -> parameter.paramLabel())
                .toList();
    }

    /** The subcommands that the help lists. */
    static List<String> namesBelow(CommandSpec command) {
        return Names.subcommands(command).stream().map(CommandSpec::name).toList();
    }

    private static List<String> synonyms(String word) {
        return SYNONYMS.getOrDefault(word.toLowerCase(Locale.ROOT), List.of());
    }

    private static Optional<String> first(List<String> words, Predicate<String> fits) {
        return words.stream().filter(fits).findFirst();
    }

    private static Optional<String> few(List<String> words) {
        return words.isEmpty() || words.size() > MAX_SUGGESTED ? Optional.empty() : Optional.of(Mistakes.either(words));
    }

    private static String choices(List<String> words) {
        return words.size() > MAX_LISTED ? "" : "; choose " + Mistakes.either(words);
    }

    private static String didYouMean(String meant) {
        return "; did you mean " + meant + "?";
    }
}
