package io.regent.cli.topic;

import io.regent.admin.connect.ClusterClient;
import io.regent.admin.output.Document;
import io.regent.admin.output.TextTable;
import io.regent.admin.topics.TopicReport;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.RequestTimeout;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.requests.MetadataResponse.TopicMetadata;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code regent topic list}. */
@Command(name = "list", description = "List the topics.")
final class TopicListCommand implements Runnable {
    @Option(
            names = {"-i", "--internal"},
            description = "Include the internal topics, after the others.")
    private boolean internal;

    @Mixin
    private ClientOptions options;

    @Mixin
    private RequestTimeout timeout;

    @Override
    public void run() {
        try (ClusterClient cluster = options.connect(timeout.get())) {
            TextTable table = new TextTable("NAME", "PARTITIONS", "REPLICAS");
            List<Map<String, Object>> documents = new ArrayList<>();
            for (TopicMetadata topic : cluster.topics()) {
                if (internal || !topic.isInternal()) {
                    int partitions = topic.partitionMetadata().size();
                    table.row(
                            topic.topic(),
                            Integer.toString(partitions),
                            Integer.toString(TopicReport.replicationFactor(topic)));
                    documents.add(Document.of("name", topic.topic())
                            .with("internal", topic.isInternal())
                            .with("partitions", partitions)
                            .with("replicationFactor", TopicReport.replicationFactor(topic)));
                }
            }
            options.output().result(table.lines(), Map.of("topics", documents));
        }
    }
}
