package io.regent.admin.operations;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ClientSettings;
import io.regent.common.ExceptionText;
import io.regent.controller.election.fitness.Right;
import io.regent.metadata.BrokerDisks;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.MinIsrOverrides;
import io.regent.metadata.PartitionId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.utils.Utils;

/** Queries brokers for what ZooKeeper does not hold, with Kafka's admin client. One thread. */
public final class BrokerQueries {
    /** For all brokers together, which are queried at once. */
    private static final int TIMEOUT_MS = 15_000;

    private final ClientSettings settings;
    private final SortedMap<Integer, BrokerRegistration> brokers;

    /**
     * @param values by broker id
     * @param failures why each of the other brokers gave none
     */
    public record Responses<T>(SortedMap<Integer, T> values, SortedMap<Integer, String> failures) {}

    BrokerQueries(ClientSettings settings, SortedMap<Integer, BrokerRegistration> brokers) {
        this.settings = settings;
        this.brokers = brokers;
    }

    Responses<BrokerDisks> disks() {
        return query(
                Right.DESCRIBE_CLUSTER,
                (admin, id) -> admin.describeLogDirs(List.of(id))
                        .descriptions()
                        .get(id)
                        .thenApply(directories -> disks(directories.values())));
    }

    private static BrokerDisks disks(Collection<LogDirDescription> directories) {
        Map<PartitionId, Long> logBytes = new HashMap<>();
        List<BrokerDisks.Volume> volumes = new ArrayList<>();
        for (LogDirDescription directory : directories) {
            if (directory.error() == null) {
                directory
                        .replicaInfos()
                        .forEach((partition, log) -> logBytes.merge(
                                new PartitionId(partition.topic(), partition.partition()), log.size(), Math::max));
                if (directory.totalBytes().isPresent()
                        && directory.usableBytes().isPresent()) {
                    volumes.add(new BrokerDisks.Volume(
                            directory.totalBytes().getAsLong(),
                            directory.usableBytes().getAsLong()));
                }
            }
        }
        return new BrokerDisks(logBytes, volumes);
    }

    /** For a broker with a failed log directory, the partitions in its other directories. */
    Responses<Optional<Set<PartitionId>>> survivingLogs() {
        return query(
                Right.DESCRIBE_CLUSTER,
                (admin, id) -> admin.describeLogDirs(List.of(id))
                        .descriptions()
                        .get(id)
                        .thenApply(directories -> directories.values().stream()
                                        .allMatch(directory -> directory.error() == null)
                                ? Optional.empty()
                                : Optional.of(
                                        disks(directories.values()).logBytes().keySet())));
    }

    /** The brokers that are known to apply {@code min.insync.replicas} even to a partition with fewer replicas. */
    Set<Integer> withUncappedMinIsr() {
        return Set.copyOf(Maps.filterValues(
                        brokers,
                        broker -> endpoint(broker).filter(this::isUncapped).isPresent())
                .keySet());
    }

    private boolean isUncapped(Endpoint endpoint) {
        try (BrokerProbe probe = BrokerProbe.connect(endpoint.host(), endpoint.port(), settings, TIMEOUT_MS)) {
            return !probe.capsMinIsr();
        } catch (IOException e) {
            // The move is then refused as on a newer broker, and the refusal names its override.
            return false;
        }
    }

    Responses<Integer> minIsr() {
        return query(Right.DESCRIBE_CONFIGS, (admin, id) -> {
            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, id.toString());
            return admin.describeConfigs(List.of(broker))
                    .values()
                    .get(broker)
                    .thenApply(config -> Integer.valueOf(
                            config.get(MinIsrOverrides.KEY).value().strip()));
        });
    }

    /** The address of each broker that has a listener for the settings. */
    List<String> addresses() {
        return brokers.values().stream()
                .flatMap(broker -> endpoint(broker).stream())
                .map(BrokerQueries::address)
                .toList();
    }

    private <T> Responses<T> query(Right needed, BiFunction<Admin, Integer, KafkaFuture<T>> request) {
        Responses<T> responses = new Responses<>(new TreeMap<>(), new TreeMap<>());
        List<String> addresses = addresses();
        if (addresses.isEmpty()) {
            return failAll(
                    "it has no " + settings.protocol() + " listener; give the clients' settings with --command-config");
        }
        Admin admin;
        try {
            admin = Admin.create(config(addresses));
        } catch (KafkaException e) {
            return failAll(ExceptionText.ofRootCause(e));
        }
        try {
            Map<Integer, KafkaFuture<T>> pending = new TreeMap<>();
            brokers.keySet().forEach(id -> pending.put(id, request.apply(admin, id)));
            pending.forEach((id, future) -> {
                try {
                    responses
                            .values()
                            .put(
                                    id,
                                    future.toCompletionStage()
                                            .toCompletableFuture()
                                            .join());
                } catch (CompletionException e) {
                    responses.failures().put(id, reason(e.getCause(), needed));
                }
            });
            return responses;
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private <T> Responses<T> failAll(String reason) {
        SortedMap<Integer, String> failures = new TreeMap<>();
        brokers.keySet().forEach(id -> failures.put(id, reason));
        return new Responses<>(new TreeMap<>(), failures);
    }

    private static String reason(Throwable failure, Right needed) {
        if (failure instanceof ClusterAuthorizationException) {
            return "this command's user lacks " + needed.description();
        }
        return failure instanceof TimeoutException
                ? "no response within " + TIMEOUT_MS / 1_000 + " s"
                : ExceptionText.of(failure);
    }

    private Map<String, Object> config(List<String> addresses) {
        Map<String, Object> config = new HashMap<>(settings.kafka());
        config.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, addresses);
        config.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, TIMEOUT_MS);
        config.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, TIMEOUT_MS);
        return config;
    }

    /**
     * Among the listeners with the settings' security protocol, the one that their {@code bootstrap.servers} name, else
     * the first.
     */
    private Optional<Endpoint> endpoint(BrokerRegistration broker) {
        List<String> bootstrap = Splitter.on(',')
                .trimResults()
                .splitToList(settings.kafka().getOrDefault(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, ""));
        Set<String> named = brokers.values().stream()
                .flatMap(each -> each.endpoints().stream())
                .filter(endpoint -> bootstrap.contains(address(endpoint)))
                .map(Endpoint::listener)
                .collect(Collectors.toSet());
        return broker.endpoints().stream()
                .filter(endpoint -> endpoint.securityProtocol().equals(settings.protocol()))
                .min(Comparator.comparing(endpoint -> !named.contains(endpoint.listener())));
    }

    private static String address(Endpoint endpoint) {
        return Utils.formatAddress(endpoint.host(), endpoint.port());
    }
}
