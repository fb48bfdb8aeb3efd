package io.regent.admin.operations;

import com.google.common.collect.Maps;
import io.regent.admin.output.Output;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.api.report.ReplicaSpace;
import io.regent.controller.core.leadership.RestartCheck;
import io.regent.metadata.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * The replicas that brokers report as short of disk space or damaged. A broker that reports nothing, like Kafka's, has
 * room. Pure.
 */
public record ClusterSpace(BrokerQueries.Responses<HealthReport> reports) implements RestartCheck.Space {
    @Override
    public boolean isShort(int brokerId, PartitionId partition) {
        return reports.values()
                .getOrDefault(brokerId, HealthReport.NONE)
                .space()
                .isShort(new TopicPartition(partition.topic(), partition.partition()));
    }

    public boolean isDamaged(int brokerId, PartitionId partition) {
        TopicPartition id = new TopicPartition(partition.topic(), partition.partition());
        return reports.values().getOrDefault(brokerId, HealthReport.NONE).damaged().stream()
                .anyMatch(replica -> replica.partition().equals(id));
    }

    /** Names the brokers that are short or did not respond, if there are any. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        Set<Integer> lacking = Maps.filterValues(
                        reports.values(), report -> !report.space().equals(ReplicaSpace.AMPLE))
                .keySet();
        if (!lacking.isEmpty()) {
            lines.add("Short of disk space: " + Output.brokers(lacking)
                    + ". See \"regent health\" for the topics that refuse writes.");
        }
        if (!reports.failures().isEmpty()) {
            lines.add("Assumed to have disk space: "
                    + Output.brokers(reports.failures().keySet()) + " ("
                    + reports.failures().firstEntry().getValue() + ")");
        }
        return lines;
    }
}
