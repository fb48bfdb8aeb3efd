package io.regent.broker.group.outline;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.junit.jupiter.api.Test;

class UnreadTopicsTest {
    private final DescribedGroupMember first = member("a", List.of("a", "b", "d"));
    private final DescribedGroupMember second = member("b", List.of("b", "c"));
    private final DescribedGroup group = new DescribedGroup()
            .setGroupState("Stable")
            .setProtocolType("consumer")
            .setMembers(List.of(first, second));

    @Test
    void aTopicIsUnreadIfAnyMemberSubscribesAndNoneHasAPartition() {
        assertThat(unread()).containsExactly("c", "d");
    }

    @Test
    void aMemberWithoutAnAssignmentReadsNothing() {
        second.setMemberAssignment(new byte[0]);
        assertThat(unread()).containsExactly("b", "c", "d");
    }

    @Test
    void aTopicThatDoesNotExistIsNotNamed() {
        assertThat(unread("c")).containsExactly("d");
    }

    @Test
    void nothingIsNamedDuringARebalance() {
        for (String state : List.of("PreparingRebalance", "CompletingRebalance")) {
            group.setGroupState(state);
            assertThat(unread()).isEmpty();
        }
    }

    @Test
    void aTopicThatMovesInACooperativeRebalanceIsNotNamed() {
        var owner = new Subscription(List.of("b", "c"), null, List.of(new TopicPartition("c", 0)));
        second.setMemberMetadata(ConsumerProtocol.serializeSubscription(owner).array());
        assertThat(unread()).containsExactly("d");
    }

    @Test
    void nothingIsNamedForAnotherProtocolType() {
        group.setProtocolType("connect");
        assertThat(unread()).isEmpty();
    }

    @Test
    void nothingIsNamedIfAnAssignmentIsUnparsable() {
        second.setMemberAssignment(new byte[] {0, 0, 127, -1, -1, -1});
        assertThat(unread()).isEmpty();
    }

    @Test
    void nothingIsNamedIfASubscriptionIsUnparsable() {
        for (byte[] bytes : List.of(new byte[0], new byte[] {0, 0, 127, -1, -1, -1})) {
            second.setMemberMetadata(bytes);
            assertThat(unread()).isEmpty();
        }
    }

    private List<String> unread(String... missing) {
        return CoordinatorClient.ofClassic(group, partition -> !List.of(missing).contains(partition.topic()))
                .group()
                .unreadTopics();
    }

    private static DescribedGroupMember member(String assigned, List<String> subscribed) {
        var assignment = new Assignment(List.of(new TopicPartition(assigned, 0)));
        return new DescribedGroupMember()
                .setMemberMetadata(ConsumerProtocol.serializeSubscription(new Subscription(subscribed))
                        .array())
                .setMemberAssignment(
                        ConsumerProtocol.serializeAssignment(assignment).array());
    }
}
