package io.regent.it.random;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** The topics of a run. Each has a setting or a fault of its own. */
enum Topic {
    PLAIN(6, 3, Map.of()),
    /** It rolls so often that a power cut meets a roll, and that a wrong clock stamps whole segments. */
    STAMPED(
            4,
            3,
            Map.of(
                    "message.timestamp.type", "LogAppendTime",
                    "compression.type", "producer",
                    "segment.ms", "1500",
                    "segment.bytes", "262144",
                    "min.insync.replicas", "2")),
    FLUSHED(2, 3, Map.of("flush.messages", "1")),
    COMPACTED(2, 3, Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0.2")),
    /** The operator deletes its oldest records. */
    TRIMMED(2, 3, Map.of()),
    /** The operator reassigns it. */
    MOVED(2, 2, Map.of("leader.replication.throttled.replicas", "*", "follower.replication.throttled.replicas", "*")),
    /** The operator deletes it and creates it again. */
    RECREATED(2, 3, Map.of()),
    /**
     * Several producers write transactions to it. With a dense offset index, a small fetch learns of hardly more
     * aborted transactions than it needs, so that a missing one shows.
     */
    INTERLEAVED(1, 3, Map.of("index.interval.bytes", "1"));

    /** The topics for which a seed draws settings and slow disks. */
    static final List<Topic> DRAWN =
            Stream.of(values()).filter(topic -> topic != INTERLEAVED).toList();

    /** The topics that share one {@link Traffic} for the whole run. */
    static final List<Topic> LASTING =
            DRAWN.stream().filter(topic -> topic != RECREATED).toList();

    private final int partitions;
    private final int replicas;

    @SuppressWarnings("ImmutableEnumChecker") // The maps of Map.of are immutable.
    private final Map<String, String> settings;

    Topic(int partitions, int replicas, Map<String, String> settings) {
        this.partitions = partitions;
        this.replicas = replicas;
        this.settings = settings;
    }

    static Topic of(TopicPartition partition) {
        return valueOf(partition.topic());
    }

    static List<TopicPartition> partitionsOf(List<Topic> topics) {
        return topics.stream().flatMap(topic -> topic.partitions().stream()).toList();
    }

    List<TopicPartition> partitions() {
        return IntStream.range(0, partitions)
                .mapToObj(number -> new TopicPartition(name(), number))
                .toList();
    }

    int replicas() {
        return replicas;
    }

    Map<String, String> settings() {
        return settings;
    }

    /**
     * Where records are removed, a replica may never see a producer's last batches, and then cannot recognize a retry.
     */
    boolean keepsAllRecords() {
        return this != COMPACTED && this != TRIMMED;
    }
}
