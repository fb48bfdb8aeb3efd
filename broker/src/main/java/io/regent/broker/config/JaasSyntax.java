package io.regent.broker.config;

import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.JaasUtils;

/** Checks the values of {@code sasl.jaas.config}. Stateless. */
public final class JaasSyntax {
    private JaasSyntax() {}

    /** Why Kafka's parser refuses a JAAS entry. Its own message may quote a part of a password. */
    public static Optional<String> problem(String key, Password entry) {
        try {
            var _ = JaasContext.loadClientContext(Map.of(SaslConfigs.SASL_JAAS_CONFIG, entry));
            return Optional.empty();
        } catch (RuntimeException refused) {
            boolean disallowed =
                    String.valueOf(refused.getMessage()).contains(JaasUtils.DISALLOWED_LOGIN_MODULES_CONFIG);
            return Optional.of(key + ": "
                    + (disallowed
                            ? "its login module is not allowed; see the system property "
                                    + JaasUtils.DISALLOWED_LOGIN_MODULES_CONFIG
                            : "it must be one JAAS entry of the form: CLASS required name=\"value\" ...;"));
        }
    }
}
