package io.regent.broker.group.message;

import io.regent.broker.group.port.GroupClient;
import io.regent.kafka4.common.message.StreamsGroupDescribeRequestData;
import io.regent.kafka4.common.message.StreamsGroupDescribeResponseData;
import io.regent.kafka4.common.message.StreamsGroupDescribeResponseData.DescribedGroup;
import io.regent.kafka4.common.protocol.Errors;
import io.regent.kafka4.coordinator.group.GroupCoordinatorShard;
import java.util.List;
import java.util.stream.Stream;

/** The groups in the response to one StreamsGroupDescribe request. */
record DescribedStreamsGroups(StreamsGroupDescribeRequestData request) implements DescribedGroups<DescribedGroup> {
    /** The status of a broker without a plug-in that stores descriptions of topologies (KIP-1331). */
    private static final byte DESCRIPTION_NOT_STORED = 1;

    @Override
    public DescribedGroup read(GroupCoordinatorShard shard, String groupId, long snapshotEpoch) {
        return shard.streamsGroupDescribe(List.of(groupId), snapshotEpoch)
                .describedGroups()
                .getFirst();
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
        if (group.topology() == null || group.topology().subtopologies() == null) {
            return Stream.empty();
        }
        return group.topology().subtopologies().stream()
                .flatMap(part -> Stream.concat(
                        Stream.concat(part.sourceTopics().stream(), part.repartitionSinkTopics().stream()),
                        Stream.concat(part.repartitionSourceTopics().stream(), part.stateChangelogTopics().stream())
                                .map(StreamsGroupDescribeResponseData.TopicInfo::name)));
    }

    @Override
    public String hiddenTopicsMessage() {
        return "The described group uses topics that the client is not authorized to describe.";
    }

    @Override
    public DescribedGroup completed(DescribedGroup group, GroupClient client) {
        if (request.includeAuthorizedOperations() && group.errorCode() == Errors.NONE.code()) {
            group.setAuthorizedOperations(client.operationsOn(group.groupId()));
        }
        if (request.includeTopologyDescription() && group.errorCode() == Errors.NONE.code()) {
            group.setTopologyDescriptionStatus(DESCRIPTION_NOT_STORED);
        }
        return group;
    }

    @Override
    public Kafka4Response response(List<DescribedGroup> groups) {
        var response = new StreamsGroupDescribeResponseData().setGroups(groups);
        return new Kafka4Response(
                response, groups.stream().map(DescribedGroup::errorCode).toList(), response::setThrottleTimeMs);
    }
}
