package io.regent.broker.group.topics;

import io.regent.broker.group.convert.Relocated;
import io.regent.broker.group.convert.TopicSnapshot;
import io.regent.broker.group.records.OffsetTopicIds;
import io.regent.kafka4.common.Uuid;
import io.regent.kafka4.coordinator.common.runtime.CoordinatorRecord;
import io.regent.kafka4.coordinator.group.generated.OffsetCommitKey;
import io.regent.metadata.znode.StoredTopic;
import java.util.Optional;

/**
 * One of the topics that have had a name.
 *
 * @param id {@link OffsetTopicIds#NONE} if it is unknown which of them is meant
 */
public record Incarnation(String name, Uuid id) {

    public static Incarnation of(String name, org.apache.kafka.common.Uuid id) {
        return new Incarnation(name, OffsetTopicIds.orNone(Relocated.id(id)));
    }

    public static Incarnation of(String name, StoredTopic topic) {
        return new Incarnation(
                name,
                OffsetTopicIds.orNone(
                        new Uuid(topic.id().mostSignificantBits(), topic.id().leastSignificantBits())));
    }

    /** The topic of a committed offset; empty for tombstones and other records. */
    public static Optional<Incarnation> of(CoordinatorRecord change) {
        return OffsetTopicIds.offsetOf(change)
                .map(offset -> new Incarnation(
                        ((OffsetCommitKey) change.key()).topic(), OffsetTopicIds.orNone(offset.topicId())));
    }

    public static Optional<Incarnation> in(TopicSnapshot topics, String name) {
        return topics.topic(name).map(topic -> of(name, topic.id()));
    }

    public static Incarnation withoutId(String name) {
        return new Incarnation(name, OffsetTopicIds.NONE);
    }

    public boolean hasId() {
        return !id.equals(OffsetTopicIds.NONE);
    }

    /** Whether this can be the topic that has the name now, if any has it. */
    public boolean mayBe(Optional<Incarnation> current) {
        return current.filter(topic -> !hasId() || !topic.hasId() || equals(topic))
                .isPresent();
    }
}
