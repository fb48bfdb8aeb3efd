package io.regent.it.clients;

import static org.apache.kafka.common.internals.Topic.TRANSACTION_STATE_TOPIC_NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.it.clients.SteppedProducer.Library;
import io.regent.it.fixtures.CommittedRecords;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.testing.TcpProxy;
import io.regent.testing.TestPorts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** With each client library, the coordinator refuses a late commit or abort, and no other request. */
@Tag("thorough")
class LateRequestsIT {
    /** What a broker logs when it refuses such a request. */
    static final String LATE = "that may be late";

    private static final EndTxnDelay NETWORK = new EndTxnDelay();
    private static final List<TcpProxy> PROXIES = new ArrayList<>();

    @AutoClose
    private static ItCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = ItCluster.startZooKeeperFor(
                2,
                Map.of("transaction.state.log.num.partitions", "1", "transaction.state.log.min.isr", "1"),
                new MixedLauncher());
        for (int broker = 1; broker <= 2; broker++) {
            int port = TestPorts.next();
            PROXIES.add(new TcpProxy(port, NETWORK));
            String listeners = "PLAINTEXT://127.0.0.1:" + cluster.portOf(broker) + ",PRODUCERS://127.0.0.1:";
            cluster.configure(
                    broker,
                    "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,PRODUCERS:PLAINTEXT",
                    "listeners=" + listeners + port,
                    "advertised.listeners=" + listeners + PROXIES.getLast().port());
        }
        cluster.restore();
        cluster.create(ItCluster.placed(TRANSACTION_STATE_TOPIC_NAME, List.of(List.of(1, 2))));
    }

    @AfterAll
    static void closeProxies() throws Exception {
        for (TcpProxy proxy : PROXIES) {
            proxy.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void onlyALateRequestIsRefused(Library library) throws Exception {
        cluster.create(ItCluster.placed(library.name(), List.of(List.of(1, 2))));
        int refusedBefore = cluster.linesWith(LATE).size();
        try (SteppedProducer producer =
                new SteppedProducer(library, PROXIES.getFirst().address())) {
            List<String> committed = new ArrayList<>(ordinaryDay(producer));
            assertThat(cluster.linesWith(LATE)).hasSize(refusedBefore);
            // KafkaJS never repeats an EndTxn, so it does not go on after a lost one.
            if (library != Library.KAFKAJS) {
                committed.addAll(lateRequests(producer));
                await().atMost(ItCluster.TIMEOUT)
                        .untilAsserted(() -> assertThat(cluster.linesWith(LATE)).hasSize(refusedBefore + 3));
            }
            assertThat(CommittedRecords.of(cluster.bootstrap(), library.name())).isEqualTo(committed);
        }
    }

    /** Commits and aborts through reconnections and moves of the coordinator, and returns the committed values. */
    private static List<String> ordinaryDay(SteppedProducer producer) throws Exception {
        producer.take("begin", "first", "offsets", "commit", "begin", "aborted", "abort", "begin", "reconnected");
        PROXIES.forEach(TcpProxy::disconnect);
        producer.take("offsets", "commit", "begin", "moved");
        moveCoordinatorTo(2);
        producer.take("offsets", "commit");
        moveCoordinatorTo(1);
        producer.take("begin", "returned", "commit");
        return List.of("first", "reconnected", "moved", "returned");
    }

    /** Delivers a commit or abort in the middle of the next transaction, and returns the committed values. */
    private static List<String> lateRequests(SteppedProducer producer) throws Exception {
        EndTxnDelay.Delayed commit = NETWORK.delayNext();
        producer.take("begin", "repeated", "commit", "begin", "aborted debit");
        commit.deliver();
        producer.take("abort");

        EndTxnDelay.Delayed abort = NETWORK.delayNext();
        producer.take("begin", "aborted", "abort", "begin", "debit");
        abort.deliver();
        producer.take("offsets", "credit", "commit");

        commit = NETWORK.delayNext();
        producer.take("begin", "before the move", "commit");
        moveCoordinatorTo(2);
        moveCoordinatorTo(1);
        producer.take("begin", "aborted debit");
        commit.deliver();
        producer.take("abort");
        return List.of("repeated", "debit", "credit", "before the move");
    }

    private static void moveCoordinatorTo(int broker) throws Exception {
        List<List<Integer>> replicas = List.of(List.of(broker, 3 - broker));
        cluster.reassign(TRANSACTION_STATE_TOPIC_NAME, replicas);
        cluster.awaitReassigned(TRANSACTION_STATE_TOPIC_NAME, replicas);
        cluster.electPreferredLeaders(TRANSACTION_STATE_TOPIC_NAME);
        // KafkaJS does not repeat a request that a coordinator refuses while it loads.
        try (Admin admin = cluster.admin()) {
            await().atMost(ItCluster.TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> !admin.listTransactions()
                            .allByBrokerId()
                            .get()
                            .get(broker)
                            .isEmpty());
        }
    }
}
