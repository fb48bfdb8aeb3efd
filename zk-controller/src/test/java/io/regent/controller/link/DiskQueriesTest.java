package io.regent.controller.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.common.net.HostResolver;
import io.regent.controller.link.transport.Connector;
import io.regent.controller.link.transport.LinkSettings;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.PartitionId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class DiskQueriesTest {

    private static final PartitionId ORDERS = new PartitionId("orders", 3);

    @AutoClose
    private final BrokerChannels link = new BrokerChannels(
            new LinkSettings(9, "PLAINTEXT", 30_000, 100_000_000, Optional.empty()),
            new Connector("PLAINTEXT", HostResolver.SYSTEM));

    @AutoClose
    private final FakeBroker broker = new FakeBroker();

    DiskQueriesTest() throws IOException {}

    @Test
    void currentLogsAndWorkingDirectoriesAreReportedOverOneConnection() throws Exception {
        broker.answers = request -> new DescribeLogDirsResponse(new DescribeLogDirsResponseData()
                .setResults(List.of(
                        directory(70, false),
                        directory(5, true),
                        new DescribeLogDirsResult().setErrorCode(Errors.KAFKA_STORAGE_ERROR.code()))));
        BrokerDisks.Volume volume = new BrokerDisks.Volume(1_000, 400);

        assertThat(query(Optional.of(List.of(ORDERS))))
                .isEqualTo(new BrokerDisks(Map.of(ORDERS, 70L), List.of(volume, volume)));
        query(Optional.empty());

        List<DescribeLogDirsRequest> requests = broker.all(DescribeLogDirsRequest.class);
        assertThat(requests.getFirst().data().topics().find("orders").partitions())
                .containsExactly(3);
        assertThat(requests.getLast().isAllTopicPartitions()).isTrue();
        assertThat(broker.connections).hasValue(1);
    }

    @Test
    void aRefusalIsNoEmptyDisk() {
        broker.answers = request -> new DescribeLogDirsResponse(
                new DescribeLogDirsResponseData().setErrorCode(Errors.CLUSTER_AUTHORIZATION_FAILED.code()));

        assertThatThrownBy(() -> query(Optional.empty())).hasCauseInstanceOf(ClusterAuthorizationException.class);
    }

    @Test
    void aRefusalInAVersionWithoutAnErrorCodeIsNoEmptyDisk() {
        broker.answers = request -> new DescribeLogDirsResponse(new DescribeLogDirsResponseData());

        assertThatThrownBy(() -> query(Optional.empty())).hasCauseInstanceOf(ClusterAuthorizationException.class);
    }

    @Test
    void aClosedConnectionFailsOneQueryOnly() throws Exception {
        broker.answers = request -> null;
        assertThatThrownBy(() -> query(Optional.empty())).isInstanceOf(ExecutionException.class);

        broker.answers = request -> new DescribeLogDirsResponse(
                new DescribeLogDirsResponseData().setResults(List.of(directory(70, false))));
        assertThat(query(Optional.empty()).logBytes()).containsEntry(ORDERS, 70L);
    }

    private BrokerDisks query(Optional<List<PartitionId>> partitions) throws Exception {
        return link.disks(Fixtures.broker(1, 101, broker.port()), partitions).get(20, TimeUnit.SECONDS);
    }

    private static DescribeLogDirsResult directory(long logBytes, boolean isFuture) {
        return new DescribeLogDirsResult()
                .setTotalBytes(1_000)
                .setUsableBytes(400)
                .setTopics(List.of(new DescribeLogDirsTopic()
                        .setName(ORDERS.topic())
                        .setPartitions(List.of(new DescribeLogDirsPartition()
                                .setPartitionIndex(ORDERS.partition())
                                .setPartitionSize(logBytes)
                                .setIsFutureKey(isFuture)))));
    }
}
