package io.regent.controller.loop;

import io.regent.controller.core.decision.Term;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.ImageEditor;
import io.regent.metadata.PartitionId;
import io.regent.metadata.PartitionState;
import io.regent.metadata.TopicId;
import io.regent.metadata.TopicImage;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The partitions about which this node made an invalid decision. Its later terms leave them as they are, like those
 * whose state cannot be read, as they would decide the same again; all other partitions get what they need. Used by the
 * loop only.
 *
 * <p>A partition is forgotten within {@link #RETRY_MS}, or when its topic is deleted.
 */
final class AbandonedPartitions {

    private static final Logger LOG = LoggerFactory.getLogger(AbandonedPartitions.class);

    /** The cluster may have changed by then. If the decision is still invalid, each attempt costs two terms. */
    static final long RETRY_MS = 600_000;

    private final Map<PartitionId, Reason> reasons = new TreeMap<>();

    /** The topic's id, or {@link TopicId#NONE}, and what was wrong. */
    private record Reason(TopicId topic, String violation) {}

    /** @param before the image on which was decided */
    void add(ClusterImage before, InvalidDecisionException invalid) {
        invalid.violations()
                .forEach((partition, violation) -> before.topic(partition.topic())
                        .ifPresent(topic -> reasons.put(partition, new Reason(topic.id(), violation))));
    }

    boolean isEmpty() {
        return reasons.isEmpty();
    }

    void clear() {
        reasons.clear();
    }

    /** The image with which a term begins, in which nothing is decided about these partitions. */
    ClusterImage leaveAlone(Term term, ClusterImage loaded) {
        reasons.entrySet()
                .removeIf(each -> loaded.topic(each.getKey().topic())
                        .filter(topic ->
                                topic.hasPartition(each.getKey().partition()) && isSame(topic, each.getValue()))
                        .isEmpty());
        ImageEditor editor = loaded.edit();
        reasons.forEach((partition, reason) -> {
            LOG.error(
                    "[{}] partition {} is not managed for up to {} minutes, because a decision on it was invalid: {}",
                    term,
                    partition,
                    RETRY_MS / 60_000,
                    reason.violation());
            editor.setState(partition, PartitionState.UNREADABLE);
        });
        return editor.image();
    }

    private static boolean isSame(TopicImage topic, Reason reason) {
        return !reason.topic().isPresent() || reason.topic().equals(topic.id());
    }
}
