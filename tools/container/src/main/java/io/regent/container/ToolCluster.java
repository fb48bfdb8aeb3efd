package io.regent.container;

import com.google.common.base.Stopwatch;
import com.google.common.net.HostAndPort;
import com.google.common.util.concurrent.Uninterruptibles;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.common.Units;
import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.common.Printable;
import io.regent.metadata.znode.BrokerZnode;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * The cluster that a tool's options name. Compose files rely on the tools to wait for it, and Regent's commands do not
 * wait.
 *
 * @param brokers empty if they are to be found in {@code zooKeeper}
 */
record ToolCluster(Optional<String> brokers, Optional<String> zooKeeper, Optional<String> configFile) {

    private static final int ATTEMPT_TIMEOUT_MS = 5_000;
    private static final Duration PAUSE = Duration.ofMillis(250);

    /** A broker that has responded, and its metadata of all topics. */
    record Reached(String address, MetadataResponse metadata, Optional<String> configFile) {

        /** The options by which a command of {@code regent} connects to this broker. */
        List<String> options() {
            return Stream.concat(
                            Stream.of("--bootstrap-server=" + address),
                            configFile.map(file -> "--command-config=" + file).stream())
                    .toList();
        }

        List<String> topics() {
            return metadata.topicMetadata().stream()
                    .map(MetadataResponse.TopicMetadata::topic)
                    .sorted()
                    .toList();
        }
    }

    /** @throws CommandFailure with the reason of the last attempt, when the time has run out */
    Reached await(int brokerCount, Duration timeout) {
        ClientSettings settings =
                configFile.map(file -> ClientSettings.read(Path.of(file))).orElse(ClientSettings.NONE);
        List<HostAndPort> given =
                Draft.words(brokers.orElse("")).stream().map(ToolCluster::parse).toList();
        Stopwatch waited = Stopwatch.createStarted();
        while (true) {
            try {
                return reach(brokers.isPresent() ? given : registered(settings), settings, brokerCount);
            } catch (CommandFailure e) {
                if (waited.elapsed().compareTo(timeout) >= 0) {
                    throw e;
                }
                Uninterruptibles.sleepUninterruptibly(PAUSE);
            }
        }
    }

    private Reached reach(List<HostAndPort> addresses, ClientSettings settings, int brokerCount) {
        String problem = "no broker with the protocol " + settings.protocol() + " is known";
        for (HostAndPort address : addresses) {
            try (BrokerProbe probe =
                    BrokerProbe.connect(address.getHost(), address.getPort(), settings, ATTEMPT_TIMEOUT_MS)) {
                MetadataResponse metadata = probe.metadata(null);
                if (metadata.brokers().size() >= brokerCount) {
                    return new Reached(address.toString(), metadata, configFile);
                }
                problem = "the broker at " + address + " knows "
                        + Units.count(metadata.brokers().size(), "live broker") + ", not " + brokerCount;
            } catch (IOException e) {
                problem = "cannot reach a broker at " + address + ": "
                        + (e instanceof UnknownHostException ? "unknown host" : e.getMessage());
            }
        }
        throw new CommandFailure(problem);
    }

    private List<HostAndPort> registered(ClientSettings settings) {
        try (ZooKeeperView view =
                ZooKeeperView.connect(zooKeeper.orElseThrow(), ATTEMPT_TIMEOUT_MS, settings.zooKeeper())) {
            return view.brokers().stream()
                    .map(id -> ZooKeeperView.call(
                            "read the registration of broker " + id,
                            () -> BrokerZnode.decode(
                                    id, view.curator().getData().forPath(BrokerZnode.path(id)), 0)))
                    .flatMap(broker -> broker.endpoints().stream())
                    .filter(endpoint -> endpoint.securityProtocol().equals(settings.protocol()))
                    .map(endpoint -> HostAndPort.fromParts(endpoint.host(), endpoint.port()))
                    .toList();
        }
    }

    /** Kafka's clients ignore a listener's name before the address. */
    private static HostAndPort parse(String address) {
        try {
            HostAndPort parsed = HostAndPort.fromString(address.replaceFirst("^\\w+://", ""));
            return HostAndPort.fromParts(parsed.getHost().isEmpty() ? "localhost" : parsed.getHost(), parsed.getPort());
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new CommandFailure("'" + Printable.of(address) + "' is not HOST:PORT", e);
        }
    }
}
