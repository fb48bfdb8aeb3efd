package io.regent.broker.network.login;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Finds the principals that a listener's configuration names as those of the cluster's own nodes. */
final class NodePrincipals {
    private NodePrincipals() {}

    /** Those of {@code super.users}, and the users as which this node would log in to that listener of the others. */
    static Set<String> of(SecuritySettings listener) {
        Set<String> principals = new HashSet<>();
        for (String superUser :
                Objects.toString(listener.values().get("super.users"), "").split(";", -1)) {
            principals.add(superUser.strip());
        }
        if (listener.hasSasl()
                && listener.values().get(BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG)
                        instanceof List<?> mechanisms) {
            mechanisms.stream()
                    .map(mechanism ->
                            JaasContext.loadServerContext(listener.listener(), mechanism.toString(), listener.values()))
                    .flatMap(context -> context.configurationEntries().stream())
                    .map(entry -> entry.getOptions().get("username"))
                    .filter(Objects::nonNull)
                    .forEach(user -> principals.add(KafkaPrincipal.USER_TYPE + ":" + user));
        }
        return Set.copyOf(principals);
    }
}
