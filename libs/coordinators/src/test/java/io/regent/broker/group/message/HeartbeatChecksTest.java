package io.regent.broker.group.message;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.regent.kafka4.common.errors.InvalidRegularExpression;
import io.regent.kafka4.common.errors.InvalidRequestException;
import io.regent.kafka4.common.errors.StreamsInvalidTopologyException;
import io.regent.kafka4.common.message.ConsumerGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import io.regent.kafka4.common.message.StreamsGroupHeartbeatRequestData.Topology;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeartbeatChecksTest {
    @Test
    void anInvalidConsumerHeartbeatNamesItsField() {
        Map.of(
                        "MemberId",
                        consumer().setMemberId(""),
                        "GroupId",
                        consumer().setGroupId(" "),
                        "InstanceId can't be empty",
                        consumer().setInstanceId(""),
                        "InstanceId can't be null",
                        consumer().setMemberEpoch(-2),
                        "RackId",
                        consumer().setRackId(""),
                        "RebalanceTimeoutMs",
                        consumer().setRebalanceTimeoutMs(-1),
                        "TopicPartitions",
                        consumer().setTopicPartitions(null),
                        "SubscribedTopicNames",
                        consumer().setSubscribedTopicNames(null),
                        "MemberEpoch",
                        consumer().setMemberEpoch(-3))
                .forEach((field, heartbeat) -> assertThatThrownBy(() -> HeartbeatChecks.check(heartbeat, (short) 1))
                        .isInstanceOf(InvalidRequestException.class)
                        .hasMessageContaining(field));
    }

    @Test
    void anInvalidStreamsHeartbeatNamesItsField() {
        Map.of(
                        "MemberId",
                        streams().setMemberId(""),
                        "MemberEpoch",
                        streams().setMemberEpoch(-3),
                        "WarmupTasks",
                        streams().setWarmupTasks(null),
                        "Topology must",
                        streams().setTopology(null),
                        "Topology can only",
                        streams().setMemberEpoch(1),
                        "task-type",
                        streams().setMemberEpoch(1).setStandbyTasks(null),
                        "source topics",
                        streams(new Subtopology().setSourceTopicRegex(List.of("a.*"))))
                .forEach((field, heartbeat) -> assertThatThrownBy(() -> HeartbeatChecks.check(heartbeat))
                        .isInstanceOf(InvalidRequestException.class)
                        .hasMessageContaining(field));
    }

    @Test
    void aTopologyMayNeitherUseKafkasTopicsNorSizeAChangelog() {
        var internal = streams(
                new Subtopology().setRepartitionSourceTopics(List.of(new TopicInfo().setName("__transaction_state"))));
        var sized = streams(new Subtopology()
                .setStateChangelogTopics(List.of(new TopicInfo().setName("log").setPartitions(3))));
        assertThatThrownBy(() -> HeartbeatChecks.validTopics(internal))
                .isInstanceOf(StreamsInvalidTopologyException.class);
        assertThatThrownBy(() -> HeartbeatChecks.check(sized)).isInstanceOf(StreamsInvalidTopologyException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "((a{1000}){1000}){1000}",
                "((a{1,999}){999,}){0,9}",
                "a{1000}\\Q\\E{1000}",
                "a{1000}?(?i){1000}",
                "(a{1000}[(]\\(\\Q(\\E){1000}",
                "(a{1000}[][:alpha:](]){1000}",
                "[+-[:a:](a{1000}){1000}]"
            })
    void anExpressionThatWouldFillTheHeapIsRefused(String regex) {
        assertThatThrownBy(() -> HeartbeatChecks.check(consumer().setSubscribedTopicRegex(regex), (short) 1))
                .isInstanceOf(InvalidRegularExpression.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "orders-.*",
                "(a){1,20}|(b){1,20}|(c){1,20}|(d){1,20}|(e){1,20}",
                "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}",
                "(\\w{1,249}\\.){1,10}\\w{1,249}(-v\\d{1,3}){0,2}"
            })
    void usualExpressionsPass(String regex) {
        assertThatCode(() -> HeartbeatChecks.check(consumer().setSubscribedTopicRegex(regex), (short) 1))
                .doesNotThrowAnyException();
    }

    @Test
    void anExpressionMayBeLongButNotDeep() {
        RegexLimits.check("(topic)|".repeat(4_000));
        RegexLimits.check("[" + "a-z".repeat(10_000) + "]");
        assertThatThrownBy(() -> RegexLimits.check("(".repeat(15_000) + ")".repeat(15_000)))
                .hasMessageContaining("nested groups");
    }

    private static ConsumerGroupHeartbeatRequestData consumer() {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setRebalanceTimeoutMs(1)
                .setSubscribedTopicNames(List.of())
                .setTopicPartitions(List.of());
    }

    private static StreamsGroupHeartbeatRequestData streams(Subtopology... parts) {
        return new StreamsGroupHeartbeatRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setRebalanceTimeoutMs(1)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setTopology(new Topology().setSubtopologies(List.of(parts)));
    }
}
