package io.regent.admin.reading;

import com.google.common.collect.Lists;
import io.regent.broker.group.outline.CoordinatorClient;
import io.regent.broker.metadata.MetadataSnapshot;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/**
 * The groups of one coordinator, with their members and committed offsets. Immutable.
 *
 * @param groups by id; empty for a group that is listed, but cannot be read
 */
record Coordinated(Map<String, Optional<GroupOffsets>> groups, List<String> problems) {
    private record Offsets(Errors error, Map<TopicPartition, Long> committed) {}

    static Coordinated read(BrokerCalls.Peer coordinator, MetadataSnapshot now) throws IOException {
        CoordinatorClient client = new CoordinatorClient(coordinator, now::contains);
        ListGroupsResponseData listed = CoordinatorClient.list(coordinator);
        Set<Errors> errors = EnumSet.of(Errors.forCode(listed.errorCode()));
        Map<String, Optional<GroupOffsets>> groups = new HashMap<>();
        for (List<ListedGroup> batch : Lists.partition(listed.groups(), CoordinatorClient.BATCH)) {
            List<CoordinatorClient.Described> described = client.describe(batch);
            Map<String, Offsets> offsets = offsets(
                    coordinator, batch.stream().map(ListedGroup::groupId).toList());
            for (CoordinatorClient.Described each : described) {
                Offsets own = offsets.get(each.group().id());
                Errors error = each.error() == Errors.NONE ? own.error() : each.error();
                errors.add(error);
                groups.put(
                        each.group().id(),
                        error == Errors.NONE
                                ? Optional.of(new GroupOffsets(each.group(), own.committed()))
                                : Optional.empty());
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
}
