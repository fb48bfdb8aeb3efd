package io.regent.cli.topic;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.output.Cells;
import io.regent.admin.topics.OffsetReader;
import io.regent.admin.topics.TopicReport;
import io.regent.admin.topics.TopicSettings;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.RequestTimeout;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.Effect;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code regent topic describe}. */
@Command(
        name = "describe",
        description = "Show the settings of topics, and the leader, replicas, ISR and offsets of each partition.")
@CommandHelp(effect = Effect.READS, examples = "regent topic describe orders")
final class TopicDescribeCommand implements Runnable {
    @Parameters(arity = "0..*", paramLabel = "NAME", description = "The topics (default: all but the internal ones).")
    private List<String> names = List.of();

    @Option(
            names = {"-a", "--all-settings"},
            description = "Show the settings that have their default value too.")
    private boolean allSettings;

    @Mixin
    private ClientOptions options;

    @Mixin
    private RequestTimeout timeout;

    @Override
    public void run() {
        try (ClusterClient cluster = options.connect(timeout.get())) {
            List<TopicMetadata> topics = names.isEmpty()
                    ? cluster.topics().stream()
                            .filter(topic -> !topic.isInternal())
                            .toList()
                    : names.stream().distinct().map(cluster::topic).toList();
            var ids = cluster.topicIds(topics.stream().map(TopicMetadata::name).toList());
            var settings = cluster.admin()
                    .describeConfigs(
                            topics.stream().map(TopicDescribeCommand::resource).toList())
                    .values();
            var logs = OffsetReader.logs(cluster, topics);
            List<TopicReport> reports = topics.stream()
                    .map(topic -> new TopicReport(
                            topic,
                            Optional.ofNullable(ids.get(topic.name())),
                            awaitSettings(cluster, topic, settings.get(resource(topic))),
                            logs))
                    .toList();
            options.output()
                    .result(
                            reports.isEmpty()
                                    ? List.of("There are no topics that this user may describe.")
                                    : Cells.paragraphs(reports.stream().map(report -> report.lines(allSettings))),
                            Map.of(
                                    "topics",
                                    reports.stream().map(TopicReport::document).toList()));
        }
    }

    private static ConfigResource resource(TopicMetadata topic) {
        return TopicSettings.resource(topic.name());
    }

    /**
     * A user may have the right to describe a topic, but not its settings; and brokers need ZooKeeper only for those.
     */
    private Optional<Config> awaitSettings(ClusterClient cluster, TopicMetadata topic, KafkaFuture<Config> settings) {
        try {
            return Optional.of(cluster.await(settings, "read the settings of topic " + topic.name()));
        } catch (CommandFailure e) {

            options.warn(e.getMessage());
            return Optional.empty();
        }
    }
}
