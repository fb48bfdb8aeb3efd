package io.regent.admin.reading;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * What one broker reports of its logs. Immutable.
 *
 * @param disks empty if the broker refuses to describe them
 */
record BrokerLogs(Optional<Disks> disks, LeaderOffsets starts, LeaderOffsets ends) {

    /** @param led the partitions that it leads */
    static BrokerLogs read(BrokerCalls.Peer broker, List<TopicPartition> led) throws IOException {
        LeaderOffsets starts = LeaderOffsets.read(broker, led, ListOffsetsRequest.EARLIEST_TIMESTAMP);
        LeaderOffsets ends = LeaderOffsets.read(broker, led, ListOffsetsRequest.LATEST_TIMESTAMP);
        try {
            return new BrokerLogs(Optional.of(Disks.read(broker, Optional.empty())), starts, ends);
        } catch (ApiException refused) {
            return new BrokerLogs(Optional.empty(), starts, ends);
        }
    }

    /** Empty if the broker does not report that replica: it is offline, or not created yet. */
    OptionalLong size(TopicPartition partition) {
        return disks.map(found -> found.size(partition)).orElse(OptionalLong.empty());
    }

    Logs.OfPartition asLeader(TopicPartition partition) {
        return new Logs.OfPartition(size(partition), starts.of(partition), ends.of(partition));
    }

    List<String> problems(int broker) {
        List<String> problems = new ArrayList<>(starts.problems(broker));
        problems.addAll(ends.problems(broker));
        if (disks.isEmpty()) {
            problems.add("Broker " + broker + " did not report its disks: "
                    + Rights.explain(Errors.CLUSTER_AUTHORIZATION_FAILED));
        }
        return problems;
    }
}
