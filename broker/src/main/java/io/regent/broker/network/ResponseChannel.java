package io.regent.broker.network;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.network.TransferableChannel;

/** The channel that every response is written to. Confined to its connection's event loop. */
public interface ResponseChannel extends TransferableChannel {
    /** For a send whose next bytes are made by another thread: it is not called again until {@code ready} is done. */
    void pauseUntil(CompletableFuture<?> ready);
}
