package io.regent.admin.reading;

import com.google.common.collect.Lists;
import io.regent.broker.group.outline.CoordinatorClient;
import io.regent.broker.group.outline.CoordinatorClient.Connection;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;

/**
 * The groups of one coordinator, with their members and committed offsets. Immutable.
 *
 * @param listError why the list of groups may be incomplete
 * @param failed the error of each group that is listed, but cannot be read
 */
public record CoordinatorGroups(Errors listError, List<GroupOffsets> groups, Map<String, Errors> failed) {
    private record Offsets(Errors error, Map<TopicPartition, Long> committed) {}

    /** @param exists whether the cluster has a partition */
    public static CoordinatorGroups read(
            Connection coordinator, Predicate<ListedGroup> isWanted, Predicate<TopicPartition> exists)
            throws IOException {
        CoordinatorClient client = new CoordinatorClient(coordinator, exists);
        ListGroupsResponseData listed = CoordinatorClient.list(coordinator);
        List<ListedGroup> wanted = listed.groups().stream().filter(isWanted).toList();
        List<GroupOffsets> groups = new ArrayList<>();
        Map<String, Errors> failed = new HashMap<>();
        for (List<ListedGroup> batch : Lists.partition(wanted, CoordinatorClient.BATCH)) {
            List<CoordinatorClient.Described> described = client.describe(batch);
            Map<String, Offsets> offsets = offsets(coordinator, Lists.transform(batch, ListedGroup::groupId));
            for (CoordinatorClient.Described each : described) {
                Offsets own = offsets.get(each.group().id());
                Errors error = each.error() == Errors.NONE ? own.error() : each.error();
                if (error == Errors.NONE) {
                    groups.add(new GroupOffsets(each.group(), own.committed()));
                } else {
                    failed.put(each.group().id(), error);
                }
            }
        }
        return new CoordinatorGroups(Errors.forCode(listed.errorCode()), groups, failed);
    }

    List<String> problems(int broker) {
        return Stream.concat(Stream.of(listError), failed.values().stream())
                .filter(error -> error != Errors.NONE)
                .distinct()
                .sorted()
                .map(error -> "Broker " + broker + " did not report some of its groups: " + Rights.explain(error))
                .toList();
    }

    private static Map<String, Offsets> offsets(Connection coordinator, List<String> ids) throws IOException {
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
