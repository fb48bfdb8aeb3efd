package io.regent.it.host;

/**
 * A running node inside a {@link NodeHost}. Each implementation has a public constructor that starts the node from the
 * path of its properties file. A node that cannot start or continue ends the process, as its own program does.
 */
public interface HostedNode {

    /** Does what the node's own program does on SIGTERM, and returns when the node has ended. */
    void shutDown() throws Exception;

    /** Ends the node without a controlled shutdown, and returns when it has ended. */
    void drop() throws Exception;
}
