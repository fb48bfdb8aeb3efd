package io.regent.it.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.BrokerProbe;
import io.regent.it.fixtures.CommittedRecords;
import io.regent.it.fixtures.ItCluster;
import io.regent.local.cluster.NodeName;
import io.regent.local.process.Signal;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeProducersResponse;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two transactions have the same coordinator and the same leader, and the marker of one waits for a hung follower. */
@Tag("thorough")
class SlowMarkerIT {
    private static final String SLOW = "slow";
    private static final String HEALTHY = "healthy";
    private static final String HANGING = "hanging";
    /** Longer than the test waits for anything, so that no timeout ends the wait for the follower. */
    private static final int LONG_MS = 300_000;

    @Test
    void aTransactionOnHealthyPartitionsCompletesWhileAnotherWaitsForAHungFollower() throws Exception {
        Map<String, String> settings = Map.of(
                "transaction.state.log.num.partitions",
                "1",
                "transaction.state.log.min.isr",
                "1",
                "request.timeout.ms",
                Integer.toString(LONG_MS),
                "replica.lag.time.max.ms",
                Integer.toString(LONG_MS));
        try (ItCluster nodes = ItCluster.startWithSessionsOf(LONG_MS, 2, settings)) {
            int leader = nodes.controllerFirst().getFirst();
            int follower = nodes.controllerFirst().getLast();
            nodes.create(ItCluster.placed(Topic.TRANSACTION_STATE_TOPIC_NAME, List.of(List.of(leader))));
            nodes.create(ItCluster.placed(HEALTHY, List.of(List.of(leader))));
            nodes.create(ItCluster.placed(SLOW, List.of(List.of(leader, follower))));
            nodes.create(ItCluster.placed(HANGING, List.of(List.of(leader, follower))));
            try (KafkaProducer<String, String> slow = producer(nodes, SLOW);
                    KafkaProducer<String, String> healthy = producer(nodes, HEALTHY);
                    BrokerProbe probe = nodes.probe(NodeName.broker(leader), ItCluster.TIMEOUT);
                    BrokerProbe operator = nodes.probe(NodeName.broker(leader), Duration.ofMillis(LONG_MS))) {
                begin(slow, SLOW, "first");
                begin(healthy, HEALTHY, "first");
                nodes.signal(follower, Signal.STOP);
                FutureTask<Map<Errors, Integer>> abort = new FutureTask<>(() -> abort(operator));
                try {
                    Thread.ofVirtual().start(abort);
                    slow.commitTransaction();
                    await("the slow marker is appended")
                            .atMost(ItCluster.TIMEOUT)
                            .until(() -> !isOpen(probe, SLOW));

                    healthy.commitTransaction();
                    awaitCompleted(probe, HEALTHY);
                    begin(healthy, HEALTHY, "second");
                    healthy.commitTransaction();
                    awaitCompleted(probe, HEALTHY);

                    assertThat(stateOf(probe, SLOW)).isEqualTo("PrepareCommit");
                } finally {
                    nodes.signal(follower, Signal.CONT);
                }
                assertThat(abort.get())
                        .as("an operator's abort waits, and is not repeated")
                        .containsOnlyKeys(Errors.NONE);
                begin(slow, SLOW, "second");
                slow.commitTransaction();
                awaitCompleted(probe, SLOW);
            }
            for (String topic : List.of(SLOW, HEALTHY)) {
                assertThat(CommittedRecords.of(nodes.bootstrap(), topic)).containsExactly("first", "second");
                assertThat(CommittedRecords.logEnds(nodes.bootstrap(), List.of(new TopicPartition(topic, 0)))
                                .values())
                        .as("two records and two markers")
                        .containsExactly(4L);
            }
        }
    }

    private static KafkaProducer<String, String> producer(ItCluster nodes, String transactionalId) {
        KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of(
                        ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, nodes.bootstrap(),
                        ProducerConfig.TRANSACTIONAL_ID_CONFIG, transactionalId,
                        ProducerConfig.TRANSACTION_TIMEOUT_CONFIG, LONG_MS),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    private static void begin(KafkaProducer<String, String> producer, String topic, String value) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, 0, null, value)).get();
    }

    private static Map<Errors, Integer> abort(BrokerProbe leader) throws IOException {
        var marker = new WriteTxnMarkersRequest.TxnMarkerEntry(
                4711, (short) 0, 0, TransactionResult.ABORT, List.of(new TopicPartition(HANGING, 0)));
        var request = new WriteTxnMarkersRequest.Builder(ApiKeys.WRITE_TXN_MARKERS.latestVersion(), List.of(marker));
        return leader.send(request, WriteTxnMarkersResponse.class).errorCounts();
    }

    /** Whether the topic's leader has an open transaction in its log. */
    private static boolean isOpen(BrokerProbe leader, String topic) throws IOException {
        var request = new DescribeProducersRequest.Builder(new DescribeProducersRequestData());
        request.addTopic(topic).setPartitionIndexes(List.of(0));
        var partition = leader.send(request, DescribeProducersResponse.class)
                .data()
                .topics()
                .getFirst()
                .partitions()
                .getFirst();
        return partition.activeProducers().getFirst().currentTxnStartOffset() >= 0;
    }

    private static void awaitCompleted(BrokerProbe coordinator, String transactionalId) {
        await().atMost(ItCluster.TIMEOUT).until(() -> stateOf(coordinator, transactionalId), "CompleteCommit"::equals);
    }

    private static String stateOf(BrokerProbe coordinator, String transactionalId) throws IOException {
        var request = new DescribeTransactionsRequest.Builder(
                new DescribeTransactionsRequestData().setTransactionalIds(List.of(transactionalId)));
        return coordinator
                .send(request, DescribeTransactionsResponse.class)
                .data()
                .transactionStates()
                .getFirst()
                .transactionState();
    }
}
