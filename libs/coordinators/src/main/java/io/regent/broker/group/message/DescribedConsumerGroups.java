package io.regent.broker.group.message;

import io.regent.broker.group.port.GroupClient;
import io.regent.kafka4.common.message.ConsumerGroupDescribeRequestData;
import io.regent.kafka4.common.message.ConsumerGroupDescribeResponseData;
import io.regent.kafka4.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import io.regent.kafka4.common.protocol.Errors;
import io.regent.kafka4.coordinator.group.GroupCoordinatorShard;
import java.util.List;
import java.util.stream.Stream;

/** The groups in the response to one ConsumerGroupDescribe request. */
record DescribedConsumerGroups(ConsumerGroupDescribeRequestData request) implements DescribedGroups<DescribedGroup> {

    @Override
    public DescribedGroup read(GroupCoordinatorShard shard, String groupId, long snapshotEpoch) {
        return shard.consumerGroupDescribe(List.of(groupId), snapshotEpoch).getFirst();
    }

    @Override
    public DescribedGroup refused(String groupId, Kafka4Error error) {
        return new DescribedGroup()
                .setGroupId(groupId)
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }

    @Override
    public Stream<String> topics(DescribedGroup group) {
        return group.members().stream()
                .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .map(ConsumerGroupDescribeResponseData.TopicPartitions::topicName);
    }

    @Override
    public String hiddenTopicsMessage() {
        return "The group has described topic(s) that the client is not authorized to describe.";
    }

    @Override
    public DescribedGroup completed(DescribedGroup group, GroupClient client) {
        if (request.includeAuthorizedOperations() && group.errorCode() == Errors.NONE.code()) {
            group.setAuthorizedOperations(client.operationsOn(group.groupId()));
        }
        return group;
    }

    @Override
    public Kafka4Response response(List<DescribedGroup> groups) {
        var response = new ConsumerGroupDescribeResponseData().setGroups(groups);
        return new Kafka4Response(
                response, groups.stream().map(DescribedGroup::errorCode).toList(), response::setThrottleTimeMs);
    }
}
