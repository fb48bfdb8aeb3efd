package io.regent.view.reading;

import com.google.common.collect.Lists;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.SchemaException;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeGroupsResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/**
 * The groups of one coordinator, with their members and committed offsets. Immutable.
 *
 * @param groups by id; empty for a group that is listed, but cannot be read
 */
record Coordinated(Map<String, Optional<Coordinated.State>> groups, List<String> problems) {
    /** Groups in one request: few requests, and yet none that holds a thread of the broker for long. */
    static final int BATCH = 500;

    /** The state of a group that was deleted after it was listed. */
    private static final String DEAD = "Dead";

    record State(String name, List<Group.Member> members, Map<TopicPartition, Long> committed) {
        /** Those with a committed offset or a member; some come twice. */
        Stream<TopicPartition> partitions() {
            return Stream.concat(
                    committed.keySet().stream(),
                    members.stream().flatMap(member -> member.assignment().orElse(List.of()).stream()));
        }
    }

    private record Offsets(Errors error, Map<TopicPartition, Long> committed) {}

    static Coordinated read(BrokerCalls.Peer coordinator) throws IOException {
        ListGroupsResponseData listed = coordinator
                .send(new ListGroupsRequest.Builder(new ListGroupsRequestData()), ListGroupsResponse.class)
                .data();
        Set<Errors> errors = EnumSet.of(Errors.forCode(listed.errorCode()));
        Map<String, Optional<State>> groups = new HashMap<>();
        for (List<String> ids : Lists.partition(
                listed.groups().stream().map(ListedGroup::groupId).toList(), BATCH)) {
            DescribeGroupsResponse described = coordinator.send(
                    new DescribeGroupsRequest.Builder(new DescribeGroupsRequestData().setGroups(ids)),
                    DescribeGroupsResponse.class);
            Map<String, Offsets> offsets = offsets(coordinator, ids);
            for (DescribedGroup group : described.data().groups()) {
                Offsets own = offsets.get(group.groupId());
                Errors error =
                        group.errorCode() == Errors.NONE.code() ? own.error() : Errors.forCode(group.errorCode());
                if (error != Errors.NONE) {
                    errors.add(error);
                    groups.put(group.groupId(), Optional.empty());
                } else if (!group.groupState().equals(DEAD)) {
                    groups.put(
                            group.groupId(),
                            Optional.of(new State(group.groupState(), members(group), own.committed())));
                }
            }
        }
        errors.remove(Errors.NONE);
        return new Coordinated(
                groups,
                errors.stream()
                        .map(error -> "Broker " + coordinator.node().id() + " did not report some of its groups: "
                                + Rights.explain(error))
                        .toList());
    }

    private static Map<String, Offsets> offsets(BrokerCalls.Peer coordinator, List<String> ids) throws IOException {
        // Null stands for all partitions of a group.
        Map<String, List<TopicPartition>> wanted = new HashMap<>();
        ids.forEach(id -> wanted.put(id, null));
        Map<String, Offsets> all = new HashMap<>();
        try {
            OffsetFetchResponse response =
                    coordinator.send(new OffsetFetchRequest.Builder(wanted, false, false), OffsetFetchResponse.class);
            ids.forEach(id -> all.put(id, offsets(response, id)));
        } catch (OffsetFetchRequest.NoBatchedOffsetFetchRequestException e) {
            // Before Kafka 3.0, a request names one group.
            for (String id : ids) {
                all.putAll(offsets(coordinator, List.of(id)));
            }
        }
        return all;
    }

    private static Offsets offsets(OffsetFetchResponse response, String group) {
        Errors error = response.groupLevelError(group);
        Map<TopicPartition, Long> committed = new HashMap<>();
        if (error == Errors.NONE) {
            response.partitionDataMap(group).forEach((partition, found) -> {
                if (!found.hasError() && found.offset != OffsetFetchResponse.INVALID_OFFSET) {
                    committed.put(partition, found.offset);
                }
            });
        }
        return new Offsets(error, committed);
    }

    private static List<Group.Member> members(DescribedGroup group) {
        boolean consumers = group.protocolType().equals(ConsumerProtocol.PROTOCOL_TYPE);
        return group.members().stream()
                .map(member -> new Group.Member(
                        member.memberId(),
                        member.clientId(),
                        member.clientHost().replaceFirst("^/", ""),
                        consumers ? assignment(member.memberAssignment()) : Optional.empty()))
                .sorted(Comparator.comparing(Group.Member::id))
                .toList();
    }

    /** The bytes are a client's, and no broker checks them. There are none during a rebalance. */
    private static Optional<List<TopicPartition>> assignment(byte[] bytes) {
        try {
            return Optional.of(
                    bytes.length == 0
                            ? List.of()
                            : ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(bytes))
                                    .partitions());
        } catch (SchemaException e) {
            return Optional.empty();
        }
    }
}
