package io.regent.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.topics.TopicSettings;
import io.regent.cli.operations.CommandCluster;
import io.regent.cli.operations.CommandCluster.Result;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.zk.cluster.EntityConfigs;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ends the hold of a restore, and counts the records that changed settings may delete. */
@Tag("thorough")
class HoldAndLossTest {
    private static final String UNCLEAN = "unclean.leader.election.enable";
    private static final int MANY_TOPICS = 20;

    @TempDir
    private Path directory;

    @Test
    void whatTheOperatorSetsDuringAHoldStaysAndLossesAreCountedTogether(@TempDir Path data) throws Exception {
        Map<String, String> own = Map.of("cleanup.policy", "compact", UNCLEAN, "true", "retention.ms", "5000");
        try (CommandCluster cluster = new CommandCluster(
                data, 1, "", Map.of(1, Map.of("min.insync.replicas", "1", "offsets.topic.num.partitions", "1")))) {
            for (String topic : List.of("byRegent", "byKafka", "untouched", Topic.GROUP_METADATA_TOPIC_NAME)) {
                cluster.createTopic(topic, own, List.of(List.of(1)));
            }
            createManyTopics(cluster);
            cluster.admin()
                    .alterConsumerGroupOffsets(
                            "g", Map.of(new TopicPartition("untouched", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            SoftAssertions softly = new SoftAssertions();
            softly.check(() ->
                    inFewRequests(cluster, "config set --all-brokers log.retention.ms=1h log.retention.bytes=1MB"));
            String finish = "backup finish " + restoreInPlace(cluster, data);

            softly.check(() -> cluster.run("topic alter byRegent -c " + UNCLEAN + "=false --execute")
                    .exitsWith(0));
            softly.check(() -> assertThat(cluster.run(
                                    "topic alter byRegent -c max.compaction.lag.ms=7d --delete-config retention.ms --execute")
                            .exitsWith(0)
                            .out())
                    .contains("with a later record of the same key"));
            cluster.admin()
                    .incrementalAlterConfigs(Map.of(
                            TopicSettings.resource("byKafka"),
                            List.of(new AlterConfigOp(new ConfigEntry(UNCLEAN, "false"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            softly.check(() -> inFewRequests(cluster, finish));
            softly.assertThat(cluster.run(finish + " --execute").exitsWith(0).out())
                    .doesNotContain("may delete");

            softly.assertThat(stored(cluster, "byRegent"))
                    .isEqualTo(Map.of(
                            "cleanup.policy", "compact", UNCLEAN, "false", "max.compaction.lag.ms", "604800000"));
            softly.assertThat(stored(cluster, "byKafka"))
                    .containsEntry(UNCLEAN, "false")
                    .hasSameSizeAs(own);
            softly.assertThat(stored(cluster, "untouched")).isEqualTo(own);
            softly.assertThat(cluster.operated()
                            .session()
                            .handle()
                            .orElseThrow()
                            .read("/regent/hold")
                            .get())
                    .isEmpty();
            softly.assertAll();
        }
    }

    private static void createManyTopics(CommandCluster cluster) throws Exception {
        List<NewTopic> topics = IntStream.range(0, MANY_TOPICS)
                .mapToObj(number ->
                        new NewTopic("many" + number, 1, (short) 1).configs(Map.of("segment.index.bytes", "1024")))
                .toList();
        cluster.admin().createTopics(topics).all().get();
    }

    private static void inFewRequests(CommandCluster cluster, String preview) throws JMException {
        // Requests are repeated until all leaders are ready, so the first runs are not measured.
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(cluster.run(preview).exitsWith(0).out()).doesNotContain("unknown"));
        long before = countingRequests();
        cluster.run(preview).exitsWith(0);
        assertThat(countingRequests() - before).as(preview).isBetween(1L, 19L);
    }

    private static long countingRequests() throws JMException {
        var beans = ManagementFactory.getPlatformMBeanServer();
        long count = 0;
        for (String request : List.of("DescribeConfigs", "ListOffsets", "DescribeLogDirs")) {
            var pattern = new ObjectName("kafka.network:name=RequestsPerSec,request=" + request + ",*");
            for (ObjectName name : beans.queryNames(pattern, null)) {
                count += (Long) beans.getAttribute(name, "Count");
            }
        }
        return count;
    }

    /** Returns the names of the backup and the listing, when the hold could end. */
    private String restoreInPlace(CommandCluster cluster, Path data) throws IOException {
        cluster.stop(1);
        file("broker", "zookeeper.connect=" + cluster.connect() + "\nlog.dirs=" + data.resolve("logs-1"));
        String where = " --zookeeper " + cluster.connect();
        typed("create --output ~/whole" + where).exitsWith(0);
        typed("begin ~/whole --execute" + where).exitsWith(0);
        typed("logs ~/broker --output ~/logs").exitsWith(0);
        typed("restore ~/whole ~/logs --execute" + where).exitsWith(0);
        cluster.start(1);
        await().atMost(CommandCluster.TIMEOUT)
                .untilAsserted(() -> typed("finish ~/whole ~/logs" + where).exitsWith(0));
        return directory.resolve("whole") + " " + directory.resolve("logs");
    }

    private static Map<String, String> stored(CommandCluster cluster, String topic) throws Exception {
        return new EntityConfigs(cluster.operated().session())
                .read(ConfigZnode.EntityType.TOPICS, topic)
                .get();
    }

    @Test
    void aLossThatCannotBeCountedIsReportedAndKeepsAHold(@TempDir Path data) throws Exception {
        try (CommandCluster cluster = new CommandCluster(data, 2)) {
            String where = " --zookeeper " + cluster.connect();
            typed("create --output ~/early" + where).exitsWith(0);
            cluster.createTopic("held", Map.of("retention.ms", "999999999999999"), List.of(List.of(1)));
            cluster.createTopic("offline", Map.of(), List.of(List.of(2)));
            cluster.stop(2);
            await().atMost(CommandCluster.TIMEOUT)
                    .until(() -> cluster.run("topic alter offline -c retention.ms=1h")
                            .out()
                            .contains("has no leader"));
            SoftAssertions softly = new SoftAssertions();
            for (String change : List.of(
                    "config set --all-brokers log.retention.ms=30d",
                    "config delete --all-brokers log.retention.ms",
                    "topic alter offline -c retention.ms=1h")) {
                softly.assertThat(
                                cluster.run(change + " --execute").exitsWith(0).out())
                        .contains("how many is unknown");
            }
            cluster.run("config set --all-brokers log.retention.bytes=-1 --execute")
                    .exitsWith(0);

            file("wrong", "security.protocol=SSL");
            String finish = "finish ~/early --accept held --command-config ~/wrong --timeout 1s --execute" + where;
            softly.check(() -> assertThat(typed(finish).exitsWith(1).out()).contains("--accept-unknown-loss"));
            softly.assertThat(stored(cluster, "held")).isNotEmpty();
            softly.assertAll();
            typed(finish + " --accept-unknown-loss").exitsWith(0);
            assertThat(stored(cluster, "held")).isEmpty();
        }
    }

    /** A tilde stands for the test's directory. */
    private Result typed(String words) {
        return CommandCluster.runAsTyped("backup " + words.replace("~", directory.toString()));
    }

    private void file(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text);
    }
}
