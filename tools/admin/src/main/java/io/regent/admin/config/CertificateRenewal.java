package io.regent.admin.config;

import io.regent.admin.common.CommaList;
import io.regent.admin.common.CommandFailure;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.network.SocketServerConfigs;

/** Decides which settings make a broker load a listener's stores again. Pure functions. */
public final class CertificateRenewal {
    private CertificateRenewal() {}

    /**
     * @param listener empty for the broker's only listener with TLS
     * @param given new values of the stores' keys, with or without the listener's prefix
     * @throws CommandFailure unless the listener has TLS, and all keys are those of its stores
     */
    public static Map<String, String> settings(
            ScopeSettings broker, Optional<String> listener, Map<String, String> given) {
        String prefix = new ListenerName(choose(broker, listener)).configPrefix();
        Map<String, String> settings = new TreeMap<>();
        given.forEach((key, value) -> {
            String base = key.startsWith(prefix) ? key.substring(prefix.length()) : key;
            if (!SslConfigs.RECONFIGURABLE_CONFIGS.contains(base)) {
                throw new CommandFailure(key + " is not a key of this listener's key store or trust store");
            }
            settings.put(prefix + base, value);
        });
        if (settings.isEmpty()) {
            String location = prefix + SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG;
            settings.put(
                    location,
                    broker.inForce(location)
                            .flatMap(SourcedValue::value)
                            .orElseThrow(
                                    () -> new CommandFailure(
                                            "the broker reports no file for this key store; give --keystore, or --file with the new ssl.keystore.key and ssl.keystore.certificate.chain")));
        }
        return settings;
    }

    private static String choose(ScopeSettings broker, Optional<String> listener) {
        List<String> protocols = list(broker, SocketServerConfigs.LISTENER_SECURITY_PROTOCOL_MAP_CONFIG);
        List<String> secured = list(broker, SocketServerConfigs.LISTENERS_CONFIG).stream()
                .map(address -> address.replaceFirst("://.*", ""))
                .filter(name -> protocols.contains(name + ":SSL") || protocols.contains(name + ":SASL_SSL"))
                .toList();
        List<String> matching = secured.stream()
                .filter(name -> listener.orElse(name).equalsIgnoreCase(name))
                .toList();
        if (matching.size() != 1) {
            throw new CommandFailure(
                    secured.isEmpty()
                            ? broker.scope().title() + " has no listener with TLS"
                            : "give --listener with one of the listeners that have TLS: " + String.join(", ", secured));
        }
        return matching.getFirst();
    }

    private static List<String> list(ScopeSettings broker, String key) {
        return CommaList.parse(broker.inForce(key)
                .flatMap(SourcedValue::value)
                .orElse("")
                .replaceAll("\\s", "")
                .toUpperCase(Locale.ROOT));
    }
}
