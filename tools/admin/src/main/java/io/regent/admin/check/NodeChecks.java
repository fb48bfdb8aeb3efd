package io.regent.admin.check;

import io.regent.broker.BrokerConfig;
import io.regent.broker.ConfigWarnings;
import io.regent.broker.ListenerConfig;
import io.regent.broker.RegentConfigs;
import io.regent.broker.cluster.join.StartupCheck;
import io.regent.broker.config.StoredOverrides;
import io.regent.broker.security.tls.CertificateChecks;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import io.regent.metadata.TieredTopics;
import io.regent.zk.client.ZkSecurity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;

/** Checks what a node needs on its own machine: stores, ports and host names. Blocks on files and on name lookups. */
final class NodeChecks {
    /** The findings that a value from ZooKeeper can cause. */
    private static final Set<String> OF_DYNAMIC_VALUES =
            Set.of("config-invalid", "certificate-problem", "port-unavailable", "advertised-host-unknown");

    private NodeChecks() {}

    /** Adds to the remedy of an error that its cause may be stored in ZooKeeper. */
    static Finding withOrigin(Finding found, StoredOverrides stored) {
        if (found.level() != Level.ERROR || !OF_DYNAMIC_VALUES.contains(found.code())) {
            return found;
        }
        return new Finding(
                found.code(),
                found.level(),
                found.message(),
                found.key(),
                found.nodes(),
                found.remedy() + stored.adviceOn(found.message()));
    }

    /** One finding for each problem that the exception lists. */
    static List<Finding> invalid(RuntimeException refusal) {
        List<String> lines = String.valueOf(refusal.getMessage()).lines().toList();
        boolean isList = lines.size() > 1 && lines.getFirst().endsWith("problems:");
        return (isList ? lines.stream().skip(1) : Stream.of(String.join("\n", lines)))
                .map(problem -> Findings.ofMessage("config-invalid", Level.ERROR, problem, remedyFor(problem)))
                .toList();
    }

    private static String remedyFor(String problem) {
        return problem.contains(TieredTopics.BROKER_KEY + "=true")
                ? "Keep Kafka on this broker while it has a replica of a tiered topic. Reassign all such replicas to other"
                        + " brokers of Kafka before it runs without this key, or add Regent as a controller-only node."
                : "Correct the configuration; the node does not start with it.";
    }

    static List<Finding> warnings(BrokerConfig config) {
        return warnings(ConfigWarnings.of(config));
    }

    static List<Finding> warnings(List<String> messages) {
        return messages.stream()
                .map(warning ->
                        Findings.ofMessage("config-warning", Level.WARNING, warning, "Correct or remove the setting."))
                .toList();
    }

    static List<Finding> logDirs(BrokerConfig config) {
        try {
            StartupCheck.requireLogDirs(config);
            return List.of();
        } catch (ConfigException unnamed) {
            return invalid(unnamed);
        }
    }

    static List<Finding> certificates(BrokerConfig config, Instant now) {
        return CertificateChecks.of(config, now).stream()
                .map(found -> Findings.ofMessage(
                        "certificate-problem",
                        found.fatal() ? Level.ERROR : Level.WARNING,
                        found.message(),
                        "Correct or renew the store; see docs/reference/certificates.md."))
                .toList();
    }

    static List<Finding> zooKeeperCertificates(ZkSecurity security, Instant now) {
        return security.certificates().stream()
                .filter(each -> CertificateChecks.isRenewalOverdue(each, now))
                .map(each -> Findings.ofKey(
                        "certificate-problem",
                        Level.WARNING,
                        "zookeeper.ssl.keystore.location",
                        "The certificate of " + each.getSubjectX500Principal() + " is valid only until "
                                + each.getNotAfter().toInstant() + ".",
                        "Renew it."))
                .toList();
    }

    /** @param isRunning whether a node with this id and these addresses is registered, which then holds the ports */
    static List<Finding> ports(BrokerConfig config, boolean isRunning) {
        List<Finding> findings = new ArrayList<>();
        config.listeners().forEach(listener -> {
            boolean anyHost = listener.host() == null || listener.host().isEmpty();
            InetSocketAddress address = anyHost
                    ? new InetSocketAddress(listener.port())
                    : new InetSocketAddress(listener.host(), listener.port());
            port("listeners", address, isRunning).ifPresent(findings::add);
        });
        config.adminListener()
                .flatMap(admin -> port(
                        RegentConfigs.ADMIN_LISTENER_CONFIG,
                        new InetSocketAddress(admin.getHostString(), admin.getPort()),
                        isRunning))
                .ifPresent(findings::add);
        return findings;
    }

    /** The socket never listens, so that no client can connect to it. */
    private static Optional<Finding> port(String key, InetSocketAddress address, boolean isRunning) {
        String name = address.getHostString() + ":" + address.getPort();
        try (Socket socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(address);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(
                    isRunning
                            ? Findings.notChecked(
                                    "whether " + name + " can be bound",
                                    "a node with this id and these addresses is running",
                                    "This is expected until that node stops.")
                            : Findings.ofKey(
                                    "port-unavailable",
                                    Level.ERROR,
                                    key,
                                    Findings.sentence("The node cannot bind to " + name + ": " + e.getMessage()),
                                    "Choose a free port and an address of this machine, and run the check where the node will run."));
        }
    }

    static List<Finding> advertisedHosts(BrokerConfig config, Collection<BrokerRegistration> brokers) {
        boolean brokersAreRemote = brokers.stream()
                .flatMap(broker ->
                        broker.endpoint(config.interBrokerListenerName().value()).stream())
                .flatMap(endpoint -> resolve(endpoint.host()).stream())
                .anyMatch(address -> !address.isLoopbackAddress());
        List<Finding> findings = new ArrayList<>();
        config.advertisedListeners().forEach(listener -> {
            // Names for clients may be known only in the clients' network.
            boolean isForBrokers = List.of(config.interBrokerListenerName(), config.controllerListenerName())
                    .contains(ListenerConfig.nameOf(listener));
            String host = "The host " + listener.host() + " of listener "
                    + ListenerConfig.nameOf(listener).value();
            Optional<InetAddress> address = resolve(listener.host());
            if (address.isEmpty()) {
                findings.add(Findings.ofKey(
                        "advertised-host-unknown",
                        isForBrokers ? Level.ERROR : Level.WARNING,
                        "advertised.listeners",
                        host + " cannot be resolved on this machine.",
                        "Advertise a name that brokers and clients can resolve."));
            } else if (isForBrokers && brokersAreRemote && address.get().isLoopbackAddress()) {
                findings.add(Findings.ofKey(
                        "advertised-host-loopback",
                        Level.WARNING,
                        "advertised.listeners",
                        host + " is a loopback address here, which brokers on other machines cannot reach.",
                        "Advertise the name by which the brokers reach this machine."));
            }
        });
        return findings;
    }

    private static Optional<InetAddress> resolve(String host) {
        return Optional.ofNullable(host).map(name -> new InetSocketAddress(name, 0).getAddress());
    }
}
