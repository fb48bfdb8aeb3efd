package io.regent.admin.health;

import com.google.common.base.Joiner;
import io.regent.admin.common.Units;
import io.regent.admin.health.Overview.Row;
import io.regent.admin.output.Document;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The partitions that lack a leader or replicas, by name. Each is in one list only. Immutable.
 *
 * @param underMinIsr those that refuse writes with acks=all
 * @param unjudged the topics that may refuse writes, and whose {@code min.insync.replicas} could not be read
 */
public record PartitionHealth(
        int total,
        List<TopicPartition> leaderless,
        List<TopicPartition> underMinIsr,
        List<TopicPartition> underReplicated,
        List<String> unjudged) {
    private static final int MAX_NAMED = 5;

    public static PartitionHealth of(List<Row> rows) {
        Function<Condition, List<TopicPartition>> in = condition -> rows.stream()
                .filter(row -> row.condition() == condition)
                .map(Row::id)
                .toList();
        return new PartitionHealth(
                rows.size(),
                in.apply(Condition.LEADERLESS),
                in.apply(Condition.BELOW_MIN_ISR),
                in.apply(Condition.UNDER_REPLICATED),
                rows.stream()
                        .filter(Row::isUncertain)
                        .map(Row::topic)
                        .distinct()
                        .toList());
    }

    /** A clause for each reason why writes fail. */
    public List<String> problems() {
        return Stream.concat(
                        clause(leaderless, "partition", "without a leader"),
                        clause(underMinIsr, "partition", "below min.insync.replicas, refusing writes with acks=all"))
                .toList();
    }

    public List<String> warnings() {
        return Stream.concat(
                        clause(underReplicated, "partition", "under-replicated"),
                        clause(unjudged, "topic", "whose min.insync.replicas cannot be read"))
                .toList();
    }

    private static Stream<String> clause(List<?> subjects, String noun, String condition) {
        return subjects.isEmpty()
                ? Stream.empty()
                : Stream.of(Units.count(subjects.size(), noun) + " " + condition + ": "
                        + Joiner.on(", ").join(subjects.subList(0, Math.min(MAX_NAMED, subjects.size())))
                        + (subjects.size() > MAX_NAMED
                                ? " and " + Units.number(subjects.size() - MAX_NAMED) + " more"
                                : ""));
    }

    public Map<String, Object> document() {
        return Document.of("total", total)
                .with("leaderless", leaderless)
                .with("underMinIsr", underMinIsr)
                .with("underReplicated", underReplicated);
    }
}
