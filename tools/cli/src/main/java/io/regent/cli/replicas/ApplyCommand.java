package io.regent.cli.replicas;

import com.google.common.collect.Sets;
import io.regent.cli.common.CommandFailure;
import io.regent.cli.common.Units;
import io.regent.cli.operations.ClusterAccess;
import io.regent.cli.operations.OperatedCluster;
import io.regent.cli.operations.Output;
import io.regent.cli.operations.PlanRate;
import io.regent.cli.operations.PlanReport;
import io.regent.cli.operations.PlanWatch;
import io.regent.common.Printable;
import io.regent.controller.zk.shared.OperationZnodes;
import io.regent.metadata.BrokerMarks;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.Move;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Plan;
import io.regent.metadata.PlanHead;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code regent replicas apply}: stores the moves of a file in ZooKeeper, where the controller finds them. */
@Command(
        name = "apply",
        description = {
            "Have the controller make the moves of a plan, or of a file for kafka-reassign-partitions.sh.",
            "Entries that no longer fit the cluster are listed and skipped. An open plan is replaced if it is stuck."
        })
final class ApplyCommand implements Callable<Integer> {
    /** More copies at a time only share the same disks and links. */
    private static final int MAX_MOVES_PER_BROKER = 1_000;

    /** Short enough to read out. An id has to differ only from those of the last few plans. */
    private static final int ID_DIGITS = 12;

    @Parameters(paramLabel = "FILE", description = "The plan (- for standard input).")
    private Path file;

    @Option(
            names = "--rate",
            paramLabel = "RATE",
            converter = Units.LimitConverter.class,
            description =
                    "The most bytes per second that each broker sends, and receives, for the plan, or none (default: 50MB).")
    private OptionalLong bytesPerSecond = OptionalLong.of(PlanHead.DEFAULT_BYTES_PER_SECOND);

    @Option(
            names = "--moves-per-broker",
            paramLabel = "N",
            description =
                    "The most copies that each broker sends, and receives, at a time (default: ${DEFAULT-VALUE}).")
    private int movesPerBroker = PlanHead.DEFAULT_MOVES_PER_BROKER;

    @Option(
            names = "--wait",
            description = "Show the progress until the plan ends. Exits with 1 unless every move was made.")
    private boolean waits;

    @Mixin
    private RiskOptions risks;

    @Mixin
    private ClusterAccess access;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        CommandFailure.requireWithin("--moves-per-broker", movesPerBroker, 1, MAX_MOVES_PER_BROKER);
        access.warnOfRateInBits();
        Reassignment wanted = ReassignmentReader.proposed(file);
        Output output = access.output();
        try (OperatedCluster cluster = access.open()) {
            ApplyReport report = cluster.update(stored -> store(cluster, stored, wanted));
            Optional<String> planId = report.plan().map(plan -> plan.head().id());
            boolean isComplete = report.approval().isComplete();
            if (waits && planId.isPresent()) {
                report.lines().forEach(output::note);
                PlanReport end = new PlanWatch(cluster, output, planId.get()).follow();
                output.result(end.lines(), report.document(Optional.of(end)));
                if (!isComplete) {
                    output.note("The plan left out the partitions that are listed at the start; plan again.");
                }
                // A plan that healing has continued ends on other brokers than the file names.
                return exitCode(isComplete
                        && end.hasSucceeded()
                        && end.stored().head().map(PlanHead::id).equals(planId));
            }
            List<String> lines = new ArrayList<>(report.lines());
            planId.ifPresent(id -> lines.add("To follow it: " + CommandLines.replicas(spec, "status")));
            output.result(lines, report.document(Optional.empty()));
            return exitCode(isComplete || planId.isPresent());
        }
    }

    /** Empty if another command has changed the plan or the marks meanwhile. */
    private Optional<ApplyReport> store(OperatedCluster cluster, OperationZnodes.Stored stored, Reassignment wanted) {
        if (stored.openPlan().isPresent() && !PlanReport.isStuck(stored)) {
            throw new CommandFailure(Printable.of("plan "
                    + stored.openPlan().get().id() + " has not ended, and a cluster runs one at a time; see it with \""
                    + CommandLines.replicas(spec, "status") + "\", or end it with \""
                    + CommandLines.replicas(spec, "cancel") + "\""));
        }
        OperatedCluster.WithMinIsr completed =
                cluster.withMinIsr(cluster.withOfflineReplicas(cluster.image(stored.marks())));
        ClusterImage image = completed.image();
        Set<PartitionId> refusing = cluster.refusingWrites(image);
        Approval ofFile = Approval.of(wanted, image, move -> accepted(List.of(move), refusing));
        Approval approval = ofFile.moves().isEmpty()
                ? ofFile
                : ofFile.replacing(cluster.await(cluster.znodes().unsettledMoves(stored)), image);
        completed.gap().ifPresent(gap -> {
            if (!risks.accepted().contains(PlanHead.Risk.REFUSED_WRITES)) {
                approval.requireNoReductionBelowUnknownMinIsr(image, gap);
            }
            access.output().note(Printable.of("Cannot read " + gap + ", so the moves are not checked against it."));
        });
        SortedSet<Integer> drain = new TreeSet<>(wanted.drain().keySet());
        BrokerMarks marks = stored.marks().withDrained(drain);
        Optional<Plan> plan = approval.moves().isEmpty()
                ? Optional.empty()
                : Optional.of(plan(
                        approval.movesWithSizes(cluster.disks(image).values()),
                        drain,
                        accepted(approval.moves(), refusing)));
        boolean isStored = plan.isPresent()
                ? cluster.await(cluster.znodes().storePlan(stored, plan.get(), marks))
                : marks.equals(stored.marks()) || cluster.await(cluster.znodes().setMarks(stored, marks));
        return isStored
                ? Optional.of(new ApplyReport(
                        approval, plan, plan.map(each -> PlanRate.read(cluster, each.head())), drain, stored))
                : Optional.empty();
    }

    /** A partition that refuses writes already risks nothing by a move, unless that lowers its number of replicas. */
    private Set<PlanHead.Risk> accepted(List<Move> moves, Set<PartitionId> refusing) {
        return moves.stream()
                        .anyMatch(move -> refusing.contains(move.partition())
                                && move.to().size() >= move.from().size())
                ? Sets.union(risks.accepted(), Set.of(PlanHead.Risk.REFUSED_WRITES))
                : risks.accepted();
    }

    private Plan plan(List<Move> moves, SortedSet<Integer> drain, Set<PlanHead.Risk> accepted) {
        String id = HexFormat.of().toHexDigits(new SecureRandom().nextLong(), ID_DIGITS);
        return new Plan(
                new PlanHead(
                                id,
                                PlanHead.Origin.OPERATOR,
                                System.currentTimeMillis(),
                                moves.size(),
                                drain,
                                PlanHead.Command.RUN,
                                bytesPerSecond,
                                movesPerBroker)
                        .withAccepted(accepted),
                moves);
    }

    private int exitCode(boolean hasSucceeded) {
        return hasSucceeded ? spec.exitCodeOnSuccess() : spec.exitCodeOnExecutionException();
    }
}
