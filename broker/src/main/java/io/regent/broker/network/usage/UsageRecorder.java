package io.regent.broker.network.usage;

import org.apache.kafka.common.requests.RequestHeader;

/** Notes what a request does, for the client that has sent it. Any thread may call it. */
public interface UsageRecorder {
    /** For the requests of nodes, and of clients for which the table has no room. */
    UsageRecorder NONE = new UsageRecorder() {};

    /** Notes the version of a well-formed request. Stray bytes often look like the header of an old Produce. */
    default void parsed(RequestHeader header) {}

    default void produced(short acks) {}

    /** Notes a topic that exists, and that the client may write. */
    default void wrote(String topic) {}

    /** Notes a topic that exists, and that the client may read. */
    default void read(String topic) {}

    default void responded(long bytes) {}
}
