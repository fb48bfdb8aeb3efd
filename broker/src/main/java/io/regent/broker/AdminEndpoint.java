package io.regent.broker;

import java.net.InetSocketAddress;

/**
 * Shows a broker and its cluster to people and their tools, over HTTP.
 *
 * <p>A broker with {@code regent.admin.listener} finds it with {@link java.util.ServiceLoader}: programs that embed a broker need
 * neither an HTTP server nor pages on their class path.
 */
public interface AdminEndpoint {
    /**
     * Starts serving. The broker may still be starting.
     *
     * @param address the host as it was configured, and the port; 0 stands for any free one
     * @return the handle that stops the endpoint
     * @throws java.io.IOException when the address cannot be used
     */
    Running serve(InetSocketAddress address, BrokerInsight broker) throws java.io.IOException;

    /** An endpoint that serves until it is closed. */
    interface Running extends AutoCloseable {
        /** Where it is reached, as {@code http://host:port/}. */
        String url();

        @Override
        void close();
    }
}
