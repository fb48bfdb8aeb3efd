package io.regent.cli.replicas;

import io.regent.cli.common.CommandFailure;
import io.regent.cli.common.Terminal;
import io.regent.cli.common.Units;
import io.regent.cli.operations.BrokerIds;
import io.regent.cli.operations.ClusterAccess;
import io.regent.controller.plan.Goal;
import io.regent.controller.plan.Layout;
import io.regent.controller.plan.Planner;
import io.regent.controller.plan.Proposal;
import io.regent.metadata.PlanHead;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code regent replicas plan}: runs the planner, and changes nothing in the cluster. */
@Command(
        name = "plan",
        description = {
            "Plan the fewest copies that respect racks, empty drained and dead brokers, and make the others even.",
            "Changes nothing in the cluster. Exits with 1 if a broker cannot be emptied or the replication factor cannot be reached."
        })
final class PlanCommand implements Callable<Integer> {
    @Option(
            names = "--drain",
            paramLabel = "IDS",
            split = "\\s*,\\s*",
            splitSynopsisLabel = ",",
            converter = BrokerIds.Converter.class,
            hideParamSyntax = true,
            description = "The brokers to empty, such as 4,5.")
    private List<Integer> drain;

    @Option(
            names = "--replication-factor",
            paramLabel = "N",
            description = "The number of replicas that each partition should have (default: as many as it has).")
    private Integer replicationFactor;

    @Option(
            names = "--topics",
            paramLabel = "REGEX",
            description = "Move only the topics whose whole name matches (default: all).")
    private String topics;

    @Option(
            names = "--by",
            paramLabel = "count|size",
            description = "What should be even among brokers: replicas or bytes (default: count).")
    private Goal.Measure measure = Goal.Measure.COUNT;

    @Option(
            names = "--rate",
            paramLabel = "RATE",
            converter = Units.RateConverter.class,
            description =
                    "The bytes per second for each broker with which the time is estimated, such as 1GB (default: 50MB).")
    private long bytesPerSecond = PlanHead.DEFAULT_BYTES_PER_SECOND;

    @Option(names = "--out", paramLabel = "FILE", description = "Write the plan to this file (default: only show it).")
    private Path out;

    @Mixin
    private PlanSource source;

    @Mixin
    private ClusterAccess access;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        requireValidOptions();
        Optional<Pattern> pattern = Optional.ofNullable(topics).map(PlanCommand::compile);
        PlanSource.Loaded loaded = source.load(access, new TreeSet<>(drain == null ? List.of() : drain), measure);
        Goal goal = new Goal(
                pattern.map(each -> matching(each, loaded.layout())).orElse(Goal.BALANCE.topics()),
                replicationFactor == null ? OptionalInt.empty() : OptionalInt.of(replicationFactor),
                measure,
                false);
        Proposal proposal = Planner.plan(loaded.layout(), goal);
        if (out != null) {
            PlanWriter.write(out, proposal.moves(), loaded.drain());
        }
        ProposalReport report = new ProposalReport(
                loaded,
                measure,
                proposal,
                bytesPerSecond,
                Optional.ofNullable(out).map(this::saved));
        access.output().result(report.lines(), report.document());
        return report.meetsGoal() ? spec.exitCodeOnSuccess() : spec.exitCodeOnExecutionException();
    }

    private void requireValidOptions() {
        if (drain != null && drain.isEmpty()) {
            throw new CommandFailure("--drain names no broker");
        }
        if (replicationFactor != null) {
            CommandFailure.requireWithin("--replication-factor", replicationFactor, 1, Short.MAX_VALUE);
        }
        if (out != null) {
            outFault().ifPresent(fault -> {
                throw new CommandFailure(Terminal.printable("cannot write the plan to " + out + ": " + fault));
            });
        }
    }

    /** Found before planning, which may take a while. */
    private Optional<String> outFault() {
        if (out.equals(JsonFile.STANDARD_INPUT)) {
            return Optional.of("standard output has the report; give a file");
        }
        if (Files.isDirectory(out)) {
            return Optional.of("it is a directory");
        }
        if (!Files.isDirectory(out.toAbsolutePath().getParent())) {
            return Optional.of("its directory does not exist");
        }
        return source.reads(out) ? Optional.of("it is an input of this command") : Optional.empty();
    }

    private static Pattern compile(String regex) {
        try {
            return Pattern.compile(regex);
        } catch (PatternSyntaxException e) {
            throw new CommandFailure(
                    Terminal.printable("--topics '" + regex + "' is not a regular expression, such as 'orders.*': "
                            + e.getDescription()),
                    e);
        }
    }

    private static Predicate<String> matching(Pattern pattern, Layout layout) {
        Set<String> names = layout.partitions().stream()
                .map(each -> each.id().topic())
                .distinct()
                .filter(pattern.asMatchPredicate())
                .collect(Collectors.toSet());
        if (names.isEmpty()) {
            throw new CommandFailure(Terminal.printable("--topics '" + pattern
                    + "' matches no topic; it must match the whole name, as 'orders.*' or 'orders|payments' do"));
        }
        return names::contains;
    }

    private ProposalReport.Saved saved(Path file) {
        List<String> words = new ArrayList<>(List.of("apply", file.toString()));
        spec.findOption("--rate").originalStringValues().forEach(rate -> words.addAll(List.of("--rate", rate)));
        return new ProposalReport.Saved(file, CommandLines.replicas(spec, words.toArray(String[]::new)));
    }
}
