package io.regent.cli.records;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.header.Header;

/**
 * The parts of a record that a line holds.
 *
 * @param key null for none, as in Kafka's clients
 * @param value null for a tombstone
 * @param partition empty if the line names none
 */
@SuppressWarnings("ArrayRecordComponent") // The arrays go to the producer as they are, and messages are never compared.
record Message(byte[] key, byte[] value, List<Header> headers, Optional<Integer> partition) {

    /** A line is not a record in the requested format. The text completes "line 3 ...". */
    static final class Malformed extends Exception {
        private static final long serialVersionUID = 1L;

        Malformed(String reason) {
            super(reason);
        }
    }

    /** Turns a line without its ending into a message. */
    interface Parser {
        Message parse(byte[] line) throws Malformed;
    }
}
