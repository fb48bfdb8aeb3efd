package io.regent.broker.assembly;

import com.google.common.collect.Sets;
import io.regent.broker.BrokerConfig;
import io.regent.broker.ListenerConfig;
import io.regent.broker.config.DynamicKeys;
import io.regent.broker.config.ListenerKey;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.network.SocketServerConfigs;

/** What a change of the configuration means for a broker's listeners, and whether it is allowed at run time. Pure. */
public record ListenerChanges(BrokerConfig now, BrokerConfig next) {
    /** The listeners that are new, or have a new address. */
    public List<Endpoint> opened() {
        return next.listeners().stream()
                .filter(each -> !now.listeners().contains(each))
                .toList();
    }

    /** The listeners that stay open. */
    public List<Endpoint> kept() {
        return next.listeners().stream().filter(now.listeners()::contains).toList();
    }

    /** The changed keys that take effect only when the listener is opened again. */
    public Set<String> deferredKeys(ListenerName listener) {
        return new TreeSet<>(
                Sets.filter(changedKeys(), key -> key.startsWith(listener.configPrefix()) && !appliesAtOnce(key)));
    }

    /** Whether a key of this listener's key store or trust store changes. */
    public boolean changesStores(ListenerName listener) {
        Set<String> changed = changedKeys();
        return SslConfigs.RECONFIGURABLE_CONFIGS.stream()
                .anyMatch(base -> changed.contains(listener.configPrefix() + base));
    }

    /** @throws ConfigException if a running broker cannot make this change */
    public void check() {
        // As in Kafka, a change of only listener-specific keys is accepted. Keys that cannot apply at once apply from
        // the next start.
        if (changedKeys().stream().noneMatch(DynamicKeys::isOfListeners)) {
            return;
        }
        for (Endpoint before : now.listeners()) {
            next.listeners().stream()
                    .filter(after -> after.listenerName().equals(before.listenerName()))
                    .forEach(after -> checkExisting(ListenerConfig.nameOf(before), before, after));
        }
        if (!next.hasBrokerRole() && !next.advertisedListeners().equals(now.advertisedListeners())) {
            throw new ConfigException(SocketServerConfigs.ADVERTISED_LISTENERS_CONFIG
                    + " cannot be changed at run time on a controller-only node");
        }
    }

    private void checkExisting(ListenerName name, Endpoint before, Endpoint after) {
        if (before.securityProtocol() != after.securityProtocol()) {
            throw new ConfigException("Security protocol cannot be updated for existing listener " + name.value());
        }
        if (!before.equals(after) && name.equals(now.interBrokerListenerName())) {
            throw new ConfigException(SocketServerConfigs.LISTENERS_CONFIG + ": the inter-broker listener "
                    + name.value() + " cannot move at run time, since other nodes would declare this broker dead");
        }
        if (!before.equals(after) && name.equals(now.controllerListenerName())) {
            throw new ConfigException(SocketServerConfigs.LISTENERS_CONFIG + ": the control plane listener "
                    + name.value() + " cannot move at run time, since the controller would lose this broker");
        }
        if (!deferredKeys(name).isEmpty()) {
            throw new ConfigException("Configs cannot be updated dynamically for existing listener " + name.value()
                    + ": " + deferredKeys(name) + ". Add another listener, or restart the broker");
        }
    }

    private static boolean appliesAtOnce(String key) {
        return ListenerKey.parse(key)
                .filter(own -> own.isLimit() || SslConfigs.RECONFIGURABLE_CONFIGS.contains(own.base()))
                .isPresent();
    }

    private Set<String> changedKeys() {
        Map<String, String> before = now.given();
        Map<String, String> after = next.given();
        return Sets.filter(
                Sets.union(before.keySet(), after.keySet()), key -> !Objects.equals(before.get(key), after.get(key)));
    }
}
