package io.regent.broker.network;

import java.net.InetAddress;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ChannelBuilders;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.utils.Utils;

/** Names the users of a listener's connections, by {@code principal.builder.class}. Immutable. */
final class Principals {
    private final ListenerName listener;
    private final Map<String, ?> config;

    /** A class of the wrong type is ignored; a warning was logged at startup. */
    private final boolean isBuilder;

    /** @param config the broker's, with the listener's own values */
    Principals(ListenerName listener, Map<String, ?> config) {
        this.listener = listener;
        this.config = Collections.unmodifiableMap(config);
        this.isBuilder = this.config.get(BrokerSecurityConfigs.PRINCIPAL_BUILDER_CLASS_CONFIG) instanceof Class<?> named
                && KafkaPrincipalBuilder.class.isAssignableFrom(named);
    }

    /** Each connection gets a builder of its own, as in Kafka: builders need not be thread-safe. */
    KafkaPrincipal of(InetAddress peer) {
        if (!isBuilder) {
            return KafkaPrincipal.ANONYMOUS;
        }
        KafkaPrincipalBuilder builder = ChannelBuilders.createPrincipalBuilder(config, null, null);
        try {
            return Objects.requireNonNull(
                    builder.build(new PlaintextAuthenticationContext(peer, listener.value())),
                    "principal.builder.class returned no principal");
        } finally {
            if (builder instanceof AutoCloseable closeable) {
                Utils.closeQuietly(closeable, "principal builder");
            }
        }
    }
}
