package io.regent.cli.migrate;

import io.regent.admin.output.Output;
import io.regent.migration.InstalledKafka;
import io.regent.migration.KRaftNode;
import io.regent.migration.Kafka4Release;
import io.regent.migration.Problem;
import io.regent.migration.Snapshot;
import io.regent.migration.StepReport;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The option that names the Kafka which the node will run. Filled by the command line; one thread. */
final class KafkaHomeOption {
    @Option(
            names = "--kafka-home",
            paramLabel = "DIR",
            description =
                    "Try the new settings and the plug-ins with this Kafka 4: an unpacked distribution, or a directory with its jars.")
    private Path home;

    void check(String properties, KRaftNode node, Snapshot snapshot, Output output, StepReport report)
            throws IOException {
        if (home == null) {
            report.add(
                    Problem.NOT_CHECKED,
                    "whether the installed Kafka is " + Kafka4Release.OLDEST
                            + " or newer and accepts the settings and plug-ins, since --kafka-home is not given");
            return;
        }
        InstalledKafka kafka = new InstalledKafka(home);
        output.note("Trying the settings with " + kafka);
        kafka.check(properties, node.id(), snapshot, report);
    }
}
