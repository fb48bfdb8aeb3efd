package io.regent.cli.topic;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.topics.OffsetReader;
import io.regent.admin.topics.TopicSettings;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.cli.client.ClientOptions;
import io.regent.cli.client.ExecuteOption;
import io.regent.cli.client.Outcomes;
import io.regent.cli.client.RequestTimeout;
import io.regent.cli.common.CommandHelp;
import io.regent.cli.common.DryRunOption;
import io.regent.cli.common.Effect;
import io.regent.cli.common.UnitOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code regent topic create}. */
@Command(name = "create", description = "Create topics, and wait until they can be used.")
@CommandHelp(effect = Effect.ACTS, examples = "regent topic create orders --partitions 6 --config retention.ms=7d")
final class TopicCreateCommand implements Callable<Integer> {
    /**
     * Finds the number of usable brokers in a refusal. Metadata also lists drained brokers and controller-only nodes.
     */
    private static final Pattern USABLE_BROKERS = Pattern.compile("(?:available brokers: |only )([1-9]\\d*)");

    @Parameters(arity = "1..*", paramLabel = "NAME", description = "The topics.")
    private List<String> names;

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "Number of partitions (default: the cluster's num.partitions).")
    private Integer partitions;

    @Option(
            names = {"-r", "--replication-factor"},
            paramLabel = "N",
            description = "Replicas of each partition (default: the cluster's default.replication.factor).")
    private Integer replicas;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "A setting of the topics, such as retention.ms=7d; may be repeated.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--if-not-exists", description = "Leave an existing topic as it is, instead of failing.")
    private boolean ifNotExists;

    @Mixin
    private DryRunOption dryRun;

    @Mixin
    private ClientOptions options;

    @Mixin
    private RequestTimeout timeout;

    @Override
    public Integer call() {
        List<NewTopic> topics = names.stream().distinct().map(this::newTopic).toList();
        try (ClusterClient cluster = options.connect(timeout.get())) {
            CreateTopicsResult result =
                    cluster.admin().createTopics(topics, new CreateTopicsOptions().validateOnly(dryRun.isGiven()));
            Outcomes outcomes = new Outcomes("topics");
            for (NewTopic topic : topics) {
                String name = topic.name();
                try {
                    cluster.await(result.values().get(name), "create topic " + name);
                    if (dryRun.isGiven()) {
                        outcomes.add(name, ExecuteOption.PLANNED, "Would create topic " + name + ".", Map.of());
                    } else if (isHidden(cluster, name)) {
                        options.warn(
                                "cannot wait for the leaders of topic " + name + ": the user needs DESCRIBE on it");
                        outcomes.add(name, "created", "Created topic " + name + ".", Map.of());
                    } else {
                        addCreated(awaitUsable(cluster, name), outcomes);
                    }
                } catch (CommandFailure e) {
                    if (ifNotExists
                            && e.getCause() instanceof TopicExistsException
                            && (isHidden(cluster, name)
                                    || cluster.findTopic(name).isPresent())) {
                        outcomes.add(name, "exists", "Topic " + name + " exists already, and is unchanged.", Map.of());
                    } else {
                        outcomes.fail(name, e.getMessage() + remedy(e));
                    }
                }
            }
            return outcomes.print(options);
        }
    }

    private NewTopic newTopic(String name) {
        if (!Topic.isValid(name)) {
            throw new CommandFailure(
                    "'" + name + "' cannot name a topic: use up to 249 ASCII letters, digits, '.', '_' and '-'");
        }
        Optional<Integer> count = Optional.ofNullable(partitions);
        Optional<Integer> factor = Optional.ofNullable(replicas);
        count.ifPresent(value -> CommandFailure.requireWithin("--partitions", value, 1, Integer.MAX_VALUE));
        factor.ifPresent(value -> CommandFailure.requireWithin("--replication-factor", value, 1, Short.MAX_VALUE));
        return new NewTopic(name, count, factor.map(Integer::shortValue))
                .configs(Map.copyOf(Maps.transformEntries(settings, UnitOptions::withoutUnit)));
    }

    /** The right to create a topic does not include the right to describe it. */
    private static boolean isHidden(ClusterClient cluster, String name) {
        return cluster.metadata(List.of(name)).errors().get(name) == Errors.TOPIC_AUTHORIZATION_FAILED;
    }

    private TopicMetadata awaitUsable(ClusterClient cluster, String name) {
        if (!cluster.awaitLeaders(name, 0, 1)) {
            throw new CommandFailure("topic " + name + " is created, but not all of its partitions have a leader after "
                    + Units.duration(timeout.get()));
        }
        TopicMetadata topic = cluster.topic(name);
        // A leader responds only when it has created its log.
        var _ = OffsetReader.logs(cluster, List.of(topic));
        return topic;
    }

    private static void addCreated(TopicMetadata topic, Outcomes outcomes) {
        int count = topic.partitionCount();
        int factor = topic.replicationFactor();
        outcomes.add(
                topic.name(),
                "created",
                "Created topic " + topic.name() + ": " + Units.count(count, "partition") + ", replication factor "
                        + factor + ".",
                ImmutableMap.of("partitions", count, "replicationFactor", factor));
    }

    private String remedy(CommandFailure failure) {
        return switch (failure.getCause()) {
            case InvalidReplicationFactorException tooMany ->
                "; start more brokers"
                        + USABLE_BROKERS
                                .matcher(failure.getMessage())
                                .results()
                                .findFirst()
                                .map(usable -> ", or give --replication-factor " + usable.group(1))
                                .orElse("");
            case InvalidConfigurationException invalid -> TopicSettings.hint(failure, settings.keySet());
            case null, default -> "";
        };
    }
}
