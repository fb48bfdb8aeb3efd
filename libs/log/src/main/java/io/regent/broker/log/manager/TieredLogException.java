package io.regent.broker.log.manager;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;

/** A log was not created, because its topic uses tiered storage. No disk has failed. */
public final class TieredLogException extends KafkaStorageException {
    private static final long serialVersionUID = 1L;

    TieredLogException(TopicPartition partition) {
        super("The topic of " + partition + " uses tiered storage");
    }
}
