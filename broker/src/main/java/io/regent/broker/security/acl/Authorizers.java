package io.regent.broker.security.acl;

import io.regent.broker.StartupException;
import io.regent.broker.config.AuthorizerKeys;
import io.regent.broker.config.DynamicConfig;
import io.regent.broker.config.PluginClasses;
import io.regent.broker.plugin.PluginGuard;
import io.regent.zk.store.SharedStore;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.apache.kafka.server.config.KRaftConfigs;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.util.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and starts the authorizer that {@code authorizer.class.name} names. Used by the thread that starts the
 * broker.
 */
public final class Authorizers {
    private static final Logger LOG = LoggerFactory.getLogger(Authorizers.class);

    private static final String KEY = ServerConfigs.AUTHORIZER_CLASS_NAME_CONFIG;

    /** How often the broker logs that it is still waiting for its authorizer. */
    private static final long REPORT_MS = 10_000;

    /**
     * The limit on an authorizer's start. Without it, an authorizer that waits for this very broker would hang forever.
     */
    private static final long MAX_START_MS = 10 * 60 * 1_000;

    /** How long a policy server that hangs can delay the start. */
    private static final Duration TRIAL_TIMEOUT = Duration.ofSeconds(10);

    /** What an authorizer knows of its broker. No listener starts before the authorizer is ready. */
    public record Server(
            ClusterResource clusterResource, int brokerId, List<Endpoint> endpoints, Endpoint interBrokerEndpoint)
            implements AuthorizerServerInfo {
        public static Server of(
                String clusterId,
                int brokerId,
                List<io.regent.metadata.Endpoint> advertised,
                ListenerName interBroker) {
            Map<String, Endpoint> endpoints = new LinkedHashMap<>();
            advertised.forEach(each -> endpoints.put(
                    each.listener(),
                    new Endpoint(
                            each.listener(),
                            SecurityProtocol.forName(each.securityProtocol()),
                            each.host(),
                            each.port())));
            return new Server(
                    new ClusterResource(clusterId),
                    brokerId,
                    List.copyOf(endpoints.values()),
                    endpoints.get(interBroker.value()));
        }

        @Override
        public Collection<String> earlyStartListeners() {
            return List.of();
        }
    }

    private Authorizers() {}

    /**
     * Blocks until the authorizer is ready for all listeners. The caller closes it.
     *
     * @param store opens the store of the built-in authorizer
     * @return empty if none is configured
     * @throws StartupException if it cannot be created or started
     */
    public static Optional<Authorizer> start(
            DynamicConfig dynamic,
            Server server,
            Supplier<SharedStore<ResourcePattern, Set<AccessControlEntry>>> store,
            Scheduler scheduler) {
        AbstractConfig config = dynamic.layers().effective();
        String name = Objects.requireNonNullElse(config.getString(KEY), "");
        if (name.isEmpty()) {
            return Optional.empty();
        }
        boolean isPlugin = AuthorizerKeys.isPlugin(config);
        Started started = open(
                config,
                server,
                () -> isPlugin
                        ? Utils.newInstance(name, Authorizer.class)
                        : new StoredAclAuthorizer(settings -> store.get()));
        started.problem()
                .ifPresent(problem -> LOG.error(
                        "The plug-in {}={} did not decide a trial question: {}. The broker starts, but requests may fail",
                        KEY,
                        name,
                        problem));
        Authorizer authorizer = started.authorizer();
        if (authorizer instanceof Reconfigurable reconfigurable) {
            dynamic.addPlugin(reconfigurable);
        }
        Audit audit = new Audit();
        var _ = scheduler.schedule("audit-window", audit::endWindow, Audit.WINDOW_MS, Audit.WINDOW_MS);
        return Optional.of(new AuditedAuthorizer(
                isPlugin ? PluginGuard.around(KEY, Authorizer.class, authorizer) : authorizer, audit));
    }

    /**
     * Starts the configured plug-in as a broker does, and closes it again.
     *
     * @return why it did not decide a {@link TrialQuestion}, which a broker would tolerate
     * @throws StartupException if a broker would not start
     */
    public static Optional<String> tryPlugin(AbstractConfig config, Server server) {
        Started started = open(config, server, () -> Utils.newInstance(config.getString(KEY), Authorizer.class));
        Utils.closeQuietly(started.authorizer(), "authorizer");
        return started.problem();
    }

    private record Started(Authorizer authorizer, Optional<String> problem) {}

    private static Started open(AbstractConfig config, Server server, Callable<Authorizer> constructor) {
        String name = config.getString(KEY);
        Authorizer authorizer = null;
        try {
            authorizer = constructor.call();
            Map<String, Object> originals = new HashMap<>(config.originals());
            // The id may have been generated.
            originals.put(ServerConfigs.BROKER_ID_CONFIG, Integer.toString(server.brokerId()));
            originals.put(KRaftConfigs.NODE_ID_CONFIG, Integer.toString(server.brokerId()));
            authorizer.configure(originals);
            await(name, authorizer.start(server));
            return new Started(
                    authorizer,
                    AuthorizerKeys.isPlugin(config)
                            ? TrialQuestion.problem(authorizer, server.interBrokerEndpoint(), TRIAL_TIMEOUT)
                            : Optional.empty());
        } catch (Exception | LinkageError e) {
            Utils.closeQuietly(authorizer, "authorizer");
            throw e instanceof StartupException known
                    ? known
                    : new StartupException(PluginClasses.failure(KEY, name, e));
        }
    }

    private static void await(String name, Map<Endpoint, ? extends CompletionStage<Void>> ready)
            throws ExecutionException {
        CompletableFuture<Void> all = CompletableFuture.allOf(ready.values().stream()
                .map(CompletionStage::toCompletableFuture)
                .toArray(CompletableFuture<?>[]::new));
        // One failure ends the wait, although other endpoints may never be ready.
        ready.values()
                .forEach(each -> each.exceptionally(failure -> {
                    all.completeExceptionally(failure);
                    return null;
                }));
        for (long waitedMs = 0; waitedMs < MAX_START_MS; waitedMs += REPORT_MS) {
            try {
                all.get(REPORT_MS, TimeUnit.MILLISECONDS);
                return;
            } catch (java.util.concurrent.TimeoutException e) {
                LOG.warn(
                        "The authorizer {} is not ready yet. The broker neither registers nor serves requests until it is",
                        name);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StartupException("the start was interrupted");
            }
        }
        throw new StartupException(KEY + "=" + name + " was not ready within " + MAX_START_MS + " ms");
    }
}
