package io.regent.admin.connect;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** A blocking connection to one broker. One thread at a time, but any thread may close it. */
interface ToolConnection extends Closeable {

    /**
     * This limit is far above any real Metadata response; a peer that does not speak Kafka's protocol yields larger
     * lengths.
     */
    int MAX_RESPONSE_BYTES = 64 * 1024 * 1024;

    /** Sends a request and waits for its response. Neither buffer holds the size that precedes it on the wire. */
    ByteBuffer exchange(ByteBuffer request) throws IOException;

    /** Waits, without a limit, until either side closes the connection. */
    void awaitClose();
}
