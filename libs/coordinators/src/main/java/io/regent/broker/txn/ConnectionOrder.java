package io.regent.broker.txn;

import java.util.Optional;
import java.util.OptionalLong;

/**
 * Recognizes the requests of one producer epoch that may be late, by the order in which their connections were opened.
 * The requests do not say which transaction they mean. Not thread-safe.
 *
 * <p>A request on a connection that the producer has replaced must be refused with a retriable error. If its sender has
 * closed that connection, nothing follows. If an equal request follows on it, the sender has read the refusal, and so
 * uses a pool of connections. Their age then says nothing, and all further requests are admitted.
 */
public final class ConnectionOrder {
    private record Sent(Object request, long connectedNs) {}

    private OptionalLong newestNs = OptionalLong.empty();
    private Optional<Sent> lastRefused = Optional.empty();
    private boolean isPooled;

    /**
     * Notes a request, and returns false if it may be late.
     *
     * @param request equal for a request and its repetition. Otherwise one late request would clear the way for the
     *     next one on its connection
     * @param connectedNs when the request's connection was opened, by {@link System#nanoTime}
     * @param replacesOlder whether this request, if it is admitted, shows that the producer has left older connections
     */
    public boolean admit(Object request, long connectedNs, boolean replacesOlder) {
        if (!isPooled && newestNs.isPresent() && connectedNs - newestNs.getAsLong() < 0) {
            Optional<Sent> sent = Optional.of(new Sent(request, connectedNs));
            isPooled = sent.equals(lastRefused);
            lastRefused = sent;
            return isPooled;
        }
        if (replacesOlder) {
            newestNs = OptionalLong.of(connectedNs);
        }
        return true;
    }
}
