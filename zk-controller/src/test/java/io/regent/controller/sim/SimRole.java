package io.regent.controller.sim;

import io.regent.controller.port.Candidacy;

/**
 * Which software a simulated node runs, and whether it runs for controller.
 *
 * @param kind what it runs
 * @param candidacy whether it runs for controller, and is preferred
 */
public record SimRole(Kind kind, Candidacy candidacy) {

    /** Whose software a node runs. */
    enum Kind {
        REGENT_BROKER,
        KAFKA_BROKER,
        /** Regent without the broker role: it has no replicas. */
        CONTROLLER
    }

    /** A broker that may become the controller without being preferred. */
    static final SimRole ORDINARY = new SimRole(Kind.REGENT_BROKER, Candidacy.ORDINARY);

    public boolean isBroker() {
        return kind != Kind.CONTROLLER;
    }

    public boolean isKafka() {
        return kind == Kind.KAFKA_BROKER;
    }

    public boolean isPreferred() {
        return candidacy == Candidacy.PREFERRED;
    }
}
