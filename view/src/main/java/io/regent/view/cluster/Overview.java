package io.regent.view.cluster;

import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The partitions of one snapshot, counted, and in the order in which people want to see them: without a leader first, then
 * under-replicated, then by name. Immutable; any thread.
 *
 * @param topics by name
 * @param troubled the unhealthy partitions, worst first
 * @param brokers what each broker that is live or has replicas leads and stores, by id
 */
record Overview(
        MetadataSnapshot snapshot,
        List<TopicMetadata> topics,
        List<Row> troubled,
        int leaderless,
        int underReplicated,
        SortedMap<Integer, Load> brokers) {

    /** The condition of a partition, worst first. */
    enum Condition {
        LEADERLESS,
        UNDER_REPLICATED,
        IN_SYNC;

        /** As in the JSON. */
        String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    record Row(String topic, PartitionMetadata state, Condition condition) {}

    record Load(int leads, int stores) {
        private static final Load NONE = new Load(0, 0);

        private static Load sum(Load one, Load other) {
            return new Load(one.leads + other.leads, one.stores + other.stores);
        }
    }

    /** Takes some milliseconds for 200,000 partitions. */
    static Overview of(MetadataSnapshot snapshot) {
        List<TopicMetadata> topics = new ArrayList<>(snapshot.topics());
        topics.sort(Comparator.comparing(TopicMetadata::name));
        List<Row> troubled = new ArrayList<>();
        Map<Integer, Load> loads = new TreeMap<>();
        snapshot.aliveBrokers().forEach(broker -> loads.put(broker.id(), Load.NONE));
        for (TopicMetadata topic : topics) {
            topic.partitions().forEach(state -> {
                Row row = row(snapshot, topic.name(), state);
                if (row.condition() != Condition.IN_SYNC) {
                    troubled.add(row);
                }
                state.replicas().forEach(id -> loads.merge(id, new Load(0, 1), Load::sum));
                if (state.hasLeader()) {
                    loads.merge(state.leader(), new Load(1, 0), Load::sum);
                }
            });
        }
        // It keeps the order of names among equals.
        troubled.sort(Comparator.comparing(Row::condition));
        int leaderless = (int) troubled.stream()
                .filter(row -> row.condition() == Condition.LEADERLESS)
                .count();
        return new Overview(snapshot, topics, troubled, leaderless, troubled.size() - leaderless, new TreeMap<>(loads));
    }

    private static Row row(MetadataSnapshot snapshot, String topic, PartitionMetadata state) {
        boolean led = state.hasLeader() && snapshot.isAlive(state.leader());
        Condition condition = !led
                ? Condition.LEADERLESS
                : state.isr().size() < state.replicas().size() ? Condition.UNDER_REPLICATED : Condition.IN_SYNC;
        return new Row(topic, state, condition);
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
            for (PartitionMetadata state : topic.partitions().toList()) {
                Row row = row(snapshot, topic.name(), state);
                if (row.condition() == Condition.IN_SYNC && matching++ >= offset && rows.size() < limit) {
                    rows.add(row);
                }
            }
        }
        return new Page(matching, rows);
    }
}
