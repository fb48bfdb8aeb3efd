package io.regent.it.conformance;

import static io.regent.it.fixtures.KafkaTool.CONFIGS;
import static io.regent.it.fixtures.KafkaTool.ELECTION;
import static io.regent.it.fixtures.KafkaTool.REASSIGN;
import static io.regent.it.fixtures.KafkaTool.TOPICS;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.KafkaTool;
import io.regent.it.fixtures.PeerProcess.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;

/** What an operator does with Kafka's tools on a cluster of three brokers. One thread. */
final class ToolScript {
    private final ItCluster cluster;
    private final Path directory;
    private final String orderAfterCancel;

    /**
     * A run of a tool. It is repeated until the output has the awaited text, which must not occur before the broker has
     * received the effects of all earlier steps.
     */
    private record Step(String awaited, KafkaTool tool, String arguments) {}

    /**
     * @param directory for reassignment plans
     * @param orderAfterCancel the replicas that this cluster gives 3,2 when its move to 2,1 is cancelled. The output
     *     omits them
     */
    ToolScript(ItCluster cluster, Path directory, String orderAfterCancel) {
        this.orderAfterCancel = orderAfterCancel;
        this.cluster = cluster;
        this.directory = directory;
    }

    /** Runs all tools, and returns what they print. */
    String run() throws Exception {
        String plan = plan("plan", "tooled", "2,1");
        String unknown = plan("unknown", "tooled", "2,9");
        String slow = plan("slow", "slow", "2,1");
        String configured = "--entity-type topics --entity-name tooled";
        String cancelled = "is " + orderAfterCancel + " rather than 2,1";
        String described = "Topic: slow\tPartition: 0\tLeader: 3\tReplicas: " + orderAfterCancel + "\tIsr: 3,2\tElr";
        List<Step> script = List.of(
                new Step("exit 0", TOPICS, "--create --topic tooled --replica-assignment 3:2,2:3"),
                new Step("already exists", TOPICS, "--create --topic tooled --partitions 2"),
                new Step("PartitionCount: 2", TOPICS, "--describe --topic tooled"),
                new Step("exit 0", TOPICS, "--alter --topic tooled --partitions 3 --replica-assignment 3:2,2:3,3:2"),
                new Step("PartitionCount: 3", TOPICS, "--describe --topic tooled"),
                new Step("higher than", TOPICS, "--alter --topic tooled --partitions 2"),
                new Step("Completed", CONFIGS, configured + " --alter --add-config retention.ms=60000"),
                new Step("Not a number", CONFIGS, configured + " --alter --add-config retention.ms=many"),
                new Step("retention.ms=60000", CONFIGS, configured + " --describe"),
                new Step("already elected", ELECTION, "--election-type preferred --topic tooled --partition 0"),
                new Step("could not be elected", ELECTION, "--election-type preferred --topic untold --partition 0"),
                new Step("Successfully started", REASSIGN, plan + " --execute --throttle 1000000"),
                new Step("is completed", REASSIGN, plan + " --verify"),
                new Step("None of", REASSIGN, plan + " --cancel"),
                new Step("Unknown broker", REASSIGN, unknown + " --execute"),
                new Step("No partition", REASSIGN, "--list"),
                new Step("was set to 1 B/s", REASSIGN, slow + " --execute --throttle 1"),
                new Step("still in progress", REASSIGN, slow + " --verify"),
                new Step("adding: 1. removing: 3", REASSIGN, "--list"),
                new Step("Replicas: 2,1,3\tIsr: 3,2\tAdding Replicas: 1", TOPICS, "--describe --topic slow"),
                new Step("Cannot execute because", REASSIGN, slow + " --execute --throttle 1"),
                new Step("Successfully cancelled", REASSIGN, slow + " --cancel"),
                new Step(cancelled, REASSIGN, slow + " --verify"),
                new Step(described, TOPICS, "--describe --topic slow"),
                new Step("exit 0", TOPICS, "--delete --topic slow"),
                new Step("Replicas: 2,1\tIsr: 2,1\tElr", TOPICS, "--describe --topic tooled"),
                new Step("exit 0", TOPICS, "--delete --topic tooled"),
                new Step("does not exist as expected", TOPICS, "--delete --topic tooled"));

        createSlowTopic();
        return outputOf(script).replace(cancelled, "(cancelled)").replace(described, "(described)");
    }

    /** Writes a reassignment plan, and returns the option for it. */
    private String plan(String name, String topic, String replicas) throws Exception {
        Path file = directory.resolve(name + ".json");
        return "--reassignment-json-file " + KafkaTool.plan(file, topic, "\"replicas\":[" + replicas + "]");
    }

    /**
     * Creates a topic with 16 MB of records and a replication throttle of 1 byte a second. Replicas out of sync then
     * get one fetch of a megabyte in each quota window, so that a reassignment lasts longer than all steps.
     */
    private void createSlowTopic() throws Exception {
        NewTopic slow = ItCluster.placed("slow", List.of(List.of(3, 2)))
                .configs(Map.of("leader.replication.throttled.replicas", "*"));
        AlterConfigOp crawl =
                new AlterConfigOp(new ConfigEntry("leader.replication.throttled.rate", "1"), AlterConfigOp.OpType.SET);
        try (Admin admin = cluster.admin()) {
            for (int broker : List.of(2, 3)) {
                admin.incrementalAlterConfigs(Map.of(
                                new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(broker)),
                                List.of(crawl)))
                        .all()
                        .get();
            }
        }

        // Wait until the leader has received its role: if it refuses the first batch but accepts the next one, an
        // idempotent producer retries forever.
        cluster.create(slow);
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap());
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int i = 0; i < 256; i++) {
                sent.add(producer.send(new ProducerRecord<>("slow", 0, null, new byte[64 * 1024])));
            }
            for (Future<RecordMetadata> each : sent) {
                each.get();
            }
        }
    }

    /** The output of all tools, without addresses and topic ids, which differ, and without stack traces. */
    private String outputOf(List<Step> script) throws Exception {
        StringBuilder printed = new StringBuilder();
        for (Step step : script) {
            printed.append(step.arguments()).append('\n').append(outputOf(step));
        }
        return printed.toString()
                .replace(cluster.bootstrap(), "*")
                .lines()
                .filter(line -> !line.startsWith("\tat ") && !line.startsWith("log4j:"))
                .map(line -> line.replaceAll("TopicId: \\S+", "TopicId: *"))
                .collect(Collectors.joining("\n"));
    }

    /** Runs a tool until it prints the awaited text, as brokers receive a change one after the other. */
    private String outputOf(Step step) throws Exception {
        return Awaitility.await(step.toString())
                .pollDelay(Duration.ZERO)
                .atMost(ItCluster.TIMEOUT)
                .until(
                        () -> {
                            Result result =
                                    step.tool().run(cluster, step.arguments().split(" "));
                            return result.output() + "exit " + result.exitCode() + "\n";
                        },
                        output -> output.contains(step.awaited()));
    }
}
