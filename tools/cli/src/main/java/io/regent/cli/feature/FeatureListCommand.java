package io.regent.cli.feature;

import com.google.common.collect.ImmutableMap;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.output.TextTable;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.RequestTimeout;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import io.regent.metadata.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code regent feature list}. */
@Command(name = "list", description = "List the features, and whether they are enabled.")
@CommandHelp(effect = Effect.READS, examples = "regent feature list")
final class FeatureListCommand implements Runnable {
    @Mixin
    private ClientOptions options;

    @Mixin
    private RequestTimeout timeout;

    @Override
    public void run() {
        try (ClusterClient cluster = options.connect(timeout.get())) {
            FeatureMetadata features = read(cluster);
            TextTable table = new TextTable("NAME", "STATUS", "LEVEL", "NEEDED BY");
            List<Map<String, Object>> documents = new ArrayList<>();
            for (String name : new TreeSet<>(features.supportedFeatures().keySet())) {
                FinalizedVersionRange finalized = features.finalizedFeatures().get(name);
                int level = finalized == null ? 0 : finalized.maxVersionLevel();
                String status = level == 0 ? "disabled" : "enabled";
                table.row(
                        name,
                        status,
                        Integer.toString(level),
                        Feature.byKey(name)
                                .map(known -> "group.protocol=" + known.groupType())
                                .orElse("-"));
                documents.add(ImmutableMap.of("name", name, "status", status, "level", level));
            }
            options.output()
                    .result(
                            documents.isEmpty()
                                    ? List.of("The broker that responded supports no features. It runs Apache Kafka.")
                                    : table.lines(),
                            Map.of("features", documents));
        }
    }

    static FeatureMetadata read(ClusterClient cluster) {
        return cluster.await(cluster.admin().describeFeatures().featureMetadata(), "list the features");
    }
}
