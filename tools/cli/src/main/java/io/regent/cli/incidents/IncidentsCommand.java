package io.regent.cli.incidents;

import com.google.common.base.Joiner;
import com.google.common.collect.Lists;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.health.IncidentText;
import io.regent.admin.operations.OperatedCluster;
import io.regent.admin.output.TextTable;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.CommandProvider;
import io.regent.cli.common.Effect;
import io.regent.controller.zk.shared.StoredIncidents;
import io.regent.metadata.Incident;
import io.regent.metadata.IncidentLog;
import io.regent.metadata.znode.BadZnodeException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code regent incidents}. */
@Command(
        name = "incidents",
        description = "Show the last failovers and restarts: when, who, why and how long.",
        subcommands = {IncidentDescribeCommand.class, SilencesCommand.class})
@CommandHelp(
        effect = Effect.READS,
        examples = {"regent incidents", "regent incidents describe 17"})
public final class IncidentsCommand implements Runnable {
    private final List<CommandProvider> providers;

    @Mixin
    private ClientOptions access;

    public IncidentsCommand(List<CommandProvider> providers) {
        this.providers = providers;
    }

    List<CommandProvider> providers() {
        return providers;
    }

    @Override
    public void run() {
        List<Incident> incidents = read(access).incidents().reversed();
        long nowMs = System.currentTimeMillis();
        TextTable table =
                new TextTable("NUMBER", "BEGAN", "KIND", "NODE IDS", "FAILOVER", "NO LEADER FOR", "LASTED", "WHY");
        incidents.forEach(each -> table.row(
                Integer.toString(each.number()),
                IncidentText.began(each),
                IncidentText.label(each.kind()),
                each.nodes().isEmpty() ? "-" : Joiner.on(',').join(each.nodes()),
                each.first(Incident.Stage.LEADERS_MOVED)
                        .flatMap(moved -> each.failoverMs())
                        .map(IncidentText::duration)
                        .orElse("-"),
                each.longestOutage(nowMs)
                        .map(outage -> IncidentText.length(each, outage, nowMs))
                        .orElse("-"),
                each.hasEnded() ? IncidentText.duration(each.lastMs() - each.beganMs()) : "not over",
                IncidentText.summary(each)));
        access.output()
                .result(
                        incidents.isEmpty()
                                ? List.of("No incident is recorded. Only Regent's controller records them.")
                                : table.lines(),
                        Map.of("incidents", Lists.transform(incidents, each -> IncidentText.document(each, nowMs))));
    }

    static IncidentLog read(ClientOptions access) {
        try (OperatedCluster cluster = access.openZooKeeper()) {
            return cluster.await(new StoredIncidents(cluster.session()).read());
        } catch (CompletionException e) {
            if (e.getCause() instanceof BadZnodeException bad) {
                throw new CommandFailure(
                        "cannot read the incidents: " + bad.getMessage()
                                + ". Use a newer Regent, or delete that znode to begin a new record",
                        bad);
            }
            throw e;
        }
    }
}
