package io.regent.cli.replicas;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import io.regent.admin.common.CommaList;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.output.Output;
import io.regent.cli.client.BrokerIds;
import io.regent.common.Printable;
import io.regent.controller.core.planner.Goal;
import io.regent.controller.core.planner.Layout;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The options that say what a plan should achieve. Filled by the command line; one thread. */
final class GoalOptions {
    @Option(
            names = "--drain",
            paramLabel = "IDS",
            split = CommaList.SEPARATOR,
            splitSynopsisLabel = ",",
            converter = BrokerIds.Converter.class,
            hideParamSyntax = true,
            description = "The brokers to empty and mark as drained, such as 4,5.")
    private List<Integer> drain;

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description = "The number of replicas that each partition should have (default: as many as it has).")
    private Integer replicationFactor;

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "REGEX",
            description =
                    "Move only the topics whose whole name matches, and spread them over the brokers (default: all).")
    private String topics;

    @Option(
            names = "--by",
            paramLabel = "count|size",
            description = "What should be even among brokers: replicas or bytes (default: count).")
    private Goal.Measure measure = Goal.Measure.COUNT;

    @Option(
            names = "--exclude-topic",
            paramLabel = "REGEX",
            description = "Leave the topics whose whole name matches as they are.")
    private String excluded;

    @Option(
            names = "--replace",
            paramLabel = "OLD:NEW",
            split = CommaList.SEPARATOR,
            splitSynopsisLabel = ",",
            hideParamSyntax = true,
            description =
                    "Move the replicas of one broker to another, such as 3:7 or 3:7,4:8. Add --drain to keep new replicas off the old broker.")
    private List<String> replace;

    @Option(
            names = "--rebalance",
            description =
                    "Also repair racks and even out the brokers. This is the default without --drain, --replace, --replication-factor and --topic.")
    private boolean rebalance;

    /** @throws CommandFailure for mistakes that show without a cluster */
    void requireValid() {
        if (drain != null && drain.isEmpty()) {
            throw new CommandFailure("--drain names no broker");
        }
        if (replace != null && successors().isEmpty()) {
            throw new CommandFailure("--replace names no broker");
        }
        if (replicationFactor != null) {
            CommandFailure.requireWithin("--replication-factor", replicationFactor, 1, Short.MAX_VALUE);
        }
        var _ = selection();
    }

    SortedSet<Integer> drain() {
        return new TreeSet<>(Objects.requireNonNullElse(drain, List.of()));
    }

    Goal.Measure measure() {
        return measure;
    }

    /**
     * The layout in which the replaced brokers must be emptied.
     *
     * @throws CommandFailure if a broker of {@code --replace} is unknown, or a new one cannot get replicas
     */
    Layout emptyingReplaced(Layout layout) {
        Map<Integer, Integer> successors = successors();
        Set<Integer> unknown = Sets.difference(
                Sets.union(successors.keySet(), Set.copyOf(successors.values())),
                layout.brokers().keySet());
        if (!unknown.isEmpty()) {
            throw new CommandFailure("--replace names " + Output.brokers(unknown) + ", but only "
                    + Output.brokers(layout.brokers().keySet()) + " are live or have replicas");
        }
        Set<Integer> down = Sets.filter(
                successors.keySet(),
                id -> EnumSet.of(Layout.State.DEAD, Layout.State.ABSENT)
                        .contains(layout.brokers().get(id).state()));
        Layout emptying = layout.with(successors.keySet(), Layout.State.DRAINED).with(down, Layout.State.DEAD);
        for (int id : successors.values()) {
            if (emptying.brokers().get(id).state() != Layout.State.LIVE) {
                throw new CommandFailure("--replace cannot move replicas to broker " + id
                        + ", which is down, in maintenance or to be emptied");
            }
        }
        return emptying;
    }

    /** @throws CommandFailure if a pattern matches no topic of the layout */
    Goal goal(Layout layout) {
        Set<String> names = topicsOf(layout);
        requireMatch("--topic", topics, names);
        requireMatch("--exclude-topic", excluded, names);
        Set<String> selected = names.stream().filter(selection()).collect(Collectors.toSet());
        boolean asksForChange = drain != null || replace != null || replicationFactor != null;
        boolean balancesCluster = rebalance || (topics == null && !asksForChange);
        return new Goal(
                selected::contains,
                replicationFactor == null ? OptionalInt.empty() : OptionalInt.of(replicationFactor),
                measure,
                asksForChange && !rebalance,
                balancesCluster,
                successors());
    }

    /** The topics that {@code --exclude-topic} matches, by name. */
    List<String> excluded(Layout layout) {
        return excluded == null
                ? List.of()
                : topicsOf(layout).stream()
                        .filter(compile("--exclude-topic", excluded))
                        .sorted()
                        .toList();
    }

    List<String> warnings(Layout layout) {
        List<String> warnings = new ArrayList<>();
        if (topics != null) {
            warnings.addAll(PatternDoubts.of("--topic", topics, topicsOf(layout)));
        }
        if (excluded != null) {
            warnings.addAll(PatternDoubts.of("--exclude-topic", excluded, topicsOf(layout)));
        }
        return warnings;
    }

    private static Set<String> topicsOf(Layout layout) {
        return layout.partitions().stream().map(each -> each.id().topic()).collect(Collectors.toSet());
    }

    private Map<Integer, Integer> successors() {
        Map<Integer, Integer> successors = new TreeMap<>();
        for (String pair : Objects.requireNonNullElse(replace, List.<String>of())) {
            List<Integer> ids = Lists.transform(Splitter.on(':').trimResults().splitToList(pair), Ints::tryParse);
            if (ids.size() != 2 || ids.contains(null)) {
                throw new CommandFailure(
                        Printable.of("--replace '" + pair + "' is not OLD:NEW with two broker ids, such as 3:7"));
            }
            if (successors.put(ids.get(0), ids.get(1)) != null) {
                throw new CommandFailure("--replace names broker " + ids.get(0) + " twice");
            }
        }
        return successors;
    }

    private Predicate<String> selection() {
        Predicate<String> included = topics == null ? name -> true : compile("--topic", topics);
        return excluded == null
                ? included
                : included.and(compile("--exclude-topic", excluded).negate());
    }

    private static Predicate<String> compile(String option, String regex) {
        try {
            return Pattern.compile(regex).asMatchPredicate();
        } catch (PatternSyntaxException e) {
            throw new CommandFailure(
                    Printable.of(option + " '" + regex + "' is not a regular expression, such as 'orders.*': "
                            + e.getDescription()),
                    e);
        }
    }

    /** A mistyped pattern would move the wrong topics. */
    private static void requireMatch(String option, String regex, Set<String> names) {
        if (regex != null && names.stream().noneMatch(compile(option, regex))) {
            throw new CommandFailure(Printable.of(option + " '" + regex
                    + "' matches no topic; it must match the whole name, as 'orders.*' or 'orders|payments' do"));
        }
    }
}
