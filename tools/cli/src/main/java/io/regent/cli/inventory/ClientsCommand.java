package io.regent.cli.inventory;

import com.google.common.collect.Lists;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.inventory.ClientText;
import io.regent.admin.output.Document;
import io.regent.admin.output.Output;
import io.regent.admin.reading.ClusterClients;
import io.regent.admin.reading.SeenClient;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code regent clients}. */
@Command(
        name = "clients",
        description = {
            "List the clients of a cluster, and find those that Kafka 4 would refuse.",
            "Each Regent broker remembers the clients that it has seen since its start. Exits with 1 if no broker can list its clients."
        })
@CommandHelp(
        effect = Effect.READS,
        examples = {"regent clients", "regent clients --topic orders"})
public final class ClientsCommand implements Callable<Integer> {
    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            description = "List only the clients that have written or read this topic.")
    private String topic;

    @Mixin
    private ClientOptions options;

    @Mixin
    private SurveyTimeout timeout;

    @Override
    public Integer call() {
        try (ClusterClient cluster = options.connect(timeout.first())) {
            ClusterClients all = ClusterClients.read(cluster, timeout.perNode());
            if (topic != null && all.all().stream().noneMatch(client -> client.uses(topic))) {
                // This fails for a mistyped or hidden topic, which must not look like one that nobody uses.
                var _ = cluster.topic(topic);
            }
            ClusterClients shown = topic == null ? all : all.ofTopic(topic);
            options.output()
                    .result(
                            ClientText.lines(shown, Optional.ofNullable(topic), System.currentTimeMillis()),
                            Document.of("complete", shown.isComplete())
                                    .with("clients", Lists.transform(shown.all(), SeenClient::document))
                                    .with("brokers", shown.coverage()));
            return Output.exitCode(shown.isKnown());
        }
    }
}
