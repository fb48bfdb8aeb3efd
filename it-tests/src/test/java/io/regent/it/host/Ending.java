package io.regent.it.host;

/** The ways to end a node that keep its host. */
public enum Ending {
    /** See {@link HostedNode#shutDown}. */
    SHUTDOWN,

    /** See {@link HostedNode#drop}. */
    DROP
}
