package io.regent.controller.link;

import io.regent.common.Invariant;
import io.regent.controller.link.transport.BrokerConnection;
import java.util.List;
import java.util.Optional;

/**
 * The connections that the controller's channel to one broker has. Immutable and pure: {@link Reconnector} opens the
 * connections, and closes those that a transition drops.
 *
 * <pre>
 * state            attempted(c)     established(c)     lost(c)
 * Disconnected     Connecting(c)    -                  -
 * Connecting(a)    Connecting(c)    c = a: Ready(a)    c = a: Disconnected
 * Ready(a)         Replacing(a, c)  -                  c = a: Disconnected
 * Replacing(a, b)  Replacing(a, c)  c = b: Ready(b)    c = a: Disconnected; c = b: Ready(a)
 * </pre>
 *
 * <p>Every other transition violates an invariant. So at most one connection carries requests, and it is replaced only
 * when its successor is ready. The controller would count a gap between them as evidence that the broker died.
 */
sealed interface ChannelState {

    /** The channel waits for its next attempt, or has no address to connect to. */
    record Disconnected() implements ChannelState {}

    record Connecting(BrokerConnection attempt) implements ChannelState {}

    record Ready(BrokerConnection connection) implements ChannelState {}

    /** The connection carries requests while the attempt to make its successor is under way. */
    record Replacing(BrokerConnection connection, BrokerConnection attempt) implements ChannelState {}

    /** Returns all connections, with the attempt first. */
    default List<BrokerConnection> connections() {
        return switch (this) {
            case Disconnected() -> List.of();
            case Connecting(var attempt) -> List.of(attempt);
            case Ready(var connection) -> List.of(connection);
            case Replacing(var connection, var attempt) -> List.of(attempt, connection);
        };
    }

    /** Returns the connection that carries requests, if there is one. */
    default Optional<BrokerConnection> inUse() {
        return switch (this) {
            case Ready ready -> Optional.of(ready.connection());
            case Replacing replacing -> Optional.of(replacing.connection());
            default -> Optional.empty();
        };
    }

    default ChannelState attempted(BrokerConnection attempt) {
        return inUse().isPresent() ? new Replacing(inUse().get(), attempt) : new Connecting(attempt);
    }

    default ChannelState established(BrokerConnection made) {
        Invariant.check(
                connections().contains(made) && !inUse().equals(Optional.of(made)),
                "Only a channel's latest attempt to connect becomes ready, and only once");
        return new Ready(made);
    }

    @SuppressWarnings("ReferenceEquality") // Each connection is one object.
    default ChannelState lost(BrokerConnection lost) {
        Invariant.check(connections().contains(lost), "A channel loses only a connection that it has");
        return this instanceof Replacing(var old, var attempt) && attempt == lost ? new Ready(old) : new Disconnected();
    }
}
