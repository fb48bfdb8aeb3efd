package io.regent.cli.replicas;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.replicas.JsonFile;
import io.regent.admin.replicas.PlanInput;
import io.regent.admin.replicas.PlanWriter;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import io.regent.cli.common.UnitOptions;
import io.regent.common.Printable;
import io.regent.controller.core.planner.Goal;
import io.regent.controller.core.planner.Planner;
import io.regent.controller.core.planner.Proposal;
import io.regent.metadata.PlanHead;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code regent replicas plan}: runs the planner, and changes nothing in the cluster. */
@Command(
        name = "plan",
        description = {
            "Plan the moves that the options ask for, with as few copies as possible. Without"
                    + " options, the plan balances the cluster. It also replaces the replicas in failed log"
                    + " directories, and on brokers that are drained or down.",
            "Exits with 1 if a broker cannot be emptied or the replication factor cannot be reached."
        })
@CommandHelp(
        effect = Effect.READS,
        examples = {
            "regent replicas plan --output plan.json",
            "regent replicas plan --drain 4 --output plan.json",
            "regent replicas plan --topic orders --replication-factor 3 --output plan.json"
        })
final class PlanCommand implements Callable<Integer> {
    @Mixin
    private GoalOptions goals;

    @Option(
            names = "--rate",
            paramLabel = "RATE",
            converter = UnitOptions.RateConverter.class,
            description =
                    "The bytes per second for each broker with which the time is estimated, such as 1GB (default: 50MB).")
    private long bytesPerSecond = PlanHead.DEFAULT_BYTES_PER_SECOND;

    @Option(
            names = "--output",
            paramLabel = "FILE",
            description = "Write the plan to this file (default: only show it).")
    private Path out;

    @Mixin
    private RiskOptions risks;

    @Mixin
    private PlanSource source;

    @Mixin
    private ClientOptions access;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        requireValidOptions();
        PlanInput loaded = load();
        Goal goal = goals.goal(loaded.layout());
        Proposal proposal = Planner.plan(loaded.layout(), goal);
        if (out != null) {
            PlanWriter.write(out, proposal.moves(), loaded.drain());
        }
        ProposalReport report = new ProposalReport(
                loaded,
                goal,
                goals.excluded(loaded.layout()),
                proposal,
                bytesPerSecond,
                Optional.ofNullable(out).map(this::saved));
        access.output().result(report.lines(), report.document());
        return report.meetsGoal() ? spec.exitCodeOnSuccess() : spec.exitCodeOnExecutionException();
    }

    private void requireValidOptions() {
        goals.requireValid();
        if (out != null) {
            outFault().ifPresent(fault -> {
                throw new CommandFailure(Printable.of("cannot write the plan to " + out + ": " + fault));
            });
        }
    }

    /** Returns why {@code --output} is unusable. This is checked first, because planning is slow. */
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

    private PlanInput load() {
        PlanInput found = source.load(access, goals.drain(), goals.measure());
        List<String> warnings = new ArrayList<>(found.warnings());
        warnings.addAll(goals.warnings(found.layout()));
        risks.accepted().forEach(risk -> warnings.add("It is accepted that " + risk.consequence() + "."));
        return new PlanInput(
                goals.emptyingReplaced(found.layout()).accepting(risks.accepted()), found.drain(), warnings);
    }

    private ProposalReport.Saved saved(Path file) {
        List<String> words = new ArrayList<>(List.of("apply", file.toString()));
        spec.findOption("--rate").originalStringValues().forEach(rate -> words.addAll(List.of("--rate", rate)));
        words.addAll(risks.words());
        return new ProposalReport.Saved(file, CommandLines.replicas(spec, words.toArray(String[]::new)));
    }
}
