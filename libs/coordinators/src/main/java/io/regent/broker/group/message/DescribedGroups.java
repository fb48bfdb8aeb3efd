package io.regent.broker.group.message;

import io.regent.broker.group.port.GroupClient;
import io.regent.broker.protocol.Kafka4Api;
import io.regent.kafka4.common.message.ConsumerGroupDescribeRequestData;
import io.regent.kafka4.common.message.StreamsGroupDescribeRequestData;
import io.regent.kafka4.coordinator.group.GroupCoordinatorShard;
import java.util.List;
import java.util.stream.Stream;

/**
 * What differs between the descriptions of consumer groups and of streams groups, whose generated classes share no
 * type.
 *
 * @param <G> the description of one group
 */
public interface DescribedGroups<G> {
    static DescribedGroups<?> of(Kafka4Request request) {
        return request.api() == Kafka4Api.STREAMS_GROUP_DESCRIBE
                ? new DescribedStreamsGroups(request.message(StreamsGroupDescribeRequestData.class))
                : new DescribedConsumerGroups(request.message(ConsumerGroupDescribeRequestData.class));
    }

    G read(GroupCoordinatorShard shard, String groupId, long snapshotEpoch);

    G refused(String groupId, Kafka4Error error);

    /** The topics that a sender must be allowed to describe in order to see the group. */
    Stream<String> topics(G group);

    /** The message for a sender who may not describe all of these topics. */
    String hiddenTopicsMessage();

    /** Adds the optional fields that the request asks for, unless the group has an error. */
    G completed(G group, GroupClient client);

    Kafka4Response response(List<G> groups);

    default Kafka4Response allRefused(List<String> groupIds, Kafka4Error error) {
        return response(groupIds.stream().map(id -> refused(id, error)).toList());
    }
}
