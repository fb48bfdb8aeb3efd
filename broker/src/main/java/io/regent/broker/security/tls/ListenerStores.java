package io.regent.broker.security.tls;

import io.regent.broker.BrokerConfig;
import io.regent.broker.ListenerConfig;
import io.regent.broker.config.ListenerKey;
import io.regent.broker.security.sasl.ListenerValues;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** The configuration of one listener with TLS, and the words by which messages refer to its stores. Immutable. */
public record ListenerStores(BrokerConfig config, ListenerName name) {
    /** One for each listener with TLS. */
    public static List<ListenerStores> of(BrokerConfig config) {
        return config.listeners().stream()
                .filter(each -> each.securityProtocol() == SecurityProtocol.SSL
                        || each.securityProtocol() == SecurityProtocol.SASL_SSL)
                .map(each -> new ListenerStores(config, ListenerConfig.nameOf(each)))
                .toList();
    }

    /** The broker's values with the listener's own, as {@link TlsContext} takes them. A new, mutable map. */
    public Map<String, Object> values() {
        return ListenerValues.of(config, name);
    }

    /** Whether nodes connect to each other here, with the same stores. */
    boolean isInterBroker() {
        return name.equals(config.interBrokerListenerName()) || name.equals(config.controllerListenerName());
    }

    Optional<String> advertisedHost() {
        return config.advertisedListeners().stream()
                .filter(each -> ListenerConfig.nameOf(each).equals(name))
                .map(Endpoint::host)
                .findFirst();
    }

    /** The key with the listener's prefix, if that one is in force. */
    String inForce(String base) {
        return ListenerKey.inForce(config, name, base);
    }

    Optional<String> file(Store store) {
        return Optional.ofNullable((String) values().get(store.key("location")));
    }

    /** The keys and files of both stores. */
    public String describe() {
        return describe(Store.KEYSTORE) + " and " + describe(Store.TRUSTSTORE);
    }

    /** The key and the file of a store; only the key if the store is inline or absent. */
    String describe(Store store) {
        String location = inForce(store.key("location"));
        return file(store)
                .map(file -> location + "=" + file)
                .orElseGet(() -> values().get(store.inlineKey) == null ? location : inForce(store.inlineKey));
    }
}
