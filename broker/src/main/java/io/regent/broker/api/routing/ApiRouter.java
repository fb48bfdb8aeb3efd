package io.regent.broker.api.routing;

import io.regent.broker.api.report.HealthReport;
import io.regent.broker.group.port.FeatureGate;
import io.regent.broker.network.Request;
import io.regent.broker.network.RequestHandler;
import io.regent.broker.network.usage.ClientReport;
import io.regent.broker.plugin.PluginFailure;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsResponse;

/**
 * Checks the {@link Rule} of each request, and passes it to the handler registered for its api key.
 *
 * <p>Immutable, so any thread may call it. The router itself registers ApiVersions, which advertises exactly the
 * registered api keys, and handlers that refuse SASL requests on PLAINTEXT listeners.
 */
public final class ApiRouter implements RequestHandler {
    /**
     * Their senders take an unknown error as final, but send again if the connection closes. The state in them must
     * outlast a failure of the authorizer.
     */
    private static final Set<ApiKeys> REPEATED_WITHOUT_RESPONSE =
            Set.of(ApiKeys.LEADER_AND_ISR, ApiKeys.UPDATE_METADATA, ApiKeys.STOP_REPLICA, ApiKeys.WRITE_TXN_MARKERS);

    /** ApiVersions is not among them, because its response shows that a handler thread is free. */
    private static final Set<ApiKeys> BRIEF = Set.of(
            ApiKeys.METADATA,
            ApiKeys.DESCRIBE_CLUSTER,
            ApiKeys.DESCRIBE_CONFIGS,
            ApiKeys.DESCRIBE_CLIENT_QUOTAS,
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            ApiKeys.LIST_PARTITION_REASSIGNMENTS,
            ApiKeys.FIND_COORDINATOR,
            ApiKeys.OFFSET_DELETE,
            ApiKeys.DESCRIBE_TRANSACTIONS,
            ApiKeys.LIST_TRANSACTIONS,
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            ApiKeys.ADD_OFFSETS_TO_TXN,
            ApiKeys.END_TXN);

    /** These repeat the same few questions to the authorizer, so a plug-in usually has its decisions cached. */
    private static final Set<ApiKeys> STEADY = Set.of(ApiKeys.PRODUCE, ApiKeys.FETCH, ApiKeys.CONSUMER_GROUP_HEARTBEAT);

    private final Map<ApiKeys, RequestHandler> handlers;
    private final boolean hasPluginAuthorizer;
    private final Supplier<ApiVersionsResponse> versions;

    private ApiRouter(Map<ApiKeys, RequestHandler> handlers, boolean hasPluginAuthorizer) {
        this.hasPluginAuthorizer = hasPluginAuthorizer;
        this.handlers = handlers;
        this.versions = RequestHandler.versionsOf(handlers.keySet());
    }

    public static Builder builder() {
        return new Builder();
    }

    @Override
    public ApiVersionsResponse apiVersions() {
        return versions.get();
    }

    @Override
    public boolean isBrief(ApiKeys key) {
        return BRIEF.contains(key);
    }

    @Override
    public boolean isQuick(ApiKeys key) {
        return switch (key) {
            case PRODUCE, FETCH -> true;
            case JOIN_GROUP,
                    SYNC_GROUP,
                    HEARTBEAT,
                    LEAVE_GROUP,
                    CONSUMER_GROUP_HEARTBEAT,
                    OFFSET_COMMIT,
                    OFFSET_FETCH -> true;
            default -> false;
        };
    }

    @Override
    public boolean needsHandlerThread(ApiKeys key) {
        return hasPluginAuthorizer && !STEADY.contains(key);
    }

    /** A request whose api key has no handler closes the connection, as Kafka does with keys it has not enabled. */
    @Override
    public void handle(Request request) {
        RequestHandler handler = handlers.get(request.apiKey());
        if (handler == null) {
            request.disconnect("api key " + request.apiKey() + " is not served");
            return;
        }
        handler.handle(request);
    }

    /** Collects registrations; used by one thread while the broker is wired. */
    public static final class Builder {
        private final Map<ApiKeys, RequestHandler> handlers = new EnumMap<>(ApiKeys.class);

        private FeatureGate features = FeatureGate.OPEN;
        private Supplier<HealthReport> health = () -> HealthReport.NONE;
        private Supplier<ClientReport> clients = () -> ClientReport.Missing.UNSUPPORTED;
        private BooleanSupplier isStandbyBehind = () -> false;

        private boolean hasPluginAuthorizer;

        private Builder() {}

        /** A plug-in may ask a remote service, which must not delay the other connections of a network thread. */
        public Builder pluginAuthorizer(boolean isPresent) {
            hasPluginAuthorizer = isPresent;
            return this;
        }

        /** Sets the features that ApiVersions lists. */
        public Builder features(FeatureGate gate) {
            features = gate;
            return this;
        }

        /** Sets the source of the report that ApiVersions gives to health checks. It must not block. */
        public Builder health(Supplier<HealthReport> source) {
            health = source;
            return this;
        }

        /** Sets the source of what ApiVersions tells {@code regent clients}. */
        public Builder clients(Supplier<ClientReport> source) {
            clients = source;
            return this;
        }

        /** Sets what ApiVersions tells the controller about the standby coordinators. It must not block. */
        public Builder standby(BooleanSupplier isBehind) {
            isStandbyBehind = isBehind;
            return this;
        }

        /**
         * Registers the handler of one api key behind its rule; a second handler for the same key is a wiring error.
         */
        public Builder register(ApiKeys key, Rule rule, RequestHandler handler) {
            if (handlers.putIfAbsent(key, guarded(rule, handler)) != null) {
                throw new IllegalArgumentException("two handlers for api key " + key);
            }
            return this;
        }

        private static RequestHandler guarded(Rule rule, RequestHandler handler) {
            return request -> {
                if (request.access().isRestricted()) {
                    try {
                        rule.check(request);
                    } catch (PluginFailure e) {
                        if (!REPEATED_WITHOUT_RESPONSE.contains(request.apiKey())) {
                            throw e;
                        }
                        request.disconnect(e.getMessage());
                        return;
                    }
                }
                handler.handle(request);
            };
        }

        public ApiRouter build() {
            Map<ApiKeys, RequestHandler> all = new EnumMap<>(handlers);
            SaslOnPlaintextHandler sasl = new SaslOnPlaintextHandler();
            all.putIfAbsent(ApiKeys.SASL_HANDSHAKE, sasl);
            all.putIfAbsent(ApiKeys.SASL_AUTHENTICATE, sasl);
            Set<ApiKeys> advertised = new HashSet<>(all.keySet());
            advertised.add(ApiKeys.API_VERSIONS);
            all.putIfAbsent(
                    ApiKeys.API_VERSIONS,
                    new ApiVersionsHandler(advertised, features, health, clients, isStandbyBehind));
            return new ApiRouter(all, hasPluginAuthorizer);
        }
    }
}
