package io.regent.controller.port;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What this node's own sockets show at one moment. They raise no event when they change, so the loop reads them before
 * each step of the membership or the election, as it reads the clock.
 *
 * @param states the failure detector's connection to each node; failed if it has no usable listener
 * @param linked the nodes to which this node, as the controller, can send requests
 * @param isRefused whether a broker refuses this node's certificate, login or requests
 * @param principal the principal as which brokers know this node; empty if unknown
 */
public record Connections(
        Map<Integer, PeerWatch.ConnectionState> states,
        Set<Integer> linked,
        boolean isRefused,
        Optional<String> principal) {}
