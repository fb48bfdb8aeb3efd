package io.regent.admin.topics;

import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.reading.Disks;
import io.regent.broker.metadata.PartitionMetadata;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.metadata.PartitionId;
import io.regent.metadata.TieredTopics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Collects changes of settings, and then counts the {@link RetentionLoss} of all their topics together. The number of
 * requests depends on the brokers, and not on the topics. One thread.
 */
public final class LossCounter {
    private final ClusterClient cluster;
    private final Map<String, List<TopicPartition>> partitions = new HashMap<>();
    private final Map<String, Retention> lowered = new HashMap<>();
    private final Set<String> tiered = new HashSet<>();
    private final Map<String, RetentionLoss> losses = new TreeMap<>();

    public LossCounter(ClusterClient cluster) {
        this.cluster = cluster;
    }

    /**
     * Adds a change as one broker sees it. Each replica applies its own broker's defaults and may become the leader, so
     * the strictest limits of a topic count.
     *
     * @param current the topic's settings in force
     * @param changed the new values, by the names of a topic's settings
     */
    public void add(TopicMetadata topic, Config current, Map<String, String> changed) {
        Retention limits = Retention.of(current, changed).loweredFrom(Retention.of(current, Map.of()));
        if (Topic.isInternal(topic.name())) {
            // Coordinators need only the last record of each key.
            limits = limits.withoutCompaction();
        }
        if (!limits.equals(Retention.EVERYTHING)) {
            partitions.put(topic.name(), topic.partitionIds().toList());
            lowered.merge(topic.name(), limits, Retention::strictest);
            if (TopicSettings.isTiered(current)) {
                tiered.add(topic.name());
            }
            if (!topic.partitions().allMatch(PartitionMetadata::hasLeader)) {
                addUnknown(topic.name(), "a partition has no leader");
            }
        }
    }

    /** Adds a change that also returns some settings to these defaults. */
    public void add(TopicMetadata topic, Config current, Map<String, String> changed, InheritedSettings defaults) {
        for (Map<String, String> inherited : defaults.variants()) {
            Map<String, String> values = new HashMap<>(inherited);
            values.putAll(changed);
            add(topic, current, values);
        }
    }

    public void addUnknown(String topic, String reason) {
        losses.putIfAbsent(topic, RetentionLoss.unknown(reason));
    }

    /** The topics that keep less than before, by name. A failed or denied request makes a number unknown. */
    public Map<String, RetentionLoss> count() {
        Map<TopicPartition, Long> sizes =
                ask(limits -> limits.bytes() < Retention.UNLIMITED, this::sizes).orElse(Map.of());
        ask(limits -> true, wanted -> OffsetReader.counts(cluster, wanted, this::oldestKept))
                .ifPresent(counts -> lowered.keySet()
                        .forEach(name -> losses.computeIfAbsent(name, topic -> loss(topic, counts, sizes))));
        losses.computeIfPresent(
                TieredTopics.METADATA_TOPIC,
                (name, loss) -> new RetentionLoss(
                        loss.records(),
                        loss.text()
                                + "; they are the index of tiered storage, without which the offloaded records of other topics are lost"));
        return losses;
    }

    /** Asks about the uncounted topics with such limits. A failure makes only their losses unknown. */
    private <T> Optional<T> ask(Predicate<Retention> isConcerned, Function<List<TopicPartition>, T> request) {
        List<TopicPartition> wanted = lowered.keySet().stream()
                .filter(topic -> !losses.containsKey(topic) && isConcerned.test(lowered.get(topic)))
                .flatMap(topic -> partitions.get(topic).stream())
                .toList();
        try {
            return wanted.isEmpty() ? Optional.empty() : Optional.of(request.apply(wanted));
        } catch (CommandFailure e) {
            wanted.forEach(partition -> addUnknown(partition.topic(), e.getMessage()));
            return Optional.empty();
        }
    }

    private long oldestKept(TopicPartition partition) {
        long ms = lowered.get(partition.topic()).ms();
        return ms == Retention.UNLIMITED
                ? ListOffsetsRequest.EARLIEST_TIMESTAMP
                : Math.max(0, System.currentTimeMillis() - ms);
    }

    /** The size of each partition's largest replica, with an estimate for its offloaded records. */
    private Map<TopicPartition, Long> sizes(List<TopicPartition> wanted) {
        List<PartitionId> ids = wanted.stream()
                .map(each -> new PartitionId(each.topic(), each.partition()))
                .toList();
        var brokers =
                cluster.askAll(broker -> Disks.read(broker, Optional.of(ids)), "read the sizes of the partitions");
        Map<TopicPartition, Long> sizes = new HashMap<>();
        for (Disks disks : brokers.values()) {
            disks.sizes()
                    .forEach(
                            (id, size) -> sizes.merge(new TopicPartition(id.topic(), id.partition()), size, Math::max));
        }
        List<TopicPartition> offloading =
                wanted.stream().filter(each -> tiered.contains(each.topic())).toList();
        if (!offloading.isEmpty()) {
            var offloaded =
                    OffsetReader.counts(cluster, offloading, any -> ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP);
            offloading.forEach(partition -> sizes.computeIfPresent(
                    partition, (same, localBytes) -> wholeBytes(localBytes, offloaded.apply(partition))));
        }
        return sizes;
    }

    /**
     * Brokers report only local bytes, but {@code retention.bytes} limits the whole log. Without a local record to
     * judge by, the offloaded ones may have any size.
     *
     * @param records whose older ones are only in the remote store
     */
    static long wholeBytes(long localBytes, OffsetReader.Counts records) {
        if (records.older() == 0) {
            return localBytes;
        }
        long local = records.all() - records.older();
        return local == 0 ? Long.MAX_VALUE : (long) ((double) localBytes * records.all() / local);
    }

    private RetentionLoss loss(
            String topic, Function<TopicPartition, OffsetReader.Counts> counts, Map<TopicPartition, Long> sizes) {
        Retention limits = lowered.get(topic);
        long lost = 0;
        long all = 0;
        try {
            for (TopicPartition partition : partitions.get(topic)) {
                if (limits.bytes() < Retention.UNLIMITED && !sizes.containsKey(partition)) {
                    return RetentionLoss.unknown("no broker reports the size of " + partition);
                }
                OffsetReader.Counts records = counts.apply(partition);
                long excess = limits.excess(records.all(), sizes.getOrDefault(partition, 0L));
                lost += limits.compacts() ? records.all() : Math.max(records.older(), excess);
                all += records.all();
            }
        } catch (CommandFailure e) {
            return RetentionLoss.unknown(e.getMessage());
        }
        return RetentionLoss.of(lost, all, limits);
    }
}
