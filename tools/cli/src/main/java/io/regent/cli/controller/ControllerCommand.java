package io.regent.cli.controller;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.Background;
import io.regent.admin.controller.ControllerStatus;
import io.regent.admin.controller.Holder;
import io.regent.admin.controller.LastElection;
import io.regent.admin.controller.RaceWatch;
import io.regent.admin.health.ZooKeeperServers;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.output.Cells;
import io.regent.admin.output.JsonText;
import io.regent.admin.output.Output;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import io.regent.common.Printable;
import io.regent.controller.zk.shared.StoredIncidents;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code regent controller}. */
@Command(
        name = "controller",
        description = {
            "Show the active controller, its election, the standby controllers and the roles of ZooKeeper's servers, or move the controller.",
            "Exits with 1 if there is no controller."
        },
        subcommands = MoveCommand.class)
@CommandHelp(
        effect = Effect.READS,
        examples = {"regent controller", "regent controller --watch", "regent controller move --to 2"})
public final class ControllerCommand implements Callable<Integer> {
    @Option(
            names = "--watch",
            description =
                    "Print each step of every election as it happens, until Ctrl-C. With --json, each line is one object.")
    private boolean watches;

    @Mixin
    private ClientOptions access;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        try (OperatedCluster cluster = access.openZooKeeper()) {
            if (watches) {
                watch(cluster);
                return 0;
            }
            ControllerStatus status = ControllerStatus.read(cluster);
            show(status, status.holder().flatMap(holder -> lastElection(holder, cluster)), cluster.zooKeeperServers());
            return Output.exitCode(status.holder().isPresent());
        }
    }

    private void show(ControllerStatus status, Optional<LastElection> election, ZooKeeperServers zooKeeper) {
        List<String> steps = election.map(LastElection::lines)
                .orElse(
                        List.of(
                                "Last election: not recorded. Only a Regent node that succeeds another controller records it."));
        access.output()
                .result(
                        Cells.paragraphs(Stream.of(
                                List.of(status.headline(System.currentTimeMillis())),
                                status.table(),
                                zooKeeper.table(),
                                status.holder().isPresent() ? steps : List.of())),
                        status.document()
                                .with("lastElection", election.map(LastElection::document))
                                .with("zooKeeper", zooKeeper.document()));
    }

    private Optional<LastElection> lastElection(Holder holder, OperatedCluster cluster) {
        try {
            return LastElection.of(holder, cluster.await(new StoredIncidents(cluster.session()).read()));
        } catch (CommandFailure | CompletionException e) {
            access.warn("cannot read the last election: " + Background.reason(e));
            return Optional.empty();
        }
    }

    /** Returns when the output is closed, as by {@code head}. */
    private void watch(OperatedCluster cluster) throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        try (RaceWatch watch = RaceWatch.start(cluster)) {
            while (!out.checkError()) {
                watch.next(Duration.ofDays(1))
                        .ifPresent(step -> out.println(
                                access.json() ? JsonText.line(step.document()) : Printable.of(step.line())));
            }
        }
    }
}
