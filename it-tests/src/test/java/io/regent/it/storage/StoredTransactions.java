package io.regent.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.admin.connect.BrokerProbe;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * A committed, an aborted and an open transaction, each with a record and a group's offset, and a check that broker 1
 * has them.
 */
record StoredTransactions(StoredNodes nodes) {
    private static final TopicPartition LEDGER = new TopicPartition("ledger", 0);
    private static final String ID = "transfer";
    private static final String GROUP = "billing";

    /** Writes the data to a new cluster in the directory that the argument names. */
    public static void main(String[] arguments) throws Exception {
        try (StoredNodes nodes = new StoredNodes(Path.of(arguments[0]))) {
            nodes.start(1, Map.of());
            new StoredTransactions(nodes).write();
        }
    }

    void write() throws Exception {
        // The second producer of an id makes the coordinator store the epoch of the first.
        try (KafkaProducer<String, String> first = producer()) {
            begin(first, "committed", 10);
            first.commitTransaction();
        }
        KafkaProducer<String, String> second = producer();
        begin(second, "aborted", 20);
        second.abortTransaction();
        begin(second, "open", 30);
        // A graceful close would abort the transaction.
        second.close(Duration.ZERO);
    }

    private KafkaProducer<String, String> producer() {
        KafkaProducer<String, String> producer = nodes.producer(Map.of("transactional.id", ID));
        producer.initTransactions();
        return producer;
    }

    private static void begin(KafkaProducer<String, String> producer, String value, long offset) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(LEDGER.topic(), value)).get();
        producer.sendOffsetsToTransaction(
                Map.of(LEDGER, new OffsetAndMetadata(offset)), new ConsumerGroupMetadata(GROUP));
    }

    /** Checks that the open transaction is invisible until its producer commits it. */
    void verify() throws Exception {
        assertThat(nodes.committedValues(LEDGER)).containsExactly("committed");
        try (Admin admin = nodes.admin()) {
            assertThat(offset(admin)).isEqualTo(10);
            TransactionDescription open =
                    admin.describeTransactions(List.of(ID)).description(ID).get();
            assertThat(open.state()).isEqualTo(TransactionState.ONGOING);

            commit(open);

            await().atMost(StoredNodes.TIMEOUT).untilAsserted(() -> {
                assertThat(offset(admin)).isEqualTo(30);
                assertThat(nodes.committedValues(LEDGER)).containsExactly("committed", "open");
            });
        }
    }

    private static long offset(Admin admin) throws Exception {
        return admin.listConsumerGroupOffsets(GROUP)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(LEDGER)
                .offset();
    }

    /** Sends the request of a producer that has outlived the upgrade. */
    private void commit(TransactionDescription open) throws IOException {
        EndTxnRequestData commit = new EndTxnRequestData()
                .setTransactionalId(ID)
                .setProducerId(open.producerId())
                .setProducerEpoch((short) open.producerEpoch())
                .setCommitted(true);
        try (BrokerProbe broker = BrokerProbe.connect(
                "127.0.0.1", Utils.getPort(nodes.address("PLAINTEXT")), (int) StoredNodes.TIMEOUT.toMillis())) {
            assertThat(broker.send(new EndTxnRequest.Builder(commit), EndTxnResponse.class)
                            .error())
                    .isEqualTo(Errors.NONE);
        }
    }
}
