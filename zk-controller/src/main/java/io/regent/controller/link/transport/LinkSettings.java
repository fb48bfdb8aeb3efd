package io.regent.controller.link.transport;

import io.regent.metadata.BrokerRegistration;
import java.util.Optional;

/**
 * How the controller reaches brokers.
 *
 * @param nodeId this node, whose id is also the client id of its requests
 * @param listenerName {@code inter.broker.listener.name}: the listener on which followers find their leaders
 * @param requestTimeoutMs {@code controller.socket.timeout.ms}: a request is sent again after this time without a
 *     response
 * @param maxRequestBytes {@code socket.request.max.bytes}: brokers refuse larger requests
 * @param unregistered this node, if it has only the controller role and so no registration. It is sent to brokers as a
 *     live broker, since brokers and clients look up the controller's address there, and it receives metadata like a
 *     broker
 */
public record LinkSettings(
        int nodeId,
        String listenerName,
        long requestTimeoutMs,
        int maxRequestBytes,
        Optional<BrokerRegistration> unregistered) {}
