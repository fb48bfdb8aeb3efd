package io.regent.lab.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.AtomicLongMap;
import io.regent.lab.report.AuditFigure;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** The checks notice each way in which a coordinator can fail its members. */
class SimulatedGroupTest {
    private static final int EPOCH = 3;

    private final AtomicLongMap<AuditFigure> figures = AtomicLongMap.create();
    private final SimulatedGroup group = new SimulatedGroup("g", 2, "orders", 4, figures);
    private final SimulatedMember first = group.members().getFirst();
    private final SimulatedMember second = group.members().getLast();
    private final String firstId = send(first).memberId();
    private final String secondId = send(second).memberId();

    private ConsumerGroupHeartbeatRequestData send(SimulatedMember member) {
        return group.heartbeat(member).build().data();
    }

    private void assign(SimulatedMember member, Integer... partitions) {
        var response = new ConsumerGroupHeartbeatResponseData().setMemberEpoch(EPOCH);
        var topic = new ConsumerGroupHeartbeatResponseData.TopicPartitions().setPartitions(List.of(partitions));
        group.receive(
                member,
                response.duplicate()
                        .setAssignment(new ConsumerGroupHeartbeatResponseData.Assignment()
                                .setTopicPartitions(List.of(topic))));
        group.receive(member, response);
    }

    private void settle() {
        assign(first, 0, 1);
        assign(second, 2, 3);
    }

    private void refuse(SimulatedMember member, Errors error) {
        group.receive(member, new ConsumerGroupHeartbeatResponseData().setErrorCode(error.code()));
    }

    private static ConsumerGroupDescribeResponseData.Member stored(String id, int epoch, Integer... partitions) {
        var member =
                new ConsumerGroupDescribeResponseData.Member().setMemberId(id).setMemberEpoch(epoch);
        member.assignment()
                .topicPartitions()
                .add(new ConsumerGroupDescribeResponseData.TopicPartitions().setPartitions(List.of(partitions)));
        return member;
    }

    private long lostWith(ConsumerGroupDescribeResponseData.Member member) {
        group.compareWith(new ConsumerGroupDescribeResponseData.DescribedGroup()
                .setMembers(List.of(member, stored(secondId, EPOCH, 2, 3))));
        return figures.remove(AuditFigure.ASSIGNMENTS_LOST);
    }

    private GroupVerdict verdict() {
        return new GroupVerdict(figures.asMap(), Optional.empty());
    }

    @Test
    void aGroupSettlesOnlyWithEqualSharesAndLosesNothingOnTheWay() {
        assign(first, 0, 1, 2, 3);
        assign(second);
        assertThat(group.hasSettled()).isFalse();

        settle();
        assertThat(group.hasSettled()).isTrue();
        assertThat(verdict().passed()).isTrue();
    }

    @Test
    void aPartitionThatIsRevokedInASettledGroupIsLost() {
        settle();
        assign(first, 0);

        assertThat(verdict().text()).isEqualTo("Partitions that members lost: 1.");
    }

    @Test
    void aFencedMemberLosesItsPartitionsAndJoinsAgain() {
        settle();
        refuse(first, Errors.FENCED_MEMBER_EPOCH);

        assertThat(verdict().text()).isEqualTo("Partitions that members lost: 2. Members that had to join again: 1.");
        assertThat(send(first).memberEpoch()).isZero();
    }

    @Test
    void aPartitionWithTwoOwnersIsNoticed() {
        assign(first, 0, 1);
        assign(second, 1, 2);

        assertThat(verdict().text()).isEqualTo("Partitions with two owners: 1.");
    }

    @Test
    void anAssignmentIsLostIfTheCoordinatorLacksItsMemberItsEpochOrAPartition() {
        settle();

        assertThat(lostWith(stored(firstId, EPOCH, 0, 1))).isZero();
        assertThat(lostWith(stored("another", EPOCH, 0, 1))).isOne();
        assertThat(lostWith(stored(firstId, EPOCH - 1, 0, 1))).isOne();
        assertThat(lostWith(stored(firstId, EPOCH, 0))).isOne();
    }

    @Test
    void aHeartbeatWithoutAResponseMayHaveTakenEffectAndIsRepeatedInFull() {
        settle();
        assertThat(send(first).topicPartitions()).isNull();

        assertThat(lostWith(stored(firstId, EPOCH, 0))).isZero();
        assertThat(lostWith(stored(firstId, EPOCH - 1, 0, 1))).isOne();
        assertThat(send(first).topicPartitions().getFirst().partitions()).containsOnly(0, 1);
    }

    @Test
    void aRepeatedLeaveIsNoLoss() {
        settle();
        group.removeOldestMember();
        refuse(first, Errors.UNKNOWN_MEMBER_ID);

        assertThat(group.members()).containsExactly(second);
        assertThat(verdict().passed()).isTrue();
    }

    @Test
    void anUnacknowledgedRevocationIsLostOnlyIfTheTargetStillHasThePartitions() {
        settle();
        group.receive(
                first,
                new ConsumerGroupHeartbeatResponseData()
                        .setMemberEpoch(EPOCH)
                        .setAssignment(new ConsumerGroupHeartbeatResponseData.Assignment()));
        var member = stored(firstId, EPOCH, 0, 1);

        assertThat(lostWith(member)).isZero();
        assertThat(lostWith(member.setTargetAssignment(member.assignment()))).isOne();
    }
}
