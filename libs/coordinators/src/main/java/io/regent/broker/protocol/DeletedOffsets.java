package io.regent.broker.protocol;

import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopicCollection;
import org.apache.kafka.common.protocol.Errors;

/** Builds one response to OffsetDelete. Kafka's builder takes quadratic time: see {@link KeyedLists}. */
public final class DeletedOffsets {
    private final Map<String, OffsetDeleteResponseTopic> topics = new LinkedHashMap<>();

    public void add(String topic, int partition, Errors error) {
        topics.computeIfAbsent(topic, name -> new OffsetDeleteResponseTopic().setName(name))
                .partitions()
                .add(KeyedLists.deletedOffset().setPartitionIndex(partition).setErrorCode(error.code()));
    }

    /** Returns the results so far, followed by those of another response. An error of its group replaces them all. */
    public OffsetDeleteResponseData with(OffsetDeleteResponseData other) {
        if (other.errorCode() != Errors.NONE.code() || topics.isEmpty()) {
            return other;
        }
        for (OffsetDeleteResponseTopic topic : other.topics()) {
            topic.partitions()
                    .forEach(each -> add(topic.name(), each.partitionIndex(), Errors.forCode(each.errorCode())));
        }
        return build();
    }

    public OffsetDeleteResponseData build() {
        return new OffsetDeleteResponseData()
                .setTopics(KeyedLists.of(OffsetDeleteResponseTopicCollection::new, topics.values()));
    }
}
