package io.regent.cli.migrate;

import io.regent.admin.disk.BrokerProperties;
import io.regent.admin.output.Output;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import io.regent.migration.ChangedMeanings;
import io.regent.migration.ClientCheck;
import io.regent.migration.DefaultQuotas;
import io.regent.migration.DynamicSettings;
import io.regent.migration.KRaftNode;
import io.regent.migration.LogChecks;
import io.regent.migration.MetadataRecords;
import io.regent.migration.MinIsrConversion;
import io.regent.migration.NewProperties;
import io.regent.migration.NodeDirectories;
import io.regent.migration.Problem;
import io.regent.migration.RetentionCheck;
import io.regent.migration.StepReport;
import io.regent.migration.StoredCluster;
import io.regent.migration.StoredClusterReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code regent migrate check}: runs the checks of {@code export} and {@code apply} that do not need a stopped cluster.
 */
@Command(
        name = "check",
        description = {
            "Show what stands in the way of the migration, and what would change.",
            "Run it on each broker's host while the cluster is running."
        })
@CommandHelp(effect = Effect.READS, examples = "regent migrate check server.properties --kafka-home kafka_2.13-4.4.0")
final class MigrateCheckCommand extends StepCommand {
    @Mixin
    private SecretsOption secrets;

    @Mixin
    private KafkaHomeOption kafka;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Set a key in the new properties; may be repeated.")
    private Map<String, String> chosen = new LinkedHashMap<>();

    @Override
    int run(BrokerProperties old, Output output, StepReport report) throws IOException {
        StoredCluster cluster = StoredClusterReader.read(old, output, report);
        KRaftNode broker = NodeOptions.broker(old, Optional.empty());
        cluster.check(report);
        cluster.checkServing(report);
        ClientCheck.warn(ClientCheck.read(old, cluster.image()), report);
        MetadataRecords records =
                MetadataRecords.of(DefaultQuotas.addTo(cluster, old, report), secrets.decryption(old), report);
        records.unifyMinIsr(old);
        report.count(records.snapshot());
        Map<String, String> dynamic = DynamicSettings.of(records.snapshot(), broker.id())
                .neededInFile(records.listenerSettings().getOrDefault(Integer.toString(broker.id()), Map.of()));
        var _ = new NewProperties(old, dynamic, chosen, report);
        kafka.check(NewProperties.preview(old, dynamic, chosen, broker), broker, records.snapshot(), output, report);
        ChangedMeanings.check(old, broker, records.snapshot(), report);
        MinIsrConversion.check(old, chosen, broker, Optional.of(cluster), records.snapshot(), report);
        if (broker.logDirs().stream().anyMatch(Files::exists)) {
            NodeDirectories directories = new NodeDirectories(broker, report);
            directories.checkOwn();
            directories.checkContent(cluster.id());
            Map<TopicPartition, Path> logs = LogChecks.run(broker, records.snapshot(), output, report);
            new RetentionCheck(old, chosen, broker, records.snapshot()).run(logs, report);
        } else {
            report.add(Problem.NOT_CHECKED, "the logs, since " + broker.logDirs() + " is not on this host");
        }
        return report.print(output, summary(report));
    }

    private static String summary(StepReport report) {
        if (report.hasErrors()) {
            return "Do not stop the cluster yet.";
        }
        if (report.has(Problem.CLIENT_OUTDATED)) {
            return "The cluster can be migrated, but Kafka 4 will refuse some of its clients. Kafka 4 needs Java 17.";
        }
        return "No obstacle was found. Kafka 4 needs Java 17, and clients from Kafka 2.1 or newer."
                + " A broker knows only the clients since its last start.";
    }
}
