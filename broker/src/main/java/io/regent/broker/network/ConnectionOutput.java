package io.regent.broker.network;

import io.netty.channel.ChannelHandlerContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the responses of one {@link Connection}, and records their metrics. The responses of one turn of the event
 * loop share one flush, which saves system calls. Confined to the connection's event loop.
 */
final class ConnectionOutput {
    private final ChannelHandlerContext context;
    private final RequestMetrics metrics;
    private final Runnable flushLater;
    /** The requests whose responses are written, and not flushed yet. */
    private final List<Exchange> unflushed = new ArrayList<>();

    /** The writer of the response that is partly written; null between responses. */
    private ResponseWriter writer;

    private boolean flushPending;

    /** @param flushLater schedules a call of {@link #flush} for the end of the event loop's turn */
    ConnectionOutput(ChannelHandlerContext context, RequestMetrics metrics, Runnable flushLater) {
        this.context = context;
        this.metrics = metrics;
        this.flushLater = flushLater;
    }

    /** Writes the next chunk of a response. Returns true once all of it is written, or if the request gets none. */
    boolean writeChunkOf(Exchange exchange) throws IOException {
        if (!flushPending) {
            flushPending = true;
            flushLater.run();
        }
        if (exchange.response() != null) {
            if (writer == null) {
                exchange.sendingStarted();
                writer = new ResponseWriter(exchange.response().send(), context, exchange.executor());
            }
            writer.writeChunk();
            if (!writer.isCompleted()) {
                return false;
            }
            writer = null;
        }
        metrics.completed(exchange);
        unflushed.add(exchange);
        return true;
    }

    void discardIncompleteResponse() {
        writer = null;
    }

    void flush() {
        flushPending = false;
        context.flush();
        // Update the metrics after the flush, so that the peer does not wait for them.
        unflushed.forEach(metrics::sent);
        unflushed.forEach(Exchange::logCompletion);
        unflushed.clear();
    }
}
