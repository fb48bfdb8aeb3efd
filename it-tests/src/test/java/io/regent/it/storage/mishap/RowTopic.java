package io.regent.it.storage.mishap;

import io.regent.local.cluster.ClusterFiles;
import io.regent.local.cluster.NodeName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;

/**
 * A row's topic in one cluster: its names, its replicas, and the records in their files.
 *
 * @param attic a directory for the files that the steps keep outside the cluster
 */
record RowTopic(Row row, ClusterFiles files, Path attic) {
    /** Rows of one scene whose numbers differ by a multiple of this would share their partition of offsets. */
    static final int OFFSETS_PARTITIONS = 3;

    private static final Pattern VALUE = Pattern.compile("<(\\d{3})\\.++>");

    String name() {
        return "row-%02d".formatted(row.number());
    }

    Content content() {
        return row.content();
    }

    /** Returns a group whose offsets are in the row's own partition of {@code __consumer_offsets}. */
    String group() {
        return IntStream.iterate(100, suffix -> suffix + 1)
                .mapToObj(suffix -> "group-" + suffix)
                .filter(group -> Utils.abs(group.hashCode()) % OFFSETS_PARTITIONS == edited().partition())
                .findFirst()
                .orElseThrow();
    }

    /** Returns the partition whose files the steps change. */
    TopicPartition edited() {
        return content() == Content.OFFSETS
                ? new TopicPartition(Topic.GROUP_METADATA_TOPIC_NAME, row.number() % OFFSETS_PARTITIONS)
                : new TopicPartition(name(), 0);
    }

    /** Returns the replicas, the leader first. A single one is on the last broker, which leads no other topic. */
    List<Integer> brokers() {
        return row.replicas() == 1
                ? List.of(row.scene().brokers())
                : IntStream.rangeClosed(1, row.replicas()).boxed().toList();
    }

    ReplicaFiles on(int broker) {
        return new ReplicaFiles(
                files.logDir(NodeName.broker(broker), 1).resolve(edited().toString()),
                attic.resolve(name() + "-on-" + broker));
    }

    /** Returns the required records, or commits, that are intact in the segments of a replica. */
    BitSet storedOn(int broker) throws IOException {
        BitSet stored = new BitSet();
        String text = on(broker).text();
        if (content() == Content.OFFSETS) {
            // The key of a commit ends with the topic, and four bytes of the partition.
            IntStream.range(0, Content.COMMITS)
                    .filter(partition -> text.contains(name() + "\0\0\0" + (char) partition))
                    .forEach(stored::set);
            return stored;
        }
        for (Matcher value = VALUE.matcher(text); value.find(); ) {
            int record = Integer.parseInt(value.group(1));
            if (content().requires(record)) {
                stored.set(record);
            }
        }
        return stored;
    }

    boolean isWholeOn(int broker) throws IOException {
        return storedOn(broker).cardinality() == content().requiredRecords();
    }
}
