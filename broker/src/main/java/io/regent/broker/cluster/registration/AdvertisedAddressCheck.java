package io.regent.broker.cluster.registration;

import com.google.common.base.Throwables;
import io.regent.broker.BrokerConfig;
import io.regent.broker.ListenerConfig;
import io.regent.broker.client.BlockingSender;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.common.WakeUp;
import io.regent.metadata.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLHandshakeException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeClusterResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.network.SocketServerConfigs;
import org.apache.kafka.server.config.ServerConfigs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs once if this node cannot reach itself at the address that it advertises to the other nodes. Addresses for
 * clients are not checked: behind a container's published port they are reachable only from outside.
 *
 * <p>Runs once after the start, on a thread of its own. Any thread may close it.
 */
public final class AdvertisedAddressCheck implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AdvertisedAddressCheck.class);

    /**
     * The check is repeated, because a container's name or a forwarded port may work only some seconds after the start.
     */
    private static final int ATTEMPTS = 3;

    private static final long PAUSE_MS = 1_000;

    /**
     * The timeout is generous for a request to the same machine, but short enough that the operator is still watching
     * the log.
     */
    private static final int TIMEOUT_MS = 3_000;

    private final BrokerConfig config;
    private final int nodeId;
    private final String clusterId;
    private final OutgoingSecurity security;
    private final WakeUp wakeUp = new WakeUp();
    private volatile boolean closed;

    /** @param security the security settings of the listener to check */
    public AdvertisedAddressCheck(BrokerConfig config, int nodeId, String clusterId, OutgoingSecurity security) {
        this.config = config;
        this.nodeId = nodeId;
        this.clusterId = clusterId;
        this.security = security;
    }

    /** Starts the check. The listener must be serving already. */
    public void start(Endpoint advertised, int boundPort) {
        Thread.ofPlatform().daemon().name("advertised-address-check").start(() -> {
            try {
                check(advertised, boundPort);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void check(Endpoint advertised, int boundPort) throws InterruptedException {
        String boundHost = config.listeners().stream()
                .filter(each -> ListenerConfig.nameOf(each).equals(security.listener()))
                .map(each -> Objects.requireNonNullElse(each.host(), ""))
                .findFirst()
                .orElse("");
        if (advertised.port() == boundPort && leadsTo(advertised.host(), boundHost)) {
            return;
        }
        Optional<String> failure = Optional.empty();
        for (int attempt = 0; attempt < ATTEMPTS && (attempt == 0 || failure.isPresent()); attempt++) {
            wakeUp.await(PAUSE_MS);
            if (closed) {
                return;
            }
            failure = failureAt(new Node(nodeId, advertised.host(), advertised.port()));
        }
        if (failure.isPresent() && !closed) {
            LOG.warn(
                    "Broker {} cannot reach itself at {} ({}), although it listens on {}:{}; set {} to an address that leads"
                            + " there from this and all other brokers, and give clients outside a container a second listener",
                    nodeId,
                    advertised.connectionString(),
                    failure.get(),
                    boundHost.isEmpty() ? "0.0.0.0" : boundHost,
                    boundPort,
                    SocketServerConfigs.ADVERTISED_LISTENERS_CONFIG);
        }
    }

    /** Whether the host is evidently an address of the bound socket, so that no connection is needed. */
    static boolean leadsTo(String host, String boundHost) {
        try {
            InetAddress address = InetAddress.getByName(host);
            boolean isWildcard =
                    boundHost.isEmpty() || InetAddress.getByName(boundHost).isAnyLocalAddress();
            return isWildcard
                    ? address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null
                    : address.equals(InetAddress.getByName(boundHost));
        } catch (UnknownHostException | SocketException e) {
            return false;
        }
    }

    /** Returns why this node cannot be reached at the address, or empty if it can. */
    private Optional<String> failureAt(Node address) {
        try (BlockingSender sender =
                new BlockingSender("broker-" + nodeId + "-to-itself", security, TIMEOUT_MS, Time.SYSTEM)) {
            if (config.hasBrokerRole()) {
                return otherBroker(sender, address);
            }
            // A standby controller-only node serves no other request.
            var _ = sender.send(address, new ApiVersionsRequest.Builder(), BlockingSender.Interruption.NONE);
            return Optional.empty();
        } catch (UnsupportedVersionException e) {
            return Optional.of("another broker responds there");
        } catch (IOException e) {
            // The controller and the fetchers report a rejected certificate or login, with its reason.
            boolean isRejected =
                    e.getCause() instanceof SSLHandshakeException || e.getCause() instanceof AuthenticationException;
            return isRejected ? Optional.empty() : Optional.of(reason(Throwables.getRootCause(e)));
        }
    }

    private Optional<String> otherBroker(BlockingSender sender, Node address) throws IOException {
        DescribeClusterResponse cluster = (DescribeClusterResponse) sender.send(
                        address,
                        new DescribeClusterRequest.Builder(new DescribeClusterRequestData()),
                        BlockingSender.Interruption.NONE)
                .responseBody();
        if (cluster.data().errorCode() == Errors.NONE.code()
                && !clusterId.equals(cluster.data().clusterId())) {
            return Optional.of("a broker of another cluster responds there");
        }
        // A broker refuses to describe the configuration of any id but its own.
        DescribeConfigsResource own = new DescribeConfigsResource()
                .setResourceType(ConfigResource.Type.BROKER.id())
                .setResourceName(Integer.toString(nodeId))
                .setConfigurationKeys(List.of(ServerConfigs.BROKER_ID_CONFIG));
        boolean isRefused = sender.send(
                        address,
                        new DescribeConfigsRequest.Builder(new DescribeConfigsRequestData().setResources(List.of(own))),
                        BlockingSender.Interruption.NONE)
                .responseBody()
                .errorCounts()
                .containsKey(Errors.INVALID_REQUEST);
        return isRefused ? Optional.of("another broker of this cluster responds there") : Optional.empty();
    }

    private static String reason(Throwable cause) {
        return switch (cause) {
            case UnknownHostException unknown -> "the host name cannot be resolved";
            case SocketTimeoutException timeout -> timeout.getMessage();
            case SocketException refusal -> String.valueOf(refusal.getMessage());
            default -> "another process responds there";
        };
    }

    /** Stops the check without waiting. An attempt in progress ends by its timeout and logs nothing. */
    @Override
    public void close() {
        closed = true;
        wakeUp.signal();
    }
}
