package io.regent.controller.link.transport;

/**
 * Why this node cannot send requests to a broker. None of these shows that the broker is dead.
 *
 * @param detail for the log
 */
public record Obstacle(Cause cause, String detail) {

    public enum Cause {
        /** No connection can be made. */
        UNREACHABLE,
        /** One side does not accept the other's certificate, or they have no protocol or cipher in common. */
        TLS,
        /** The SASL login fails. */
        LOGIN,
        /** The broker responds to the controller's requests with CLUSTER_AUTHORIZATION_FAILED. */
        AUTHORIZATION
    }
}
