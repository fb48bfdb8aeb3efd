package io.regent.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.KafkaTool;
import io.regent.local.cluster.NodeName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;

/** Transactions that are open in a partition and unknown to their coordinator: nobody ends them. */
final class HangingTransactions {
    private HangingTransactions() {}

    /** Waits until nothing is open in any partition, and has Kafka's tool search every broker. */
    static void assertNone(ItCluster cluster) throws Exception {
        try (Admin admin = cluster.admin()) {
            List<TopicPartition> partitions = partitions(admin);
            Awaitility.await("the same end for both isolation levels")
                    .atMost(ItCluster.TIMEOUT)
                    .untilAsserted(() -> assertThat(ends(admin, partitions, IsolationLevel.READ_COMMITTED))
                            .isEqualTo(ends(admin, partitions, IsolationLevel.READ_UNCOMMITTED)));
        }
        for (NodeName broker : cluster.local().brokers()) {
            assertThat(find(cluster, "--broker-id", Integer.toString(broker.brokerId())))
                    .isEmpty();
        }
    }

    /** What {@code kafka-transactions.sh find-hanging} prints below its heading. */
    static List<String> find(ItCluster cluster, String... where) throws IOException, InterruptedException {
        return KafkaTool.TRANSACTIONS
                .on(cluster, KafkaTool.joined(List.of("find-hanging", "--max-transaction-timeout", "0"), where))
                .lines()
                .dropWhile(line -> !line.startsWith("Topic"))
                .skip(1)
                .filter(line -> !line.isBlank())
                .toList();
    }

    private static List<TopicPartition> partitions(Admin admin) throws Exception {
        var topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        List<TopicPartition> partitions = new ArrayList<>();
        admin.describeTopics(topics)
                .allTopicNames()
                .get()
                .forEach((topic, description) -> description
                        .partitions()
                        .forEach(partition -> partitions.add(new TopicPartition(topic, partition.partition()))));
        return partitions;
    }

    private static Map<TopicPartition, Long> ends(
            Admin admin, List<TopicPartition> partitions, IsolationLevel isolation) throws Exception {
        Map<TopicPartition, OffsetSpec> latest = new HashMap<>();
        partitions.forEach(partition -> latest.put(partition, OffsetSpec.latest()));
        Map<TopicPartition, Long> ends = new HashMap<>();
        admin.listOffsets(latest, new ListOffsetsOptions(isolation))
                .all()
                .get()
                .forEach((partition, end) -> ends.put(partition, end.offset()));
        return ends;
    }
}
