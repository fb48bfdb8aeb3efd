package io.regent.controller.sim;

/** What an operator can configure wrongly. */
enum Mistake {
    /** Another machine starts with the id of a running node, and mostly with its advertised address too. */
    COPIED_CONFIGURATION,
    /** A broker advertises an address at which nobody reaches it. It still reaches the others. */
    WRONG_ADDRESS,
    /**
     * A broker has an authorizer and no super users, so it denies every request of other nodes, and of its own
     * controller.
     */
    DENIES_CLUSTER_ACTION,
    /** The controllers may not describe topics, and so learn nothing about logs. */
    NO_DESCRIBE,
    /** The controllers may not read topics, and so learn no leader epochs of logs. */
    NO_READ,
    /** The controllers may not describe the configuration of brokers. */
    NO_DESCRIBE_CONFIGS;

    /** Whether it is in the file of one broker, takes effect when that starts, and keeps it from serving. */
    boolean disablesBroker() {
        return this == WRONG_ADDRESS || this == DENIES_CLUSTER_ACTION;
    }
}
