package io.regent.cli.common;

import io.regent.admin.common.Nearest;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** A word that a command does not take, and the search for what the user meant by it. */
record UnknownWord(CommandSpec command, String word) {
    /** A longer list is no help in one line. */
    private static final int MAX_LISTED = 8;

    /** Words of other tools, and what Regent's commands call the same thing. */
    private static final Map<String, List<String>> SYNONYMS = Map.ofEntries(
            Map.entry("start", List.of("up")),
            Map.entry("run", List.of("up")),
            Map.entry("create", List.of("up")),
            Map.entry("stop", List.of("down", "kill", "cancel")),
            Map.entry("shutdown", List.of("down")),
            Map.entry("destroy", List.of("down")),
            Map.entry("purge", List.of("down")),
            Map.entry("delete", List.of("down")),
            Map.entry("remove", List.of("delete", "down")),
            Map.entry("rm", List.of("delete", "down")),
            Map.entry("add", List.of("create")),
            Map.entry("new", List.of("create", "up")),
            Map.entry("ls", List.of("list", "status")),
            Map.entry("list", List.of("status")),
            Map.entry("ps", List.of("status")),
            Map.entry("info", List.of("describe", "status")),
            Map.entry("show", List.of("describe", "status")),
            Map.entry("describe", List.of("status")),
            Map.entry("lag", List.of("group", "describe")),
            Map.entry("tail", List.of("logs", "consume")),
            Map.entry("read", List.of("consume")),
            Map.entry("write", List.of("produce")),
            Map.entry("send", List.of("produce")),
            Map.entry("server", List.of("broker")),
            Map.entry("zk", List.of("zookeeper")),
            Map.entry("zkcli", List.of("shell")),
            Map.entry("zookeeper-shell", List.of("shell")),
            Map.entry("zookeeper-security-migration", List.of("secure")),
            Map.entry("kafka-topics", List.of("topic")),
            Map.entry("kafka-console-producer", List.of("produce")),
            Map.entry("kafka-console-consumer", List.of("consume")),
            Map.entry("kafka-consumer-groups", List.of("group")),
            Map.entry("consumer-groups", List.of("group")),
            Map.entry("kafka-leader-election", List.of("elect")),
            Map.entry("kafka-delete-records", List.of("trim")),
            Map.entry("truncate", List.of("trim")),
            Map.entry("seek", List.of("reset")),
            Map.entry("--yes", List.of("--execute")),
            Map.entry("--shift-by", List.of("--by")),
            Map.entry("reassign", List.of("replicas")),
            Map.entry("rebalance", List.of("replicas", "plan")),
            Map.entry("drain", List.of("plan")),
            Map.entry("abort", List.of("cancel")),
            Map.entry("exit", List.of("leave")),
            Map.entry("bench", List.of("compare")),
            Map.entry("benchmark", List.of("compare")),
            Map.entry("-v", List.of("--version")),
            Map.entry("-b", List.of("--bootstrap-server", "--bootstrap", "--against")),
            Map.entry("--bootstrap-server", List.of("--bootstrap", "--against")),
            Map.entry("--broker-list", List.of("--bootstrap-server", "--bootstrap", "--against")),
            Map.entry("--brokers", List.of("--bootstrap-server")),
            Map.entry("--config", List.of("--override", "--command-config")),
            Map.entry("--set", List.of("--override", "--config")),
            Map.entry("--producer.config", List.of("--command-config")),
            Map.entry("--consumer.config", List.of("--command-config")),
            Map.entry("--replicas", List.of("--replication-factor")),
            Map.entry("--nodes", List.of("--brokers")),
            Map.entry("--file", List.of("--plan", "--from")),
            Map.entry("--tail", List.of("--lines")),
            Map.entry("--throttle", List.of("--rate")),
            Map.entry("--timeout", List.of("--patience")));

    /** The form of a value, and the options that take such a value. */
    private record Form(String pattern, List<String> options) {}

    private static final List<Form> FORMS = List.of(
            new Form("[\\w.-]+=.*", List.of("--override", "--config")),
            new Form(".+:\\d+(/.*)?", List.of("--bootstrap-server", "--bootstrap", "--against", "--zookeeper")),
            new Form("\\d+", List.of("--kills", "--brokers")),
            new Form(".*[./].*", List.of("--plan", "--from", "--dir")));

    String sentence() {
        if (word.matches("(?s)[-\u2013\u2014]+\\D.*")) {
            String name = word.split("=", 2)[0];
            return "there is no option " + name + aboutOption(name);
        }
        if (!command.subcommands().isEmpty()) {
            return "there is no command " + Mistakes.shown(word) + aboutCommand();
        }
        return "unexpected argument " + Mistakes.shown(word) + aboutArgument();
    }

    private String aboutOption(String name) {
        String bare = name.replaceFirst("^-+", "");
        return first(synonyms(name), options()::contains)
                .or(() -> Nearest.to(name, options()))
                .or(() -> first(options(), option -> bare.length() == 1 && option.startsWith("--" + bare)))
                .map(UnknownWord::didYouMean)
                .or(() -> command.positionalParameters().stream()
                        .map(parameter -> parameter.paramLabel())
                        .filter(label -> label.equalsIgnoreCase(bare) || bare.equals(parentName()))
                        .findFirst()
                        .map(label -> "; give " + label + " without an option before it"))
                .or(() -> Nearest.to(bare, namesBelow(command)).map(meant -> didYouMean("the command " + meant)))
                .or(() -> owners(name))
                .orElseGet(() -> options().size() > MAX_LISTED ? "" : "; choose " + Mistakes.either(options()));
    }

    private String parentName() {
        return command.parent() == null ? "" : command.parent().name();
    }

    /** Names the closest relatives that have this option. */
    private Optional<String> owners(String option) {
        for (CommandSpec family = command; family != null; family = family.parent()) {
            List<String> owners = below(family)
                    .filter(other -> other.optionsMap().containsKey(option))
                    .map(other -> other.qualifiedName())
                    .toList();
            if (!owners.isEmpty() && family.equals(command)) {
                return Optional.of(" here; write it after the subcommand");
            }
            if (!owners.isEmpty() && owners.size() <= MAX_LISTED) {
                return Optional.of(" here; it belongs to " + Mistakes.either(owners));
            }
        }
        return Optional.empty();
    }

    private String aboutCommand() {
        List<String> own = namesBelow(command);
        List<String> same = Stream.concat(Stream.of(word.toLowerCase(Locale.ROOT)), synonyms(word).stream())
                .toList();
        List<String> everywhere = below(command.root()).map(CommandSpec::name).toList();
        return some(same.stream().filter(own::contains).toList())
                .or(() -> first(List.of("--" + word), options()::contains))
                .or(() -> same.stream().flatMap(name -> anywhere(name).stream()).findFirst())
                .or(() -> Nearest.to(word, own))
                .or(() -> Nearest.to(word, everywhere).flatMap(this::anywhere))
                .or(this::asOption)
                .map(UnknownWord::didYouMean)
                .orElseGet(() -> "; choose " + Mistakes.either(own));
    }

    /** The whole names of all commands with this last word. */
    private Optional<String> anywhere(String name) {
        return some(below(command.root())
                .filter(other -> other.name().equals(name))
                .map(other -> other.qualifiedName())
                .toList());
    }

    private String aboutArgument() {
        List<String> labels = command.positionalParameters().stream()
                .map(parameter -> parameter.paramLabel())
                .toList();
        return asOption()
                .map(UnknownWord::didYouMean)
                .orElse(
                        labels.isEmpty()
                                ? "; only options are expected"
                                : "; only one " + labels.getLast() + " is expected");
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
        return first(List.of("--" + word.split("=", 2)[0]), options()::contains)
                .map(option -> "--" + word)
                .or(() -> first(Stream.concat(byChoice, byForm).toList(), options()::contains)
                        .map(option -> option + " " + word))
                .or(() -> Nearest.to(word, options()));
    }

    private List<String> options() {
        return command.options().stream()
                .filter(option -> !option.hidden())
                .flatMap(option -> Arrays.stream(option.names()))
                .filter(name -> name.startsWith("--"))
                .toList();
    }

    /** The subcommands that the help lists. */
    static List<String> namesBelow(CommandSpec command) {
        return visibleSubcommands(command).map(CommandSpec::name).toList();
    }

    private static Stream<CommandSpec> visibleSubcommands(CommandSpec command) {
        return command.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(subcommand -> !subcommand.usageMessage().hidden());
    }

    private static Stream<CommandSpec> below(CommandSpec command) {
        return visibleSubcommands(command).flatMap(child -> Stream.concat(Stream.of(child), below(child)));
    }

    private static List<String> synonyms(String word) {
        return SYNONYMS.getOrDefault(word.toLowerCase(Locale.ROOT).replaceFirst("\\.sh$", ""), List.of());
    }

    private static Optional<String> first(List<String> words, Predicate<String> fits) {
        return words.stream().filter(fits).findFirst();
    }

    private static Optional<String> some(List<String> words) {
        return words.isEmpty() ? Optional.empty() : Optional.of(Mistakes.either(words));
    }

    private static String didYouMean(String meant) {
        return "; did you mean " + meant + "?";
    }
}
