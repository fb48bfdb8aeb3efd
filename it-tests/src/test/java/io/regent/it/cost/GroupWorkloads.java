package io.regent.it.cost;

import io.regent.it.cost.Workload.Operation;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.utils.Utils;

/** The workloads of groups. */
final class GroupWorkloads {
    private static final int SESSION_MS = 600_000;

    private GroupWorkloads() {}

    static List<Workload> all() {
        return List.of(
                new Workload(
                        "find-coordinator",
                        broker -> connect(broker, "group")
                                .repeating(new FindCoordinatorRequestData().setCoordinatorKeys(List.of("group")))),
                new Workload("join-sync-leave", GroupWorkloads::membership),
                new Workload("heartbeat", GroupWorkloads::heartbeat),
                new Workload("commit-1", broker -> commit(broker, 1)),
                new Workload("commit-10", broker -> commit(broker, broker.scaled(10))),
                new Workload("commit-100", broker -> commit(broker, broker.scaled(100))),
                new Workload("fetch-offsets-10", broker -> fetch(broker, broker.scaled(10), true)),
                new Workload("fetch-all-offsets-100", broker -> fetch(broker, broker.scaled(100), false)),
                new Workload("commit-and-delete-offsets", GroupWorkloads::deleteOffsets),
                new Workload("commit-and-delete-group", GroupWorkloads::deleteGroup),
                new Workload("describe-group", GroupWorkloads::describe),
                new Workload("list-groups", GroupWorkloads::list),
                new Workload("consumer-heartbeat", GroupWorkloads::consumerHeartbeat),
                new Workload("consumer-join-leave", GroupWorkloads::consumerMembership));
    }

    /** Connects when the group's coordinator has loaded its state. */
    static Connection connect(Broker broker, String group) throws IOException {
        broker.awaitCoordinator(CoordinatorType.GROUP, group);
        Connection connection = broker.connect().accepting(Errors.MEMBER_ID_REQUIRED);
        connection.callUntilAccepted(offsets(group, null), ApiMessage.class);
        return connection;
    }

    /** Joins an empty group as the Java consumer does, and makes it stable. */
    private static JoinGroupResponseData join(Connection connection, String group) throws IOException {
        byte[] subscription =
                Utils.toArray(ConsumerProtocol.serializeSubscription(new Subscription(List.of("orders"))));
        JoinGroupRequestData join = new JoinGroupRequestData()
                .setGroupId(group)
                .setSessionTimeoutMs(SESSION_MS)
                .setRebalanceTimeoutMs(SESSION_MS)
                .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE);
        for (String assignor : List.of("range", "cooperative-sticky")) {
            join.protocols()
                    .add(new JoinGroupRequestProtocol().setName(assignor).setMetadata(subscription));
        }
        join.setMemberId(connection.call(join, JoinGroupResponseData.class).memberId());
        JoinGroupResponseData joined = connection.call(join, JoinGroupResponseData.class);
        connection.call(new SyncGroupRequestData()
                .setGroupId(group)
                .setMemberId(joined.memberId())
                .setGenerationId(joined.generationId())
                .setProtocolType(joined.protocolType())
                .setProtocolName(joined.protocolName())
                .setAssignments(List.of(new SyncGroupRequestAssignment()
                        .setMemberId(joined.memberId())
                        .setAssignment(new byte[100]))));
        return joined;
    }

    private static Operation membership(Broker broker) throws IOException {
        Connection connection = connect(broker, "group-joined");
        return () -> {
            MemberIdentity member = new MemberIdentity()
                    .setMemberId(join(connection, "group-joined").memberId());
            connection.call(
                    new LeaveGroupRequestData().setGroupId("group-joined").setMembers(List.of(member)));
        };
    }

    private static Operation heartbeat(Broker broker) throws IOException {
        Connection connection = connect(broker, "group-alive");
        JoinGroupResponseData member = join(connection, "group-alive");
        return connection.repeating(new HeartbeatRequestData()
                .setGroupId("group-alive")
                .setMemberId(member.memberId())
                .setGenerationId(member.generationId()));
    }

    private static Operation commit(Broker broker, int partitions) throws IOException {
        String group = "group-committing-" + partitions;
        Connection connection = connect(broker, group);
        JoinGroupResponseData member = join(connection, group);
        return connection.repeating(commitOf(broker, group, partitions)
                .setMemberId(member.memberId())
                .setGenerationIdOrMemberEpoch(member.generationId()));
    }

    /** A commit without a member, for the first partitions of the shared topics. */
    static OffsetCommitRequestData commitOf(Broker broker, String group, int partitions) throws IOException {
        List<OffsetCommitRequestPartition> ofEach = IntStream.range(0, Math.min(partitions, Broker.PARTITIONS_OF_EACH))
                .mapToObj(index -> new OffsetCommitRequestPartition()
                        .setPartitionIndex(index)
                        .setCommittedOffset(4_711))
                .toList();
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(broker.manyTopics().stream()
                        .limit(partitions / ofEach.size())
                        .map(name ->
                                new OffsetCommitRequestTopic().setName(name).setPartitions(ofEach))
                        .toList());
    }

    private static Operation fetch(Broker broker, int partitions, boolean namesThem) throws IOException {
        String group = "group-fetching-" + partitions;
        Connection connection = connect(broker, group);
        OffsetCommitRequestData commit = commitOf(broker, group, partitions);
        connection.call(commit);
        List<OffsetFetchRequestTopics> named = commit.topics().stream()
                .map(topic ->
                        new OffsetFetchRequestTopics().setName(topic.name()).setPartitionIndexes(indexesOf(topic)))
                .toList();
        return connection.repeating(offsets(group, namesThem ? named : null).setRequireStable(namesThem));
    }

    static List<Integer> indexesOf(OffsetCommitRequestTopic topic) {
        return topic.partitions().stream()
                .map(OffsetCommitRequestPartition::partitionIndex)
                .toList();
    }

    private static OffsetFetchRequestData offsets(String group, List<OffsetFetchRequestTopics> topics) {
        return new OffsetFetchRequestData()
                .setGroups(
                        List.of(new OffsetFetchRequestGroup().setGroupId(group).setTopics(topics)));
    }

    private static Operation deleteOffsets(Broker broker) throws IOException {
        Connection connection = connect(broker, "group-reset");
        OffsetCommitRequestData commit = commitOf(broker, "group-reset", broker.scaled(10));
        OffsetDeleteRequestData deletion = new OffsetDeleteRequestData().setGroupId("group-reset");
        for (OffsetCommitRequestTopic topic : commit.topics()) {
            deletion.topics()
                    .add(new OffsetDeleteRequestTopic()
                            .setName(topic.name())
                            .setPartitions(indexesOf(topic).stream()
                                    .map(index -> new OffsetDeleteRequestPartition().setPartitionIndex(index))
                                    .toList()));
        }
        return both(connection.repeating(commit), connection.repeating(deletion));
    }

    private static Operation deleteGroup(Broker broker) throws IOException {
        Connection connection = connect(broker, "group-deleted");
        return both(
                connection.repeating(commitOf(broker, "group-deleted", broker.scaled(10))),
                connection.repeating(new DeleteGroupsRequestData().setGroupsNames(List.of("group-deleted"))));
    }

    private static Operation both(Operation first, Operation second) {
        return () -> {
            first.run();
            second.run();
        };
    }

    private static Operation describe(Broker broker) throws IOException {
        List<String> groups = Broker.numbered("group-described-", broker.scaled(1));
        for (String group : groups) {
            var _ = join(connect(broker, group), group);
        }
        return broker.connect().repeating(new DescribeGroupsRequestData().setGroups(groups));
    }

    private static Operation list(Broker broker) throws IOException {
        Connection connection = connect(broker, "group");
        for (String group : Broker.numbered("group-listed-", broker.scaled(100))) {
            connection.callUntilAccepted(commitOf(broker, group, 1), ApiMessage.class);
        }
        return connection.repeating(new ListGroupsRequestData());
    }

    private static ConsumerGroupHeartbeatRequestData joining(Broker broker, String group) throws IOException {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setRebalanceTimeoutMs(SESSION_MS)
                .setSubscribedTopicNames(broker.manyTopics().subList(0, broker.scaled(10)))
                .setTopicPartitions(List.of());
    }

    private static ConsumerGroupHeartbeatRequestData following(String group, String member, int epoch) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(member)
                .setMemberEpoch(epoch);
    }

    private static Operation consumerHeartbeat(Broker broker) throws IOException {
        Connection connection = connect(broker, "group-modern");
        var member = connection.call(joining(broker, "group-modern"), ConsumerGroupHeartbeatResponseData.class);
        AtomicInteger epoch = new AtomicInteger(member.memberEpoch());
        return () -> epoch.set(connection
                .call(
                        following("group-modern", member.memberId(), epoch.get()),
                        ConsumerGroupHeartbeatResponseData.class)
                .memberEpoch());
    }

    private static Operation consumerMembership(Broker broker) throws IOException {
        Connection connection = connect(broker, "group-changing");
        ConsumerGroupHeartbeatRequestData join = joining(broker, "group-changing");
        return () -> {
            var member = connection.call(join, ConsumerGroupHeartbeatResponseData.class);
            connection.call(following("group-changing", member.memberId(), -1));
        };
    }
}
