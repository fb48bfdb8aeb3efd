package io.regent.container;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.common.Printable;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.internals.Topic;

/**
 * Translates the calls of Kafka's and Confluent's tools that compose files make into commands of {@code regent}. One
 * thread.
 */
public final class KafkaTools {

    /** As long as Kafka's admin client tries to reach a cluster. */
    private static final Duration TOOL_TIMEOUT = Duration.ofSeconds(60);

    private static final String CONNECTION = "--bootstrap-server --command-config";
    private static final String TOPIC = "--topic";

    private final ToIntFunction<List<String>> regent;
    private final PrintWriter out;

    /** @param regent runs a command, and returns its exit code */
    public KafkaTools(ToIntFunction<List<String>> regent, PrintWriter out) {
        this.regent = regent;
        this.out = out;
    }

    /**
     * Returns the exit code.
     *
     * @throws CommandFailure if the tool or an option is not translated, or the cluster cannot be reached
     */
    public int run(String tool, List<String> arguments) {
        return switch (tool.replaceFirst("\\.sh$", "")) {
            case "kafka-topics" ->
                topics(new ToolOptions(
                        tool,
                        arguments,
                        CONNECTION + " --zookeeper --topic --partitions --replication-factor --config",
                        "--list --create --describe --delete --if-not-exists --if-exists --exclude-internal --force"));
            case "kafka-broker-api-versions" ->
                run(
                        List.of("health", "--broker-only"),
                        reach(new ToolOptions(tool, arguments, CONNECTION, ""), Duration.ZERO));
            case "kafka-console-producer" ->
                produce(new ToolOptions(
                        tool, arguments, "--bootstrap-server --broker-list --producer.config --topic", ""));
            case "kafka-console-consumer" ->
                consume(new ToolOptions(
                        tool,
                        arguments,
                        "--bootstrap-server --consumer.config --topic --group --max-messages --timeout-ms",
                        "--from-beginning"));
            case "kafka-consumer-groups" ->
                groups(new ToolOptions(tool, arguments, CONNECTION + " --group", "--list --describe --all-groups"));
            case "cub" ->
                cub(new ToolOptions(
                        tool,
                        arguments,
                        "-b --bootstrap_broker_list -z --zookeeper_connect -c --config -s --security-protocol",
                        ""));
            default ->
                throw new CommandFailure("this image does not have " + Printable.of(tool)
                        + "; run it in a container of Apache Kafka's image, whose tools work with Regent");
        };
    }

    private int topics(ToolOptions options) {
        String action = options.action("--list", "--create", "--describe", "--delete");
        if (action.equals("--create") || action.equals("--delete")) {
            var _ = options.required(TOPIC);
        }
        ToolCluster.Reached cluster = reach(options, TOOL_TIMEOUT);
        List<String> names = options.values(TOPIC).stream()
                .flatMap(list -> Draft.words(list).stream())
                .toList();
        List<String> existing = cluster.topics().stream()
                .filter(name -> names.isEmpty() || names.contains(name))
                .filter(name -> !(options.has("--exclude-internal") && Topic.isInternal(name)))
                .toList();
        return switch (action) {
            case "--list" -> {
                // Scripts read this list, so it has Kafka's form and not that of Regent's table.
                existing.forEach(out::println);
                yield 0;
            }
            case "--create" ->
                run(
                        concat(
                                List.of("topic", "create"),
                                options.passed("--partitions", "--replication-factor", "--config", "--if-not-exists"),
                                names),
                        cluster);
            case "--delete" -> run(concat(List.of("topic", "delete"), options.passed("--if-exists"), names), cluster);
            default ->
                options.has("--if-exists") && existing.isEmpty()
                        ? 0
                        : run(concat(List.of("topic", "describe"), names), cluster);
        };
    }

    private int produce(ToolOptions options) {
        return run(List.of("produce", options.required(TOPIC)), reach(options, TOOL_TIMEOUT));
    }

    private int consume(ToolOptions options) {
        return run(
                concat(
                        List.of(
                                "consume",
                                options.required(TOPIC),
                                "--from=" + (options.has("--from-beginning") ? "beginning" : "end")),
                        options.passed("--group", "--max-messages"),
                        options.value("--timeout-ms").map(ms -> "--timeout=" + ms + "ms").stream()
                                .toList()),
                reach(options, TOOL_TIMEOUT));
    }

    private int groups(ToolOptions options) {
        boolean lists = options.action("--list", "--describe").equals("--list");
        return run(
                lists ? List.of("group", "list") : concat(List.of("group", "describe"), options.values("--group")),
                reach(options, TOOL_TIMEOUT));
    }

    private int cub(ToolOptions options) {
        List<String> words = options.parameters();
        String line = String.join(" ", words);
        Optional<String> config = options.value("-c", "--config");
        if (line.matches("zk-ready \\S+ \\d{1,6}")) {
            ZooKeeperView.connect(words.get(1), Integer.parseInt(words.get(2)) * 1_000)
                    .close();
            out.println("ZooKeeper serves.");
            return 0;
        }
        Optional<String> brokers = options.value("-b", "--bootstrap_broker_list");
        Optional<String> zooKeeper = options.value("-z", "--zookeeper_connect");
        if (!line.matches("kafka-ready \\d{1,6} \\d{1,6}") || (brokers.isEmpty() && zooKeeper.isEmpty())) {
            throw options.failure(
                    "this image translates only \"kafka-ready -b HOST:PORT BROKERS SECONDS\" and \"zk-ready HOST:PORT SECONDS\"");
        }
        ToolCluster.Reached cluster = new ToolCluster(brokers, zooKeeper, config)
                .await(Integer.parseInt(words.get(1)), Duration.ofSeconds(Integer.parseInt(words.get(2))));
        out.println("Live brokers: " + cluster.metadata().brokers().size() + ".");
        return 0;
    }

    private static ToolCluster.Reached reach(ToolOptions options, Duration timeout) {
        Optional<String> brokers = options.value("--bootstrap-server", "--broker-list");
        Optional<String> zooKeeper = options.value("--zookeeper");
        if (brokers.isEmpty() && zooKeeper.isEmpty()) {
            throw options.failure("--bootstrap-server is missing");
        }
        return new ToolCluster(
                        brokers, zooKeeper, options.value("--command-config", "--producer.config", "--consumer.config"))
                .await(1, timeout);
    }

    private int run(List<String> command, ToolCluster.Reached cluster) {
        return regent.applyAsInt(concat(command, cluster.options()));
    }

    @SafeVarargs
    private static List<String> concat(List<String>... parts) {
        List<String> all = new ArrayList<>();
        for (List<String> part : parts) {
            all.addAll(part);
        }
        return all;
    }
}
