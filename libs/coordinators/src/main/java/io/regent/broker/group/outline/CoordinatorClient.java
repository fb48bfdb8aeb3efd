package io.regent.broker.group.outline;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.regent.broker.group.outline.GroupOutline.Assignment;
import io.regent.broker.group.outline.GroupOutline.Member;
import io.regent.broker.protocol.RawRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeResponse;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;

/**
 * Lists and describes the groups of one broker, Regent's or Kafka's, each with the request of its type. The admin
 * client of Kafka 3.9 cannot do that for streams groups. Not thread-safe.
 *
 * @param exists whether the cluster has a partition
 */
public record CoordinatorClient(Connection broker, Predicate<TopicPartition> exists) {
    /** The most groups in one request. A larger request would occupy a thread of the broker for too long. */
    public static final int BATCH = 500;

    /** The state that DescribeGroups reports for a group that does not exist, or is not a classic one. */
    private static final String DEAD = "Dead";

    private static final String EMPTY = "Empty";

    /** A blocking connection to the broker. */
    public interface Connection {
        /** Sends the request in the newest version that both sides have. */
        <R extends AbstractResponse> R send(AbstractRequest.Builder<?> request, Class<R> response) throws IOException;

        /** Returns the body of the response. */
        ByteBuffer send(RawRequest request) throws IOException;
    }

    /** @param group if there is an error, only its id and type are meaningful */
    public record Described(GroupOutline group, Errors error) {}

    public static ListGroupsResponseData list(Connection broker) throws IOException {
        return broker.send(new ListGroupsRequest.Builder(new ListGroupsRequestData()), ListGroupsResponse.class)
                .data();
    }

    /** Describes listed groups. The result lacks those that have been deleted since. */
    public List<Described> describe(List<ListedGroup> listed) throws IOException {
        List<Described> all = describeAsListed(listed);
        Predicate<Described> isMissing = each -> each.error() == Errors.GROUP_ID_NOT_FOUND;
        Set<String> missing =
                all.stream().filter(isMissing).map(each -> each.group().id()).collect(Collectors.toSet());
        if (!missing.isEmpty()) {
            // A running group changes its type when its consumers are upgraded or downgraded.
            all.addAll(describeAsListed(list(broker).groups().stream()
                    .filter(group -> missing.contains(group.groupId()))
                    .toList()));
        }
        return all.stream().filter(isMissing.negate()).toList();
    }

    private List<Described> describeAsListed(List<ListedGroup> listed) throws IOException {
        List<Described> all = new ArrayList<>();
        for (GroupOutline.Type type : GroupOutline.Type.values()) {
            List<String> ids = new ArrayList<>();
            for (ListedGroup group : Iterables.filter(listed, each -> typeOf(each) == type)) {
                if (type != GroupOutline.Type.CLASSIC && group.groupState().equals(EMPTY)) {
                    // Kafka keeps such a group when its protocol is switched off, but then refuses to describe it.
                    all.add(withoutMembers(group));
                } else {
                    ids.add(group.groupId());
                }
            }
            for (List<String> batch : Lists.partition(ids, BATCH)) {
                all.addAll(
                        switch (type) {
                            case CLASSIC -> describeClassic(batch);
                            case CONSUMER -> describeConsumers(batch);
                            case STREAMS -> StreamsOutlines.parse(broker.send(StreamsOutlines.request(batch)), exists);
                        });
            }
        }
        return all.stream().map(each -> orAsListed(each, listed)).collect(Collectors.toCollection(ArrayList::new));
    }

    /** While a group's protocol is switched off, the broker refuses both its members and its description. */
    private static Described orAsListed(Described described, List<ListedGroup> listed) {
        if (described.error() != Errors.UNSUPPORTED_VERSION) {
            return described;
        }
        return listed.stream()
                .filter(group -> group.groupId().equals(described.group().id()))
                .map(CoordinatorClient::withoutMembers)
                .findFirst()
                .orElse(described);
    }

    private static Described withoutMembers(ListedGroup group) {
        return new Described(
                new GroupOutline(group.groupId(), typeOf(group), group.groupState(), List.of()), Errors.NONE);
    }

    /** Brokers that have only classic groups may list no type. */
    private static GroupOutline.Type typeOf(ListedGroup group) {
        return Stream.of(GroupOutline.Type.values())
                .filter(type -> type.name().equalsIgnoreCase(group.groupType()))
                .findFirst()
                .orElse(GroupOutline.Type.CLASSIC);
    }

    private List<Described> describeClassic(List<String> ids) throws IOException {
        DescribeGroupsResponse response = broker.send(
                new DescribeGroupsRequest.Builder(new DescribeGroupsRequestData().setGroups(ids)),
                DescribeGroupsResponse.class);
        return response.data().groups().stream()
                .map(group -> ofClassic(group, exists))
                .toList();
    }

    static Described ofClassic(DescribeGroupsResponseData.DescribedGroup group, Predicate<TopicPartition> exists) {
        boolean consumers = group.protocolType().equals(ConsumerProtocol.PROTOCOL_TYPE);
        List<Member> members = group.members().stream()
                .map(member -> new Member(
                        member.memberId(),
                        Optional.ofNullable(member.groupInstanceId()),
                        member.clientId(),
                        member.clientHost(),
                        consumers ? parse(member.memberAssignment()) : Optional.empty(),
                        Optional.empty()))
                .toList();
        Errors error = Errors.forCode(group.errorCode());
        return new Described(
                new GroupOutline(
                        group.groupId(),
                        GroupOutline.Type.CLASSIC,
                        group.groupState(),
                        members,
                        UnreadTopics.of(group, members, exists)),
                error == Errors.NONE && group.groupState().equals(DEAD) ? Errors.GROUP_ID_NOT_FOUND : error);
    }

    /** Parses an assignment that a client wrote and no broker has checked. The bytes are empty during a rebalance. */
    private static Optional<Assignment> parse(byte[] bytes) {
        try {
            List<TopicPartition> partitions = bytes.length == 0
                    ? List.of()
                    : ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(bytes))
                            .partitions();
            return Optional.of(new Assignment(partitions, Map.of()));
        } catch (RuntimeException unparsable) {
            // The parser reports a wrong length with a plain RuntimeException.
            return Optional.empty();
        }
    }

    private List<Described> describeConsumers(List<String> ids) throws IOException {
        ConsumerGroupDescribeResponse response = broker.send(
                new ConsumerGroupDescribeRequest.Builder(new ConsumerGroupDescribeRequestData().setGroupIds(ids)),
                ConsumerGroupDescribeResponse.class);
        return response.data().groups().stream()
                .map(CoordinatorClient::ofConsumers)
                .toList();
    }

    private static Described ofConsumers(ConsumerGroupDescribeResponseData.DescribedGroup group) {
        List<Member> members = group.members().stream()
                .map(member -> new Member(
                        member.memberId(),
                        Optional.ofNullable(member.instanceId()),
                        member.clientId(),
                        member.clientHost(),
                        Optional.of(assignment(member.assignment())),
                        Optional.of(assignment(member.targetAssignment()))))
                .toList();
        return new Described(
                new GroupOutline(group.groupId(), GroupOutline.Type.CONSUMER, group.groupState(), members),
                Errors.forCode(group.errorCode()));
    }

    private static Assignment assignment(ConsumerGroupDescribeResponseData.Assignment described) {
        return new Assignment(
                described.topicPartitions().stream()
                        .flatMap(topic -> topic.partitions().stream()
                                .map(number -> new TopicPartition(topic.topicName(), number)))
                        .toList(),
                Map.of());
    }
}
