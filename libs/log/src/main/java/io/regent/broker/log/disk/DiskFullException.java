package io.regent.broker.log.disk;

import org.apache.kafka.common.errors.KafkaStorageException;

/** A write has found no room. It has left the log intact, and the log directory stays online. */
public final class DiskFullException extends KafkaStorageException {
    private static final long serialVersionUID = 1L;

    DiskFullException(String logDir) {
        super("The disk of log directory " + logDir + " is full");
    }
}
