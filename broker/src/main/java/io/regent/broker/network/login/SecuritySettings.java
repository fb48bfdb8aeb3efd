package io.regent.broker.network.login;

import io.regent.broker.RegentConfigs;
import io.regent.broker.security.sasl.ListenerValues;
import java.util.Collections;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.SslClientAuth;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.network.SocketServerConfigs;

/**
 * What a {@link ListenerSecurity} is made from. Immutable.
 *
 * @param clientAuth whether TLS asks clients for certificates
 * @param values the broker's configuration with the listener's own values, secrets included
 */
public record SecuritySettings(
        ListenerName listener,
        SecurityProtocol protocol,
        boolean interBroker,
        SslClientAuth clientAuth,
        Map<String, Object> values) {

    public static SecuritySettings of(
            AbstractConfig config, ListenerName listener, SecurityProtocol protocol, boolean interBroker) {
        Map<String, Object> values = Collections.unmodifiableMap(ListenerValues.of(config, listener));
        String key = BrokerSecurityConfigs.SSL_CLIENT_AUTH_CONFIG;
        // As in Kafka, SASL_SSL asks for certificates only by a key with the listener's prefix.
        boolean applies = protocol == SecurityProtocol.SSL
                || (protocol == SecurityProtocol.SASL_SSL
                        && config.originals().containsKey(listener.configPrefix() + key));
        SslClientAuth named = applies ? SslClientAuth.forConfig((String) values.get(key)) : null;
        return new SecuritySettings(
                listener, protocol, interBroker, named == null ? SslClientAuth.NONE : named, values);
    }

    public boolean hasTls() {
        return hasTls(protocol);
    }

    public static boolean hasTls(SecurityProtocol protocol) {
        return protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL;
    }

    boolean hasSasl() {
        return protocol == SecurityProtocol.SASL_PLAINTEXT || protocol == SecurityProtocol.SASL_SSL;
    }

    /** Whether a client can prove who it is. */
    public boolean identifiesClients() {
        return hasSasl() || clientAuth != SslClientAuth.NONE;
    }

    long loginTimeoutMs() {
        return (long) values.get(RegentConfigs.LOGIN_TIMEOUT_MS_CONFIG);
    }

    int failureDelayMs() {
        return (int) values.get(SocketServerConfigs.FAILED_AUTHENTICATION_DELAY_MS_CONFIG);
    }

    int maxFrameBytes() {
        return (int) values.get(BrokerSecurityConfigs.SASL_SERVER_MAX_RECEIVE_SIZE_CONFIG);
    }

    @Override
    public String toString() {
        return listener.value() + ":" + protocol;
    }
}
