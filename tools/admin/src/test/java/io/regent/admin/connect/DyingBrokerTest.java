package io.regent.admin.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.admin.groups.GroupReader;
import io.regent.admin.topics.LogRanges;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A command was given only the address of broker 1, which leads all partitions and dies during a request. */
class DyingBrokerTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final long OFFSET = 42;

    private final List<FakeBroker> live = new CopyOnWriteArrayList<>();
    private volatile String secondClusterId = "one";
    private volatile ApiKeys fatal = ApiKeys.LIST_OFFSETS;

    @AutoClose
    private FakeBroker first;

    @AutoClose
    private FakeBroker second;

    @AutoClose
    private ClusterClient cluster;

    @BeforeEach
    void connect() throws IOException {
        first = new FakeBroker(1, this::respond);
        second = new FakeBroker(2, this::respond);
        live.addAll(List.of(first, second));
        cluster = first.connect(Duration.ofSeconds(60));
    }

    @Test
    void offsetsAreReadFromTheNextLeader() {
        assertThat(LogRanges.read(cluster, List.of(ORDERS)).ends()).containsEntry(ORDERS, OFFSET);
        assertThat(live).containsExactly(second);
    }

    @Test
    void aBrokerOfAnotherClusterDoesNotTakeItsPlace() {
        secondClusterId = "another";

        assertThatThrownBy(() -> LogRanges.read(cluster, List.of(ORDERS)))
                .hasMessageContaining("belongs to another cluster");
    }

    @Test
    void itsGroupsAreReportedAsMissing() {
        fatal = ApiKeys.LIST_GROUPS;
        List<String> warnings = new ArrayList<>();

        assertThat(GroupReader.read(cluster, List.of(), warnings::add)).isEmpty();
        assertThat(warnings).singleElement().asString().contains("some groups may be missing");
    }

    private ApiMessage respond(FakeBroker broker, AbstractRequest request) throws IOException {
        if ((broker == first && request.apiKey() == fatal) || !live.contains(broker)) {
            live.remove(broker);
            throw new IOException("the broker is dead");
        }
        return switch (request.apiKey()) {
            case API_VERSIONS -> FakeBroker.versions();
            case METADATA -> metadata().setClusterId(broker == first ? "one" : secondClusterId);
            case LIST_GROUPS -> new ListGroupsResponseData();
            case LIST_OFFSETS ->
                new ListOffsetsResponseData()
                        .setTopics(List.of(ListOffsetsResponse.singletonListOffsetsTopicResponse(
                                ORDERS, Errors.NONE, -1, OFFSET, 0)));
            default -> throw new UnsupportedOperationException(request.apiKey().name);
        };
    }

    private MetadataResponseData metadata() {
        var metadata = new MetadataResponseData();
        live.forEach(broker -> metadata.brokers().add(broker.node()));
        metadata.topics().add(topic(ORDERS.topic(), live.getFirst().id()));
        metadata.topics().add(topic(Topic.GROUP_METADATA_TOPIC_NAME, live.contains(first) ? first.id() : -1));
        return metadata;
    }

    private static MetadataResponseTopic topic(String name, int leader) {
        return new MetadataResponseTopic()
                .setName(name)
                .setPartitions(List.of(new MetadataResponsePartition().setLeaderId(leader)));
    }
}
