package io.regent.broker.log;

import io.regent.broker.log.segment.DamagedRange;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;

/** A read has met damage. Clients get an error that they retry, and the replica and its directory stay online. */
public final class DamagedRecordsException extends KafkaStorageException {
    private static final long serialVersionUID = 1;

    private final transient DamagedRange range;

    public DamagedRecordsException(TopicPartition topicPartition, DamagedRange range) {
        super("The offsets " + range.offsets() + " of " + topicPartition + " are damaged on this broker");
        this.range = range;
    }

    public DamagedRange range() {
        return range;
    }
}
