package io.regent.broker.cluster.feed;

import io.regent.broker.plugin.PluginFailure;
import io.regent.broker.quota.ClientQuotas;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.server.config.QuotaConfigs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the configured quotas of users, client ids or addresses to {@link ClientQuotas}.
 *
 * @param type users, clients or addresses
 */
record ClientQuotaFeed(EntityType type, ClientQuotas quotas) implements EntityConfigCache.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(ClientQuotaFeed.class);

    @Override
    public Optional<Set<String>> names() {
        return Optional.empty();
    }

    @Override
    public void configured(String name, Map<String, String> config) {
        try {
            switch (type) {
                case USERS -> quotas.setUser(name, validQuotas(QuotaConfigs.userAndClientQuotaConfigs(), config));
                case CLIENTS -> quotas.setClient(name, validQuotas(QuotaConfigs.userAndClientQuotaConfigs(), config));
                case IPS -> applyAddress(name, validQuotas(QuotaConfigs.ipConfigs(), config));
                default -> throw new IllegalArgumentException("no quotas are set for " + type);
            }
        } catch (PluginFailure logged) {
            // The callback gets these quotas again with their next change.
        } catch (ConfigException | UnknownHostException bad) {
            LOG.error(
                    "Cannot apply the quotas of {} {}: {}. The previous quotas stay in force",
                    type,
                    name,
                    bad.getMessage());
        }
    }

    /** Returns only the quotas, validated: a user's configuration may also contain credentials. */
    private static Map<String, String> validQuotas(ConfigDef definitions, Map<String, String> config) {
        Map<String, String> quotas = new HashMap<>(config);
        quotas.keySet().retainAll(definitions.names());
        definitions.parse(quotas);
        return quotas;
    }

    private void applyAddress(String name, Map<String, String> config) throws UnknownHostException {
        Optional<InetAddress> address =
                name.equals(ConfigZnode.DEFAULT_ENTITY) ? Optional.empty() : Optional.of(InetAddress.getByName(name));
        String rate = config.get(QuotaConfigs.IP_CONNECTION_RATE_OVERRIDE_CONFIG);
        quotas.setAddress(address, rate == null ? OptionalDouble.empty() : OptionalDouble.of(Double.parseDouble(rate)));
    }
}
