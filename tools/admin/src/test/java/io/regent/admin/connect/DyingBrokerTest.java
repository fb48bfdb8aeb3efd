package io.regent.admin.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.groups.GroupReader;
import io.regent.admin.topics.LogRanges;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A command was given only the address of broker 1, which leads all partitions and dies during a request. */
class DyingBrokerTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final long OFFSET = 42;

    private final List<FakeBroker> live = new CopyOnWriteArrayList<>();

    @AutoClose
    private FakeBroker first;

    @AutoClose
    private FakeBroker second;

    @AutoClose
    private ClusterClient cluster;

    @BeforeEach
    void connect() throws IOException {
        first = new FakeBroker(1, Set.of(ApiKeys.LIST_OFFSETS, ApiKeys.LIST_GROUPS));
        second = new FakeBroker(2, Set.of());
        live.addAll(List.of(first, second));
        cluster = ClusterClient.connect(
                new Destination(List.of("127.0.0.1:" + first.server.getLocalPort()), ClientSettings.NONE, Set.of(), ""),
                Duration.ofSeconds(60));
    }

    @Test
    void offsetsAreReadFromTheNextLeader() {
        assertThat(LogRanges.read(cluster, List.of(ORDERS)).ends()).containsEntry(ORDERS, OFFSET);
        assertThat(live).containsExactly(second);
    }

    @Test
    void aBrokerOfAnotherClusterDoesNotTakeItsPlace() {
        second.clusterId = "another";

        assertThatThrownBy(() -> LogRanges.read(cluster, List.of(ORDERS)))
                .hasMessageContaining("belongs to another cluster");
    }

    @Test
    void itsGroupsAreReportedAsMissing() {
        List<String> warnings = new ArrayList<>();

        assertThat(GroupReader.read(cluster, List.of(), warnings::add)).isEmpty();
        assertThat(warnings).singleElement().asString().contains("some groups may be missing");
    }

    private final class FakeBroker implements AutoCloseable {
        private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        private final int id;
        private final Set<ApiKeys> fatal;
        private volatile String clusterId = "one";

        FakeBroker(int id, Set<ApiKeys> fatal) throws IOException {
            this.id = id;
            this.fatal = fatal;
            var unused = Background.start(this::serve);
        }

        /** Serves one connection, and leaves the next to another thread. */
        private Void serve() throws IOException {
            try (Socket socket = server.accept()) {
                var unused = Background.start(this::serve);
                var in = new DataInputStream(socket.getInputStream());
                var out = new DataOutputStream(socket.getOutputStream());
                while (true) {
                    RequestHeader request = RequestHeader.parse(ByteBuffer.wrap(in.readNBytes(in.readInt())));
                    if (fatal.contains(request.apiKey()) || !live.contains(this)) {
                        live.remove(this);
                        return null;
                    }
                    ResponseHeader header = request.toResponseHeader();
                    byte[] response = Utils.toArray(RequestUtils.serialize(
                            header.data(), header.headerVersion(), responseTo(request.apiKey()), request.apiVersion()));
                    out.writeInt(response.length);
                    out.write(response);
                }
            }
        }

        private ApiMessage responseTo(ApiKeys key) {
            return switch (key) {
                case API_VERSIONS ->
                    new ApiVersionsResponseData()
                            .setApiKeys(ApiVersionsResponse.collectApis(
                                    ApiKeys.apisForListener(ListenerType.ZK_BROKER), false));
                case METADATA -> metadata();
                case LIST_GROUPS -> new ListGroupsResponseData();
                case LIST_OFFSETS ->
                    new ListOffsetsResponseData()
                            .setTopics(List.of(ListOffsetsResponse.singletonListOffsetsTopicResponse(
                                    ORDERS, Errors.NONE, -1, OFFSET, 0)));
                default -> throw new UnsupportedOperationException(key.name);
            };
        }

        private MetadataResponseData metadata() {
            var metadata = new MetadataResponseData().setClusterId(clusterId);
            live.forEach(broker -> metadata.brokers()
                    .add(new MetadataResponseBroker()
                            .setNodeId(broker.id)
                            .setHost("127.0.0.1")
                            .setPort(broker.server.getLocalPort())));
            metadata.topics().add(topic(ORDERS.topic(), live.getFirst().id));
            metadata.topics().add(topic(Topic.GROUP_METADATA_TOPIC_NAME, live.contains(first) ? first.id : -1));
            return metadata;
        }

        private static MetadataResponseTopic topic(String name, int leader) {
            return new MetadataResponseTopic()
                    .setName(name)
                    .setPartitions(List.of(new MetadataResponsePartition().setLeaderId(leader)));
        }

        @Override
        public void close() throws IOException {
            server.close();
        }
    }
}
