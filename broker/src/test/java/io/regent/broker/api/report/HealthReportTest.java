package io.regent.broker.api.report;

import static io.regent.common.HealthFinding.sentences;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.regent.broker.FakeAuthorizer;
import io.regent.broker.budget.Creator;
import io.regent.broker.budget.RecentCreators;
import io.regent.broker.health.DownServers;
import io.regent.broker.network.Access;
import io.regent.broker.replica.DamagedReplica;
import io.regent.common.HealthFinding;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.Test;

class HealthReportTest {
    private static final HealthFinding.Kind SAMPLE = new HealthFinding.Kind("sample", "{}");

    private static final class DescribesOrders extends FakeAuthorizer {
        @Override
        public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
            return actions.stream()
                    .map(action -> action.operation() == AclOperation.DESCRIBE
                                    && action.resourcePattern().name().equals("orders")
                            ? AuthorizationResult.ALLOWED
                            : AuthorizationResult.DENIED)
                    .toList();
        }
    }

    @Test
    void partitionsThatAClientMayNotDescribeAreNeitherNamedNorCounted() {
        HealthReport report = HealthReport.NONE
                .withPartitionWarnings(warnings("secret", 50))
                .withPartitionWarnings(warnings("orders", 2))
                .with(List.of(), List.of(SAMPLE.of("general")));

        assertThat(received(report)).containsExactly("general", "orders-0", "orders-1");
    }

    @Test
    void otherClientsAreNamedOnlyToThoseWhoMayDescribeTheCluster() {
        RecentCreators creators = new RecentCreators(Time.SYSTEM);
        creators.add(new Creator("payroll", InetAddress.getLoopbackAddress()));
        HealthReport report =
                HealthReport.NONE.with(List.of(), List.of(creators.withNames(SAMPLE.of("Little is left."))));
        ApiVersionsResponseData withAllRights = new ApiVersionsResponseData();
        report.addTo(withAllRights, new Access(Optional.empty(), null));

        assertThat(received(report)).containsExactly("Little is left.");
        assertThat(HealthReport.in(withAllRights).warnings().getFirst().sentence())
                .contains("'payroll' at ");
    }

    @Test
    void onlyThoseWhoMayDescribeTheClusterLearnTheAddressOfAZooKeeperServer() {
        HealthReport report = HealthReport.NONE.with(List.of(), List.of(DownServers.warning(2, 3, "host2:2181")));
        ApiVersionsResponseData allowed = new ApiVersionsResponseData();
        ApiVersionsResponseData denied = new ApiVersionsResponseData();

        report.addTo(allowed, new Access(Optional.empty(), null));
        report.addTo(denied, new Access(Optional.of(new DescribesOrders()), null));

        assertThat(HealthReport.in(allowed).warnings().getFirst().sentence()).contains("server 2 of 3 (host2:2181) is");
        assertThat(received(report)).singleElement().asString().contains("server 2 of 3 is");
        assertThat(denied.unknownTaggedFields()).noneMatch(field -> new String(field.data(), UTF_8).contains("host2"));
    }

    @Test
    void onlyThoseWhoMayDescribeTheClusterLearnTheAddressOfThePage() {
        HealthReport report = HealthReport.NONE.withPage(Optional.of("http://127.0.0.1:9600/"));
        ApiVersionsResponseData allowed = new ApiVersionsResponseData();
        ApiVersionsResponseData denied = new ApiVersionsResponseData();

        report.addTo(allowed, new Access(Optional.empty(), null));
        report.addTo(denied, new Access(Optional.of(new DescribesOrders()), null));

        assertThat(HealthReport.in(allowed)).isEqualTo(report);
        assertThat(HealthReport.in(denied).page()).isEmpty();
    }

    @Test
    void warningsBeyondTheLimitAreOnlyCounted() {
        assertThat(received(HealthReport.NONE.withPartitionWarnings(warnings("orders", 50))))
                .hasSize(HealthReport.MAX_PARTITION_WARNINGS + 1)
                .last()
                .asString()
                .contains("40 not shown");
    }

    @Test
    void damageThatAClientMayNotDescribeIsOnlyCounted() {
        var orders = new DamagedReplica(1, new TopicPartition("orders", 0), List.of("5-9", "20-20"), false);
        var secret = new DamagedReplica(1, new TopicPartition("secret", 0), List.of("1-1"), true);
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        HealthReport.NONE
                .withDamaged(List.of(secret, orders))
                .addTo(response, new Access(Optional.of(new DescribesOrders()), null));

        HealthReport report = HealthReport.in(response);
        assertThat(report.damaged()).containsExactly(orders);
        assertThat(report.toString()).doesNotContain("secret");
        assertThat(sentences(report.warnings())).singleElement().asString().contains("orders-0:5-9,orders-0:20-20");
        assertThat(sentences(report.problems())).singleElement().asString().contains("1 of its replicas");
    }

    @Test
    void aStalledBrokerNamesNoPartition() {
        assertThat(received(HealthReport.ofStall(1).withPartitionWarnings(warnings("orders", 1))))
                .isEmpty();
    }

    @Test
    void obstaclesAndShortReplicasNameOnlyTheTopicsThatAClientMayDescribe() {
        HealthFinding obstacle = new HealthFinding.Kind("blocked", "broker {} is blocked").of(1);
        TopicPartition orders = new TopicPartition("orders", 3);
        ApiVersionsResponseData response = new ApiVersionsResponseData();

        new HealthReport(false, List.of(obstacle.withTopics(List.of("secret", "orders"))))
                .withSpace(new ReplicaSpace(false, Set.of(orders, new TopicPartition("secret", 0))))
                .addTo(response, new Access(Optional.of(new DescribesOrders()), null));

        assertThat(HealthReport.in(response))
                .isEqualTo(new HealthReport(false, List.of(obstacle.withTopics(List.of("orders"))))
                        .withSpace(new ReplicaSpace(false, Set.of(orders))));
    }

    @Test
    void aClientReceivesAllWaitingPartitionsThatItMayDescribeAndNoOthers() {
        Set<TopicPartition> orders = warnings("orders", 5_000).keySet();
        ApiVersionsResponseData response = new ApiVersionsResponseData();

        HealthReport.NONE
                .withWaiting(Sets.union(orders, Set.of(new TopicPartition("secret", 0))))
                .addTo(response, new Access(Optional.of(new DescribesOrders()), null));

        assertThat(HealthReport.in(response)).isEqualTo(HealthReport.NONE.withWaiting(orders));
    }

    private static Map<TopicPartition, HealthFinding> warnings(String topic, int partitions) {
        return IntStream.range(0, partitions)
                .mapToObj(index -> new TopicPartition(topic, index))
                .collect(Collectors.toMap(partition -> partition, SAMPLE::of));
    }

    private static List<String> received(HealthReport report) {
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        report.addTo(response, new Access(Optional.of(new DescribesOrders()), null));
        return sentences(HealthReport.in(response).warnings());
    }
}
