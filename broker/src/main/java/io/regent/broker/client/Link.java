package io.regent.broker.client;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The bytes of one connection. Calls wait as long as the {@link Waiter} allows. One thread at a time. */
sealed interface Link extends AutoCloseable permits SocketLink, TlsLink {
    /** Writes all remaining bytes of the buffer. */
    void write(ByteBuffer bytes) throws IOException;

    /** Reads what has arrived, and at least one byte. The buffer must have room. */
    void read(ByteBuffer into) throws IOException;

    /** Closes the connection without blocking. */
    @Override
    void close();
}
