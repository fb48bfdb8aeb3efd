package io.regent.broker.cluster.insight;

import io.regent.broker.client.RawRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/** How the admin endpoint reaches the brokers, this node included: over the inter-broker listener, as its principal. Any thread. */
public interface BrokerAccess {

    /** One thread at a time. It connects with its first request to a broker. */
    interface Client extends AutoCloseable {
        /**
         * Sends a request and waits some seconds at most for the response.
         *
         * @throws IOException when the broker cannot be reached or does not respond
         * @throws org.apache.kafka.common.errors.UnsupportedVersionException when it does not support the request
         */
        AbstractResponse send(Node broker, AbstractRequest.Builder<?> request) throws IOException;

        /** Likewise; returns the body of the response. */
        ByteBuffer send(Node broker, RawRequest request) throws IOException;

        @Override
        void close();
    }

    Client newClient();

    /** Whether the active controller sends this node its announcements. A controller-only node gets only its own. */
    boolean getsAnnouncements();

    /** What ZooKeeper lists. */
    record Registered(List<Node> brokers, List<String> topics) {}

    /** Where a node without announcements can ask for metadata, and what it should get. */
    CompletableFuture<Registered> registered();

    /** The overrides of a topic in ZooKeeper. */
    CompletableFuture<Map<String, String>> topicSettings(String topic);
}
