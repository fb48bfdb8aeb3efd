package io.regent.broker.network;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.network.SocketServerConfigs;

/**
 * How many connections may be open at a time, and how fast they may come. Immutable.
 *
 * @param maxConnections in total (max.connections)
 * @param maxPerSecond new ones in total (max.connection.creation.rate)
 * @param maxPerIp from one address (max.connections.per.ip), unless {@code overrides} has a limit for it
 */
record ConnectionLimits(int maxConnections, int maxPerSecond, int maxPerIp, Map<InetAddress, Integer> overrides) {

    /** @throws ConfigException naming an address of max.connections.per.ip.overrides that cannot be resolved */
    static ConnectionLimits of(AbstractConfig config) {
        return new ConnectionLimits(
                config.getInt(SocketServerConfigs.MAX_CONNECTIONS_CONFIG),
                config.getInt(SocketServerConfigs.MAX_CONNECTION_CREATION_RATE_CONFIG),
                config.getInt(SocketServerConfigs.MAX_CONNECTIONS_PER_IP_CONFIG),
                overrides(config.getString(SocketServerConfigs.MAX_CONNECTIONS_PER_IP_OVERRIDES_CONFIG)));
    }

    int of(InetAddress address) {
        return overrides.getOrDefault(address, maxPerIp);
    }

    private static Map<InetAddress, Integer> overrides(String text) {
        Map<InetAddress, Integer> parsed = new HashMap<>();
        for (String entry : text.split(",", -1)) {
            int colon = entry.lastIndexOf(':');
            if (colon > 0) {
                String host = entry.substring(0, colon).trim();
                try {
                    parsed.put(
                            InetAddress.getByName(host),
                            Integer.valueOf(entry.substring(colon + 1).trim()));
                } catch (UnknownHostException e) {
                    throw new ConfigException("max.connections.per.ip.overrides: unknown host '" + host + "'");
                }
            }
        }
        return Map.copyOf(parsed);
    }
}
