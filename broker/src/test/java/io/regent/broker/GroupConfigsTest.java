package io.regent.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.group.LocalGroupCoordinator;
import io.regent.broker.network.TestClient;
import io.regent.kafka4.coordinator.group.GroupConfig;
import io.regent.kafka4.coordinator.group.GroupConfigManager;
import io.regent.metadata.znode.ConfigChangeZnode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The configurations of groups, from the requests through ZooKeeper to the state machine of another broker. */
@Tag("thorough")
class GroupConfigsTest {
    private static final byte GROUP = 32;
    private static final String KEY = "consumer.session.timeout.ms";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static TestCluster cluster;
    private static TestClient client;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(dir);
        BrokerServer broker = cluster.start(
                1, Map.of("authorizer.class.name", FakeAuthorizer.class.getName(), "group." + KEY, "46000"));
        client = new TestClient(Utils.getPort(TestCluster.address(broker))).withTimeout(TIMEOUT);
    }

    @AfterAll
    static void stop() throws IOException {
        client.close();
        cluster.close();
    }

    @BeforeEach
    void grant() {
        FakeAuthorizer.grantAll();
    }

    @Test
    void overridesOfAnyGroupReachAStartingAndARunningBroker() throws Exception {
        List<String> names = List.of("g", ".", "..", "a/b", "<default>", "Köln \0", "x".repeat(30_000));
        for (String name : names) {
            assertThat(alter(name, KEY, OpType.SET, "50000")).isEqualTo(Errors.NONE);
        }
        GroupConfigManager other = managerOf(cluster.start(2));
        for (String name : names) {
            assertThat(other.groupConfig(name).flatMap(GroupConfig::consumerSessionTimeoutMs))
                    .hasValue(50_000);
            assertThat(alter(name, KEY, OpType.DELETE, null)).isEqualTo(Errors.NONE);
        }
        await().atMost(TIMEOUT)
                .until(() ->
                        names.stream().allMatch(name -> other.groupConfig(name).isEmpty()));
    }

    @Test
    void aDescriptionHasTheValuesOfGroupAndBroker() throws IOException {
        assertThat(describe("described").configs().getFirst().value()).isEqualTo("46000");
        assertThat(alter("described", KEY, OpType.SET, "50000")).isEqualTo(Errors.NONE);
        assertThat(describe("described").configs().getFirst().synonyms())
                .map(each -> each.source() + " " + each.name() + "=" + each.value())
                .containsExactly("8 " + KEY + "=50000", "4 group." + KEY + "=46000", "5 group." + KEY + "=45000");
    }

    @ParameterizedTest
    @CsvSource({
        "g, consumer.session.timeout.ms, 1000, INVALID_CONFIG",
        "g, consumer.session.timeout.ms, long, INVALID_CONFIG",
        "g, group.id, other, INVALID_CONFIG",
        "g, streams.assignor.name, unknown, INVALID_CONFIG",
        "g, share.auto.offset.reset, earliest, INVALID_CONFIG",
        "'', consumer.session.timeout.ms, 50000, INVALID_REQUEST"
    })
    void anInvalidChangeIsRefused(String group, String key, String value, Errors error) throws IOException {
        assertThat(alter(group, key, OpType.SET, value)).isEqualTo(error);
    }

    @Test
    void eachRequestNeedsItsRightOnTheGroup() throws IOException {
        FakeAuthorizer.grant(Set.of(new FakeAuthorizer.Right(AclOperation.ALTER_CONFIGS, ResourceType.GROUP)));
        assertThat(alter("guarded", KEY, OpType.SET, "50000")).isEqualTo(Errors.NONE);
        assertThat(describe("guarded").errorCode()).isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED.code());
        FakeAuthorizer.grant(Set.of(new FakeAuthorizer.Right(AclOperation.DESCRIBE_CONFIGS, ResourceType.GROUP)));
        assertThat(alter("guarded", KEY, OpType.SET, "55000")).isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);
        assertThat(describe("guarded").configs().getFirst().value()).isEqualTo("50000");
    }

    @Test
    void aNotificationIsNotJsonSoThatKafkaSkipsIt() {
        assertThat(ConfigChangeZnode.encode("groups/g"))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("groups/g");
    }

    private static GroupConfigManager managerOf(BrokerServer broker) throws ReflectiveOperationException {
        var shard = (Supplier<?>) BrokerParts.field(
                BrokerParts.find(broker, LocalGroupCoordinator.class).settings(), "shard");
        return (GroupConfigManager) BrokerParts.field(shard.get(), "groups");
    }

    private static Errors alter(String group, String key, OpType operation, String value) throws IOException {
        var resource = new AlterConfigsResource().setResourceType(GROUP).setResourceName(group);
        resource.configs()
                .add(new AlterableConfig()
                        .setName(key)
                        .setConfigOperation(operation.id())
                        .setValue(value));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        var response = (IncrementalAlterConfigsResponse)
                client.call(new IncrementalAlterConfigsRequest.Builder(request).build(), 1);
        return Errors.forCode(response.data().responses().getFirst().errorCode());
    }

    private static DescribeConfigsResult describe(String group) throws IOException {
        var request = new DescribeConfigsRequestData()
                .setIncludeSynonyms(true)
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(GROUP)
                        .setResourceName(group)
                        .setConfigurationKeys(List.of(KEY))));
        return ((DescribeConfigsResponse) client.call(new DescribeConfigsRequest.Builder(request).build(), 1))
                .data()
                .results()
                .getFirst();
    }
}
