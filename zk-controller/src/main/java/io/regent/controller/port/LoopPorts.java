package io.regent.controller.port;

import io.regent.metadata.BrokerRegistration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The interfaces through which the loop reaches ZooKeeper, the brokers, its peers' processes, and time. */
public record LoopPorts(CoordinationStore store, BrokerLink link, PeerWatch peers, Timers timers) {
    /** Reads the present state of the connections to these nodes. */
    public Connections connectionsTo(List<BrokerRegistration> nodes) {
        Map<Integer, PeerWatch.ConnectionState> states = new HashMap<>();
        Set<Integer> linked = new HashSet<>();
        for (BrokerRegistration node : nodes) {
            int id = node.id();
            states.put(id, link.hasUsableListener(node) ? peers.connectionState(id) : PeerWatch.ConnectionState.FAILED);
            if (link.isConnected(id)) {
                linked.add(id);
            }
        }
        return new Connections(states, linked, !link.refusingBrokers().isEmpty(), link.principal());
    }
}
