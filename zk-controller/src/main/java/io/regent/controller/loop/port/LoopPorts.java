package io.regent.controller.loop.port;

/** The interfaces through which the loop reaches ZooKeeper, the brokers, its peers' processes, and time. */
public record LoopPorts(CoordinationStore store, BrokerLink link, PeerWatch peers, Timers timers) {}
