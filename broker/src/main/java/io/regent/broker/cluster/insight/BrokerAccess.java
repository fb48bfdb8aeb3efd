package io.regent.broker.cluster.insight;

import io.regent.broker.protocol.RawRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * How the admin endpoint reaches the brokers, this node included: over the inter-broker listener, with this node's
 * principal. Any thread.
 */
public interface BrokerAccess {

    /** A blocking client for one thread at a time. It connects to a broker when it sends the first request there. */
    interface Client extends AutoCloseable {
        /**
         * Sends a request and waits some seconds at most for the response.
         *
         * @throws IOException when the broker cannot be reached or does not respond
         * @throws org.apache.kafka.common.errors.UnsupportedVersionException when it does not support the request
         */
        AbstractResponse send(Node broker, AbstractRequest.Builder<?> request) throws IOException;

        /** Sends a raw request, waits a few seconds at most, and returns the body of the response. */
        ByteBuffer send(Node broker, RawRequest request) throws IOException;

        @Override
        void close();
    }

    Client newClient();

    /**
     * Whether the active controller sends this node its announcements. A controller-only node gets announcements only
     * while it is the active controller itself.
     */
    boolean getsAnnouncements();

    /** The brokers and topics that are registered in ZooKeeper. */
    record Registered(List<Node> brokers, List<String> topics) {}

    /**
     * Reads the registered brokers and topics. They tell a node without announcements whom to ask for metadata, and
     * which topics to expect.
     */
    CompletableFuture<Registered> registered();

    /** The overrides of a topic in ZooKeeper. */
    CompletableFuture<Map<String, String>> topicSettings(String topic);
}
