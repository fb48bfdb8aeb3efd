package io.regent.controller.port;

/** Whether a node runs for controller. */
public enum Candidacy {
    /** Never: {@code regent.node.roles=broker}. */
    NEVER,
    /** When there is no controller. */
    ORDINARY,
    /** Also when the controller is not a preferred one: {@code regent.controller.preferred=true}. */
    PREFERRED
}
