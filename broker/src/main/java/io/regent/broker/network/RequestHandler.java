package io.regent.broker.network;

/**
 * Handles the requests that the server has decoded.
 *
 * <p>{@link #handle} is called on one of the {@code num.io.threads} threads, one request at a time per connection
 * and in order of arrival. It must not block for long: requests that have to wait get their response later, from any thread.
 */
@FunctionalInterface
public interface RequestHandler {
    /**
     * Responds to the request now or later, exactly once. If this method throws, the request type's error response is sent.
     */
    void handle(Request request);
}
