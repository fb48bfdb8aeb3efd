package io.regent.view.cluster;

import io.regent.broker.cluster.TopicSettings;
import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;

/**
 * The partitions of one snapshot, counted, and in the order in which people want to see them: the worst condition first, then
 * internal topics last, then by name. Immutable; any thread.
 *
 * @param topics in that order
 * @param troubled the unhealthy partitions, worst first
 * @param belowMinIsr how many partitions have a leader but refuse {@code acks=all}; empty if that depends on settings that are not known
 * @param underReplicated how many have a live leader and lack a live replica in their ISR, including those below their minimum
 * @param brokers what each broker that is live or has replicas leads and stores, by id
 */
record Overview(
        MetadataSnapshot snapshot,
        TopicSettings settings,
        List<TopicMetadata> topics,
        List<Row> troubled,
        int leaderless,
        OptionalInt belowMinIsr,
        int underReplicated,
        SortedMap<Integer, Load> brokers) {

    /** The condition of a partition, worst first. */
    enum Condition {
        LEADERLESS,
        BELOW_MIN_ISR,
        UNDER_REPLICATED,
        IN_SYNC;

        /** As in the JSON. */
        String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * @param inSync the live members of its ISR
     * @param minIsr as its leader applies it: at most the number of replicas. Empty if the topic's settings are not known
     */
    record Row(String topic, PartitionMetadata state, List<Integer> inSync, Condition condition, OptionalInt minIsr) {

        /** Whether the partition might be below its minimum, although its condition does not say so. */
        boolean isUncertain() {
            return condition == Condition.UNDER_REPLICATED && minIsr.isEmpty();
        }
    }

    /** @param preferred for how many partitions the broker is the preferred leader */
    record Load(int leads, int preferred, int stores) {
        private static final Load NONE = new Load(0, 0, 0);

        private static Load sum(Load one, Load other) {
            return new Load(one.leads + other.leads, one.preferred + other.preferred, one.stores + other.stores);
        }
    }

    /** Takes some milliseconds for 200,000 partitions. */
    static Overview of(MetadataSnapshot snapshot, TopicSettings settings) {
        List<TopicMetadata> topics = new ArrayList<>(snapshot.topics());
        topics.sort(Comparator.comparing((TopicMetadata topic) -> Topic.isInternal(topic.name()))
                .thenComparing(TopicMetadata::name));
        List<Row> troubled = new ArrayList<>();
        SortedMap<Integer, Load> loads = new TreeMap<>();
        snapshot.aliveBrokers().forEach(broker -> loads.put(broker.id(), Load.NONE));
        for (TopicMetadata topic : topics) {
            rows(snapshot, settings, topic).forEach(row -> {
                if (row.condition() != Condition.IN_SYNC) {
                    troubled.add(row);
                }
                PartitionMetadata state = row.state();
                for (int id : state.replicas()) {
                    loads.merge(
                            id,
                            new Load(
                                    id == state.leader() && snapshot.isAlive(id) ? 1 : 0,
                                    id == state.replicas().getFirst() ? 1 : 0,
                                    1),
                            Load::sum);
                }
            });
        }
        // It keeps the order of topics among equals.
        troubled.sort(Comparator.comparing(Row::condition));
        int leaderless = count(troubled, Condition.LEADERLESS);
        OptionalInt belowMinIsr = troubled.stream().anyMatch(Row::isUncertain)
                ? OptionalInt.empty()
                : OptionalInt.of(count(troubled, Condition.BELOW_MIN_ISR));
        return new Overview(
                snapshot, settings, topics, troubled, leaderless, belowMinIsr, troubled.size() - leaderless, loads);
    }

    private static int count(List<Row> rows, Condition condition) {
        return (int) rows.stream().filter(row -> row.condition() == condition).count();
    }

    /** False until the controller's first announcement. Nothing is known of brokers and partitions until then. */
    boolean isKnown() {
        return snapshot.controllerId().isPresent() || !snapshot.aliveBrokers().isEmpty();
    }

    /** The partitions of a topic, in the order of their numbers. */
    Stream<Row> rows(TopicMetadata topic) {
        return rows(snapshot, settings, topic);
    }

    private static Stream<Row> rows(MetadataSnapshot snapshot, TopicSettings settings, TopicMetadata topic) {
        OptionalInt setting = settings.minIsr(topic.name());
        return topic.partitions().map(state -> {
            OptionalInt minIsr = setting.isEmpty()
                    ? setting
                    : OptionalInt.of(
                            Math.min(setting.getAsInt(), state.replicas().size()));
            List<Integer> inSync = snapshot.aliveIsr(state);
            return new Row(topic.name(), state, inSync, condition(snapshot, state, inSync.size(), minIsr), minIsr);
        });
    }

    private static Condition condition(
            MetadataSnapshot snapshot, PartitionMetadata state, int inSync, OptionalInt minIsr) {
        if (!snapshot.isAlive(state.leader())) {
            return Condition.LEADERLESS;
        }
        if (inSync < minIsr.orElse(0)) {
            return Condition.BELOW_MIN_ISR;
        }
        return inSync < state.replicas().size() ? Condition.UNDER_REPLICATED : Condition.IN_SYNC;
    }

    /** A part of a list, and how long all of it is. */
    record Page(int matching, List<Row> rows) {}

    /**
     * The partitions whose topic has this text in its name.
     *
     * @param filter "" for all
     * @param troubledOnly leaves out healthy partitions
     */
    Page page(String filter, boolean troubledOnly, int offset, int limit) {
        List<Row> rows = new ArrayList<>();
        int matching = 0;
        for (Row row : troubled) {
            if (row.topic().contains(filter) && matching++ >= offset && rows.size() < limit) {
                rows.add(row);
            }
        }
        if (troubledOnly) {
            return new Page(matching, rows);
        }
        for (TopicMetadata topic : topics) {
            if (!topic.name().contains(filter)) {
                continue;
            }
            for (Row row : rows(topic).toList()) {
                if (row.condition() == Condition.IN_SYNC && matching++ >= offset && rows.size() < limit) {
                    rows.add(row);
                }
            }
        }
        return new Page(matching, rows);
    }
}
