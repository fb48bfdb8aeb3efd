package io.regent.broker.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;

/**
 * How a listener validates OAUTHBEARER tokens.
 *
 * @param values the listener's values, in which those with its prefix have replaced the general ones
 */
public record TokenValidation(Map<String, Object> values) {
    private static final String MECHANISM = "oauthbearer.";

    public static final String VALIDATOR_KEY =
            MECHANISM + BrokerSecurityConfigs.SASL_SERVER_CALLBACK_HANDLER_CLASS_CONFIG;

    /**
     * The class that the listener names. Without one, a listener that has a provider's keys checks signatures with
     * them, whereas Kafka's would accept unsigned tokens.
     */
    public Class<?> validator() {
        if (values.get(VALIDATOR_KEY) instanceof Class<?> named) {
            return named;
        }
        return isSet(SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL)
                ? OAuthBearerValidatorCallbackHandler.class
                : OAuthBearerUnsecuredValidatorCallbackHandler.class;
    }

    /** The keys without which Kafka's validator would accept tokens that were signed for another service. */
    public List<String> missingKeys() {
        return Stream.of(SaslConfigs.SASL_OAUTHBEARER_EXPECTED_ISSUER, SaslConfigs.SASL_OAUTHBEARER_EXPECTED_AUDIENCE)
                .filter(key -> OAuthBearerValidatorCallbackHandler.class.isAssignableFrom(validator()) && !isSet(key))
                .toList();
    }

    /**
     * An empty list of audiences counts as set. Some providers' tokens have no audience, and Kafka's validator then
     * accepts only such tokens. An empty issuer does not count, because the validator would accept every issuer.
     */
    private boolean isSet(String key) {
        return Optional.ofNullable(values.get(MECHANISM + key))
                .or(() -> Optional.ofNullable(values.get(key)))
                .filter(value -> !value.equals(""))
                .isPresent();
    }
}
