package io.regent.broker;

import com.google.common.collect.Maps;
import io.regent.broker.config.JaasSyntax;
import io.regent.broker.config.ListenerKey;
import io.regent.broker.config.TokenValidation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;

/**
 * Checks the security keys of a broker's listeners. Pure functions that return messages, which never quote a JAAS
 * entry.
 */
final class SecurityChecks {
    private static final String MECHANISMS = BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG;
    private static final String INTER_BROKER = BrokerSecurityConfigs.SASL_MECHANISM_INTER_BROKER_PROTOCOL_CONFIG;

    private SecurityChecks() {}

    static List<String> problems(AbstractConfig config, ListenerConfig listeners, ListenerName ofController) {
        List<String> problems = new ArrayList<>();
        Map<String, String> invalid = ListenerKey.invalidValues(config.originalsStrings(), BrokerConfig.definitions());
        for (Endpoint endpoint : listeners.bound()) {
            ListenerName name = ListenerConfig.nameOf(endpoint);
            Collection<String> own = Maps.filterKeys(invalid, key -> key.startsWith(name.configPrefix()))
                    .values();
            problems.addAll(own);
            SecurityProtocol protocol = endpoint.securityProtocol();
            if (own.isEmpty()
                    && (protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL)) {
                if (name.equals(listeners.interBroker())) {
                    checkOwnMechanism(config, name, "inter-broker", problems);
                } else if (name.equals(ofController)) {
                    checkOwnMechanism(config, name, "control plane", problems);
                }
                checkJaas(config, name, problems);
                checkTokens(config, name, problems);
            }
        }
        return problems;
    }

    /**
     * Checks that the listener enables the inter-broker mechanism, with which this node logs in to the same listener of
     * other nodes.
     */
    private static void checkOwnMechanism(
            AbstractConfig config, ListenerName name, String role, List<String> problems) {
        List<?> mechanisms =
                (List<?>) config.valuesWithPrefixOverride(name.configPrefix()).get(MECHANISMS);
        String ownMechanism = config.getString(INTER_BROKER);
        if (!mechanisms.contains(ownMechanism)) {
            problems.add(INTER_BROKER + "=" + ownMechanism
                    + ": it must be among the mechanisms of the " + role + " listener, "
                    + ListenerKey.inForce(config, name, MECHANISMS) + "=" + mechanisms);
        }
    }

    private static void checkTokens(AbstractConfig config, ListenerName name, List<String> problems) {
        Map<String, Object> values = config.valuesWithPrefixOverride(name.configPrefix());
        if (((List<?>) values.get(MECHANISMS)).contains(OAuthBearerLoginModule.OAUTHBEARER_MECHANISM)) {
            new TokenValidation(values)
                    .missingKeys()
                    .forEach(key -> problems.add(key + ": it must be set, or listener " + name.value()
                            + " could accept tokens that were signed for another service"
                            + (key.endsWith("audience") ? " (leave it empty if the tokens have no audience)" : "")));
        }
    }

    private static void checkJaas(AbstractConfig config, ListenerName name, List<String> problems) {
        Map<String, Object> values = config.valuesWithPrefixOverride(name.configPrefix());
        List<?> mechanisms = (List<?>) values.get(MECHANISMS);
        for (Object mechanism : mechanisms) {
            String key = mechanism.toString().toLowerCase(Locale.ROOT) + "." + SaslConfigs.SASL_JAAS_CONFIG;
            if (values.get(key) instanceof Password entry) {
                JaasSyntax.problem(name.configPrefix() + key, entry).ifPresent(problems::add);
            }
        }
    }
}
