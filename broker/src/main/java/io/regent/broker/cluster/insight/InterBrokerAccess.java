package io.regent.broker.cluster.insight;

import io.regent.broker.client.BlockingSender;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.broker.protocol.RawRequest;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.zk.cluster.ClusterZnodes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.utils.Time;

/** The {@link BrokerAccess} of a running node. Any thread. */
public record InterBrokerAccess(
        int nodeId, OutgoingSecurity outgoing, ClusterZnodes znodes, BooleanSupplier isAnnouncedTo)
        implements BrokerAccess {
    /** The request timeout, which is long enough for a broker to describe a hundred thousand logs. */
    private static final int TIMEOUT_MS = 5_000;

    @Override
    public Client newClient() {
        BlockingSender sender =
                new BlockingSender("broker-" + nodeId + "-admin-endpoint", outgoing, TIMEOUT_MS, Time.SYSTEM);
        return new Client() {
            @Override
            public AbstractResponse send(Node broker, AbstractRequest.Builder<?> request) throws IOException {
                return sender.send(broker, request, BlockingSender.Interruption.NONE)
                        .responseBody();
            }

            @Override
            public ByteBuffer send(Node broker, RawRequest request) throws IOException {
                return sender.send(broker, request);
            }

            @Override
            public void close() {
                sender.close();
            }
        };
    }

    @Override
    public boolean getsAnnouncements() {
        return isAnnouncedTo.getAsBoolean();
    }

    @Override
    public CompletableFuture<Registered> registered() {
        return znodes.brokers().thenApply(this::nodes).thenCombine(znodes.topics(), Registered::new);
    }

    private List<Node> nodes(List<BrokerRegistration> brokers) {
        return brokers.stream()
                .flatMap(
                        broker -> broker
                                .endpoint(outgoing.listener().value())
                                .map(at -> new Node(broker.id(), at.host(), at.port()))
                                .stream())
                .toList();
    }

    @Override
    public CompletableFuture<Map<String, String>> topicSettings(String topic) {
        return znodes.config(EntityType.TOPICS, topic);
    }
}
