package io.regent.cli.maintenance;

import io.regent.admin.maintenance.StopVerdict;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.output.Output;
import io.regent.cli.client.BrokerIds;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code regent maintenance check}. */
@Command(
        name = "check",
        description = {
            "Name the partitions that would go offline or below min.insync.replicas if these brokers stopped.",
            "Exits with 1 if there are any, apart from those that can never be safe, or if a broker could not start again.",
            "Also exits with 1 if a ZooKeeper server is down and the quorum has no other to spare, so that a script stops before it reboots a host."
        })
@CommandHelp(effect = Effect.READS, examples = "regent maintenance check 1")
final class MaintenanceCheckCommand implements Callable<Integer> {
    @Mixin
    private BrokerIds brokers;

    @Mixin
    private ClientOptions access;

    @Override
    public Integer call() {
        access.requireOneCluster();
        try (OperatedCluster cluster = access.openZooKeeper()) {
            StopVerdict verdict =
                    StopVerdict.read(brokers.get(), cluster.read(), cluster).withHosts();
            access.output().result(verdict.lines(), verdict.document());
            return Output.exitCode(verdict.isSafe());
        }
    }
}
