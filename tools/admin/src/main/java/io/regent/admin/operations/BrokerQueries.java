package io.regent.admin.operations;

import com.google.common.base.Splitter;
import com.google.common.base.Stopwatch;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.regent.admin.common.CommandFailure;
import io.regent.admin.connect.Background;
import io.regent.admin.connect.BrokerProbe;
import io.regent.admin.connect.ClientSettings;
import io.regent.admin.connect.ClusterClient;
import io.regent.admin.health.HealthReports;
import io.regent.admin.reading.Disks;
import io.regent.broker.api.report.HealthReport;
import io.regent.controller.port.Right;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.MinIsrOverrides;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.utils.Utils;

/** Queries brokers for what ZooKeeper does not hold. One thread. */
public final class BrokerQueries {
    /** For all brokers together, which are queried at once. */
    private static final int TIMEOUT_MS = 15_000;

    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

    /** A command can do without the disk space, so it waits less for that, and does not retry. */
    private static final Duration SPACE_TIMEOUT = Duration.ofSeconds(5);

    /** The limit on connecting, and on each request, of {@link #once} and {@link #connect}. */
    private static final int ONCE_TIMEOUT_MS = 5_000;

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

    Responses<Disks> disks() {
        return query(Right.DESCRIBE_CLUSTER, id -> broker -> Disks.read(broker, Optional.empty()));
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

    ClusterSpace space() {
        return new ClusterSpace(reports());
    }

    Responses<HealthReport> reports() {
        var pending = Maps.toMap(
                brokers.keySet(),
                id -> Background.start(() ->
                                HealthReports.read(address(requireEndpoint(brokers.get(id))), settings, SPACE_TIMEOUT))
                        .orTimeout(SPACE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        Responses<HealthReport> responses = new Responses<>(new TreeMap<>(), new TreeMap<>());
        pending.forEach((id, response) -> Background.failureOf(response)
                .ifPresentOrElse(
                        reason -> responses.failures().put(id, reason),
                        () -> responses.values().put(id, response.join())));
        return responses;
    }

    Responses<Integer> minIsr() {
        return query(Right.DESCRIBE_CONFIGS, id -> broker -> Integer.valueOf(setting(broker, id, MinIsrOverrides.KEY)));
    }

    /** Returns the {@code zookeeper.connect} of the first broker that shows it. */
    Optional<String> zooKeeperConnect() {
        for (int id : brokers.keySet()) {
            try (BrokerProbe probe = connect(id)) {
                return Optional.of(setting(probe, id, Discovery.KEY));
            } catch (IOException unreachable) {
                // The next broker may respond.
            } catch (ApiException | CommandFailure refused) {
                break;
            }
        }
        return Optional.empty();
    }

    private static String setting(BrokerProbe broker, int id, String key) throws IOException {
        var resource = new DescribeConfigsResource()
                .setResourceType(ConfigResource.Type.BROKER.id())
                .setResourceName(Integer.toString(id))
                .setConfigurationKeys(List.of(key));
        var request =
                new DescribeConfigsRequest.Builder(new DescribeConfigsRequestData().setResources(List.of(resource)));
        var result = broker.send(request, DescribeConfigsResponse.class)
                .data()
                .results()
                .getFirst();
        Errors.forCode(result.errorCode()).maybeThrow();
        return Iterables.getOnlyElement(result.configs()).value().strip();
    }

    /** Starts the call on each broker, by id. It is not repeated, so a dead broker fails at once. */
    public <T> Map<Integer, CompletableFuture<T>> once(ClusterClient.BrokerCall<T> call) {
        return Maps.toMap(
                brokers.keySet(),
                id -> Background.start(() -> {
                    try (BrokerProbe probe = connect(id)) {
                        return call.on(probe);
                    }
                }));
    }

    /** Makes one attempt to connect. The caller closes the result. Any thread. */
    public BrokerProbe connect(int id) throws IOException {
        Endpoint at = requireEndpoint(brokers.get(id));
        return BrokerProbe.connect(at.host(), at.port(), settings, ONCE_TIMEOUT_MS);
    }

    /** The address of each broker that has a listener for the settings. */
    List<String> addresses() {
        return brokers.values().stream()
                .flatMap(broker -> endpoint(broker).stream())
                .map(BrokerQueries::address)
                .toList();
    }

    private <T> Responses<T> query(Right needed, IntFunction<ClusterClient.BrokerCall<T>> call) {
        Responses<T> responses = new Responses<>(new TreeMap<>(), new TreeMap<>());
        var pending = Maps.toMap(
                brokers.keySet(),
                id -> Background.start(() -> ask(brokers.get(id), call.apply(id)))
                        .orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        pending.forEach((id, response) -> {
            try {
                responses.values().put(id, response.join());
            } catch (CompletionException e) {
                responses.failures().put(id, reason(e.getCause(), needed));
            }
        });
        return responses;
    }

    /** It retries, since a broker registers before it accepts connections. */
    private <T> T ask(BrokerRegistration broker, ClusterClient.BrokerCall<T> call)
            throws IOException, InterruptedException {
        Endpoint at = requireEndpoint(broker);
        Stopwatch waited = Stopwatch.createStarted();
        while (true) {
            try (BrokerProbe probe = BrokerProbe.connect(at.host(), at.port(), settings, TIMEOUT_MS)) {
                return call.on(probe);
            } catch (IOException e) {
                if (!Background.isUnreachable(e)
                        || waited.elapsed().plus(RETRY_PAUSE).toMillis() > TIMEOUT_MS) {
                    throw e;
                }
                Thread.sleep(RETRY_PAUSE);
            }
        }
    }

    private Endpoint requireEndpoint(BrokerRegistration broker) {
        return endpoint(broker)
                .orElseThrow(() -> new CommandFailure("it has no " + settings.protocol()
                        + " listener; give the clients' settings with --command-config"));
    }

    private static String reason(Throwable failure, Right needed) {
        if (failure instanceof ClusterAuthorizationException) {
            return "this command's user lacks " + needed.description();
        }
        return failure instanceof TimeoutException
                ? "no response within " + TIMEOUT_MS / 1_000 + " s"
                : Background.reason(failure);
    }

    /**
     * Among the listeners with the settings' security protocol, the one that their {@code bootstrap.servers} name, else
     * the first.
     */
    public Optional<Endpoint> endpoint(BrokerRegistration broker) {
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
