package io.regent.admin.health;

import io.regent.broker.metadata.MetadataSnapshot;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * The partitions of one snapshot, counted, and in the order in which people want to see them: the worst condition
 * first, then internal topics last, then by name. Immutable; any thread.
 *
 * @param added the replicas that announcements have added, and that have not been in sync yet
 * @param topics in that order
 * @param troubled the unhealthy partitions, worst first
 * @param belowMinIsr how many partitions have a leader but refuse {@code acks=all}; empty if that depends on settings
 *     that are not known
 * @param underReplicated how many have a live leader, and lack a live replica in their ISR or are below their minimum
 * @param copying how many of those are only {@link Condition#COPYING}
 * @param uncertainTopics the topics with a partition that {@link Row#isUncertain}
 * @param brokers what each broker that is live or has replicas leads and stores, by id
 */
public record Overview(
        MetadataSnapshot snapshot,
        HealthCriteria criteria,
        AddedReplicas added,
        List<TopicMetadata> topics,
        List<Row> troubled,
        int leaderless,
        OptionalInt belowMinIsr,
        int underReplicated,
        int copying,
        Set<String> uncertainTopics,
        SortedMap<Integer, Load> brokers) {

    /**
     * @param inSync the live members of its ISR
     * @param minIsr as its leader applies it. Empty if the topic's settings are not known
     * @param isUncertain whether the partition might be below its minimum, although its condition does not say so
     */
    public record Row(
            String topic,
            PartitionMetadata state,
            List<Integer> inSync,
            Condition condition,
            OptionalInt minIsr,
            boolean isUncertain) {
        /**
         * @param setting the topic's {@code min.insync.replicas} at the leader, if it is known
         * @param isUncapped whether the leader requires it even of fewer replicas, as Kafka does before 3.7
         * @param isAdded whether a reassignment is adding a replica
         */
        public static Row of(
                MetadataSnapshot now,
                String topic,
                PartitionMetadata state,
                OptionalInt setting,
                boolean isUncapped,
                IntPredicate isAdded) {
            OptionalInt minIsr = setting.isEmpty() || isUncapped
                    ? setting
                    : OptionalInt.of(
                            Math.min(setting.getAsInt(), state.replicas().size()));
            List<Integer> inSync = now.aliveIsr(state);
            IntPredicate isCopying = isAdded.and(id -> isOnline(now, state, id));
            Condition condition = now.isAlive(state.leader())
                    ? Condition.ofLed(state.replicas(), inSync, minIsr.orElse(0), isCopying)
                    : Condition.LEADERLESS;
            boolean dependsOnMinIsr =
                    condition != Condition.LEADERLESS && (isUncapped || condition != Condition.IN_SYNC);
            return new Row(topic, state, inSync, condition, minIsr, dependsOnMinIsr && minIsr.isEmpty());
        }

        TopicPartition id() {
            return new TopicPartition(topic, state.partition());
        }
    }

    /**
     * @param preferred for how many partitions the broker is the preferred leader
     * @param offline how many of its replicas are offline: all if it is down, otherwise those in a failed log directory
     */
    public record Load(int leads, int preferred, int stores, int offline) {
        private static final Load NONE = new Load(0, 0, 0, 0);

        private static Load sum(Load one, Load other) {
            return new Load(
                    one.leads + other.leads,
                    one.preferred + other.preferred,
                    one.stores + other.stores,
                    one.offline + other.offline);
        }
    }

    /** Takes some milliseconds for 200,000 partitions. */
    public static Overview of(MetadataSnapshot snapshot, HealthCriteria criteria, AddedReplicas added) {
        List<TopicMetadata> topics = new ArrayList<>(snapshot.topics());
        topics.sort(TopicMetadata.LISTED);
        List<Row> troubled = new ArrayList<>();
        Set<String> uncertainTopics = new HashSet<>();
        SortedMap<Integer, Load> loads = new TreeMap<>();
        snapshot.aliveBrokers().forEach(broker -> loads.put(broker.id(), Load.NONE));
        for (TopicMetadata topic : topics) {
            rows(snapshot, criteria, added, topic).forEach(row -> {
                if (row.condition() != Condition.IN_SYNC) {
                    troubled.add(row);
                }
                if (row.isUncertain()) {
                    uncertainTopics.add(topic.name());
                }
                PartitionMetadata state = row.state();
                for (int id : state.replicas()) {
                    loads.merge(
                            id,
                            new Load(
                                    id == state.leader() && snapshot.isAlive(id) ? 1 : 0,
                                    id == state.replicas().getFirst() ? 1 : 0,
                                    1,
                                    isOnline(snapshot, state, id) ? 0 : 1),
                            Load::sum);
                }
            });
        }
        // It keeps the order of topics among equals.
        troubled.sort(Comparator.comparing(Row::condition));
        int leaderless = count(troubled, Condition.LEADERLESS);
        OptionalInt belowMinIsr = uncertainTopics.isEmpty()
                ? OptionalInt.of(count(troubled, Condition.BELOW_MIN_ISR))
                : OptionalInt.empty();
        return new Overview(
                snapshot,
                criteria,
                added,
                topics,
                troubled,
                leaderless,
                belowMinIsr,
                troubled.size() - leaderless,
                count(troubled, Condition.COPYING),
                uncertainTopics,
                loads);
    }

    private static int count(List<Row> rows, Condition condition) {
        return (int) rows.stream().filter(row -> row.condition() == condition).count();
    }

    /** False until the controller's first announcement. Nothing is known of brokers and partitions until then. */
    public boolean isKnown() {
        return snapshot.controllerId().isPresent() || !snapshot.aliveBrokers().isEmpty();
    }

    /** The partitions of a topic, in the order of their numbers. */
    public Stream<Row> rows(TopicMetadata topic) {
        return rows(snapshot, criteria, added, topic);
    }

    private static Stream<Row> rows(
            MetadataSnapshot snapshot, HealthCriteria criteria, AddedReplicas added, TopicMetadata topic) {
        return topic.partitions().map(state -> {
            OptionalInt setting = criteria.settings()
                    .minIsr(
                            topic.name(),
                            criteria.defaultMinIsr()
                                    .getOrDefault(
                                            state.leader(), criteria.settings().defaultMinIsr()));
            boolean isUncapped = criteria.withUncappedMinIsr().contains(state.leader());
            TopicPartition partition = new TopicPartition(topic.name(), state.partition());
            IntPredicate isAdded =
                    id -> added.contains(partition, id) || criteria.listed().contains(partition, id);
            return Row.of(snapshot, topic.name(), state, setting, isUncapped, isAdded);
        });
    }

    private static boolean isOnline(MetadataSnapshot snapshot, PartitionMetadata state, int brokerId) {
        return snapshot.isAlive(brokerId) && !state.offlineReplicas().contains(brokerId);
    }

    /** A part of a list, and how long all of it is. */
    public record Page(int matching, List<Row> rows) {}

    /**
     * The partitions whose topic has this text in its name.
     *
     * @param filter "" for all
     * @param troubledOnly leaves out healthy partitions
     */
    public Page page(String filter, boolean troubledOnly, int offset, int limit) {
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
