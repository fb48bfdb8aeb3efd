package io.regent.controller.link;

import io.regent.metadata.ClusterImage;
import io.regent.metadata.PartitionState;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.utils.ByteUtils;

/**
 * Encodes the topics of one control request. Their size is computed once; they are written each time that the request
 * is sent.
 *
 * <p>This does not use Kafka's classes, since a takeover of 200,000 partitions encodes 800,000 states before the JIT
 * compiler has optimized the code. Tests compare every byte with those of Kafka's classes. Deleted topics, and
 * partitions without a state, are left out. Used by one thread.
 */
final class TopicSerializer {

    private static final byte NO_TAGS = 0;
    private static final int TAGS_BYTES = 1;
    private static final int ID_BYTES = 2 * Long.BYTES;

    private final PartitionStateFormat format;
    private final TopicStates[] topics;
    private final byte[][] names;
    private final int[] counts;
    private final int[] bytes;
    private final Set<Integer> leaders = new HashSet<>();
    private int size;
    private int totalBytes;

    TopicSerializer(PartitionStateFormat format, List<TopicStates> partitions) {
        this.format = format;
        this.topics = new TopicStates[partitions.size()];
        this.names = new byte[partitions.size()][];
        this.counts = new int[partitions.size()];
        this.bytes = new int[partitions.size()];
        for (TopicStates topic : partitions) {
            measure(topic);
        }
    }

    private void measure(TopicStates partitions) {
        States states = new States(partitions);
        int count = 0;
        int stateBytes = 0;
        while (states.next()) {
            count++;
            stateBytes += format.bytes(states.topic, states.number, states.state);
            if (states.state.leader() != PartitionState.NO_LEADER) {
                leaders.add(states.state.leader());
            }
        }
        if (count > 0) {
            byte[] name = partitions.name().getBytes(StandardCharsets.UTF_8);
            topics[size] = partitions;
            names[size] = name;
            counts[size] = count;
            bytes[size] = ByteUtils.sizeOfUnsignedVarint(name.length + 1)
                    + name.length
                    + (format.hasTopicIds() ? ID_BYTES : 0)
                    + ByteUtils.sizeOfUnsignedVarint(count + 1)
                    + stateBytes
                    + TAGS_BYTES;
            totalBytes += bytes[size];
            size++;
        }
    }

    /** How many topics there are to write. */
    int size() {
        return size;
    }

    /** The encoded size of a topic, by its position among those that are written. */
    int bytes(int topic) {
        return bytes[topic];
    }

    /** The encoded size of all topics. */
    int totalBytes() {
        return totalBytes;
    }

    /** The leaders of the partitions. */
    Set<Integer> leaders() {
        return leaders;
    }

    /** Writes a topic, by its position among those that are written. */
    void write(int topic, ByteBuffer to) {
        TopicStates partitions = topics[topic];
        ByteUtils.writeUnsignedVarint(names[topic].length + 1, to);
        to.put(names[topic]);
        if (format.hasTopicIds()) {
            TopicId id = id(partitions);
            to.putLong(id.mostSignificantBits()).putLong(id.leastSignificantBits());
        }
        ByteUtils.writeUnsignedVarint(counts[topic] + 1, to);
        States states = new States(partitions);
        while (states.next()) {
            format.write(states.topic, states.number, states.state, partitions.isNew(states.number), to);
        }
        to.put(NO_TAGS);
    }

    /** The topic's id in the newest image that contains it; {@link TopicId#NONE} if it has none yet. */
    static TopicId id(TopicStates partitions) {
        return partitions
                .newest()
                .or(partitions::topicOfLastPartition)
                .map(TopicImage::id)
                .orElse(TopicId.NONE);
    }

    /** Iterates over the partitions that have a state. */
    private final class States {
        private final TopicStates partitions;
        private ClusterImage image;
        private boolean isThere;
        private TopicImage topic;
        private int number = -1;
        private PartitionState state;

        States(TopicStates partitions) {
            this.partitions = partitions;
        }

        @SuppressWarnings("ReferenceEquality") // Compare by identity; deep comparison is expensive and rarely helps.
        boolean next() {
            while ((number = partitions.next(number + 1)) >= 0) {
                if (partitions.image(number) != image) {
                    image = partitions.image(number);
                    begin(partitions.topic(number));
                }
                if (isThere) {
                    state = topic.state(number);
                    if (state.exists()) {
                        return true;
                    }
                }
            }
            return false;
        }

        private void begin(Optional<TopicImage> found) {
            isThere = found.isPresent();
            if (isThere) {
                topic = found.get();
                format.begin(image, topic);
            }
        }
    }
}
