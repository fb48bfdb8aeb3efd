package io.regent.broker.api.txn;

import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;

/**
 * Skips requests whose connection is closed. Their sender has sent them again on another one, and the producer's next
 * transaction may have begun: the stale requests would change it, or end it prematurely (KAFKA-19446).
 */
public record WhileConnected(RequestHandler handler) implements RequestHandler {
    @Override
    public void handle(Request request) {
        if (request.isConnected()) {
            handler.handle(request);
        } else {
            request.disconnect("the client has disconnected, and may have sent the request again");
        }
    }
}
