package io.regent.broker.network;

import io.regent.broker.network.login.SecuritySettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.network.SocketServerConfigs;

/**
 * The settings that each listener may have of its own, by keys that begin with {@code listener.name.NAME.}. Immutable.
 *
 * @param endpoint the address to bind to; an empty host means all interfaces, port 0 any free port
 * @param interBroker whether brokers or the controller connect here
 * @param reserved whether only they connect here, as clients have another listener; broker-wide limits then do not
 *     apply
 */
record ListenerSettings(
        ListenerName name,
        Endpoint endpoint,
        boolean interBroker,
        boolean reserved,
        int networkThreads,
        int maxConnections,
        int maxConnectionsPerSecond,
        SecuritySettings security) {

    /** @param ofNodes the listeners on which brokers and the controller connect */
    static ListenerSettings of(
            AbstractConfig config, Endpoint endpoint, Set<ListenerName> ofNodes, Set<ListenerName> reserved) {
        ListenerName name = new ListenerName(endpoint.listenerName().orElseThrow());
        Map<String, Object> own = config.originalsWithPrefix(name.configPrefix());
        Map<String, Object> values = new HashMap<>(config.originals());
        values.putAll(config.valuesWithPrefixOverride(name.configPrefix()));
        ToIntFunction<String> ownLimit = key -> own.containsKey(key) ? (int) values.get(key) : Integer.MAX_VALUE;
        int threads = (int) values.get(SocketServerConfigs.NUM_NETWORK_THREADS_CONFIG);
        if (threads < 1) {
            throw new ConfigException(
                    name.configPrefix() + SocketServerConfigs.NUM_NETWORK_THREADS_CONFIG,
                    threads,
                    "Value must be at least 1");
        }
        // Threads that share a processor add no speed, and must wake each other for requests that wait on the same
        // partition.
        boolean isConfigured = own.containsKey(SocketServerConfigs.NUM_NETWORK_THREADS_CONFIG)
                || config.originals().containsKey(SocketServerConfigs.NUM_NETWORK_THREADS_CONFIG);
        return new ListenerSettings(
                name,
                endpoint,
                ofNodes.contains(name),
                reserved.contains(name),
                isConfigured ? threads : Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, threads),
                ownLimit.applyAsInt(SocketServerConfigs.MAX_CONNECTIONS_CONFIG),
                ownLimit.applyAsInt(SocketServerConfigs.MAX_CONNECTION_CREATION_RATE_CONFIG),
                SecuritySettings.of(config, name, endpoint.securityProtocol(), ofNodes.contains(name)));
    }
}
