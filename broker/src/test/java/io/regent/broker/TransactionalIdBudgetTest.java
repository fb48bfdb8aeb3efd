package io.regent.broker;

import static io.regent.common.HealthFinding.sentences;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.HostAndPort;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.client.BlockingSender;
import io.regent.broker.client.OutgoingSecurity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class TransactionalIdBudgetTest {
    @TempDir
    private Path dir;

    @AutoClose
    private TestCluster cluster;

    private BrokerServer broker;

    @Test
    void newIdsWaitAfterAWarningUntilOthersExpireWhileKnownIdsContinue() throws Exception {
        cluster = new TestCluster(dir);
        start(Duration.ofDays(1));
        try (Admin admin = TestCluster.admin(broker)) {
            admin.fenceProducers(List.of("id-1", "id-2", "id-3")).all().get();
        }
        await().untilAsserted(() -> assertThat(warnings())
                .anyMatch(line -> line.contains("transactional ids, and refuses new ones when")
                        && line.contains("come from 'adminclient-")));

        assertThat(init("id-4")).isEqualTo(Errors.NONE);
        assertThat(init("id-5")).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(init("id-1")).isEqualTo(Errors.NONE);

        broker.shutdown();
        start(Duration.ofMillis(1));
        await().atMost(Duration.ofMinutes(1)).until(() -> init("id-5"), Errors.NONE::equals);
    }

    private void start(Duration expiry) throws Exception {
        broker = cluster.start(
                1,
                Map.of(
                        RegentConfigs.COORDINATOR_STATE_MAX_BYTES_CONFIG,
                        "1000",
                        "transaction.state.log.num.partitions",
                        "1",
                        "transaction.state.log.replication.factor",
                        "1",
                        "transaction.state.log.min.isr",
                        "1",
                        "transaction.remove.expired.transaction.cleanup.interval.ms",
                        "100",
                        "transactional.id.expiration.ms",
                        "" + expiry.toMillis()));
    }

    private Errors init(String id) throws IOException {
        var data = new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(60_000);
        return ((InitProducerIdResponse) send(new InitProducerIdRequest.Builder(data))).error();
    }

    private List<String> warnings() throws IOException {
        ApiVersionsRequest request = HealthReport.request();
        var builder = new ApiVersionsRequest.Builder(request.data(), request.version(), request.version());
        return sentences(
                HealthReport.in(((ApiVersionsResponse) send(builder)).data()).warnings());
    }

    private AbstractResponse send(AbstractRequest.Builder<?> request) throws IOException {
        HostAndPort address = HostAndPort.fromString(TestCluster.address(broker));
        try (OutgoingSecurity security = OutgoingSecurity.of(
                        BrokerConfig.fromMap(Map.of("zookeeper.connect", cluster.zooKeeperConnect())));
                BlockingSender sender = new BlockingSender("invoices", security, 60_000, Time.SYSTEM)) {
            return sender.send(
                            new Node(broker.brokerId(), address.getHost(), address.getPort()),
                            request,
                            BlockingSender.Interruption.NONE)
                    .responseBody();
        }
    }
}
