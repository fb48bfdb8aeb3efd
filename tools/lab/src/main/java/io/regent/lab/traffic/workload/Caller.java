package io.regent.lab.traffic.workload;

import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/** What one connection sends, a request at a time. Called on the thread of its {@link Driver}. */
interface Caller {
    /**
     * The next request, with its size.
     *
     * @param startNanos from when its latency counts
     */
    ByteBuffer request(long startNanos);

    /**
     * Reads the response, which is valid only during the call.
     *
     * @param completed takes the start time of each unit of work that the response completes
     * @throws CommandFailure if it holds an error
     */
    void read(ByteBuffer response, LongConsumer completed);
}
