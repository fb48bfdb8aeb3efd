package io.regent.broker.cluster.insight;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.config.types.Password;

/**
 * Shows a broker and its cluster to people and their tools, over HTTP.
 *
 * <p>A broker with {@code regent.admin.listener} finds the implementation with {@link java.util.ServiceLoader}, so that
 * programs that embed a broker need neither an HTTP server nor pages on their class path.
 */
public interface AdminEndpoint {
    /**
     * Starts serving. Until {@link Running#show} is called, it only says that the node is alive and starting.
     *
     * @param address the host as it was configured, and the port; 0 stands for any free port
     * @return the handle that stops the endpoint
     * @throws IOException when the address cannot be used
     */
    Running serve(InetSocketAddress address, Protection protection) throws IOException;

    /**
     * How the endpoint is protected.
     *
     * @param tls makes a server's engine for each connection, on any thread; empty for plain HTTP
     * @param users each as name:password; empty if no login is needed
     * @param hasAuthorizer whether the node enforces ACLs; clients are then shown only if there are {@code users}
     * @param isLocal whether the endpoint listens on a loopback address, which other hosts cannot reach
     */
    record Protection(Optional<Supplier<SSLEngine>> tls, List<Password> users, boolean hasAuthorizer, boolean isLocal) {
        public static final Protection NONE = new Protection(Optional.empty(), List.of(), false, true);

        /**
         * Whether the endpoint serves only probes, and metrics without names. It knows no ACLs, so other hosts could
         * otherwise read what the ACLs hide.
         */
        public boolean hidesNames() {
            return hasAuthorizer && users.isEmpty() && !isLocal;
        }
    }

    /** An endpoint that serves until it is closed. */
    interface Running extends AutoCloseable {
        /** The endpoint's URL, as {@code http://host:port/} or {@code https://host:port/}. */
        String url();

        /**
         * Serves all paths, until the result is closed. From then on it only says that the node is alive and stopping.
         * The broker may still be starting. Called once.
         */
        AutoCloseable show(BrokerInsight broker);

        @Override
        void close();
    }
}
