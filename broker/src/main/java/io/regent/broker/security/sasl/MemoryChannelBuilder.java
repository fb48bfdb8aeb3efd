package io.regent.broker.security.sasl;

import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.SaslChannelBuilder;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;

/**
 * Kafka's builder of SASL channels, over {@link MemorySocket}s. It is set to SASL_PLAINTEXT, since TLS is not its part
 * here.
 */
abstract class MemoryChannelBuilder extends SaslChannelBuilder {
    private final Map<String, JaasContext> entries;

    MemoryChannelBuilder(
            ConnectionMode mode,
            ListenerName listener,
            Map<String, JaasContext> entries,
            String clientMechanism,
            CredentialCache credentials,
            DelegationTokenCache tokens,
            Function<Short, ApiVersionsResponse> apiVersions) {
        super(
                mode,
                entries,
                SecurityProtocol.SASL_PLAINTEXT,
                listener,
                false,
                clientMechanism,
                true,
                credentials,
                tokens,
                null,
                Time.SYSTEM,
                new LogContext(),
                apiVersions);
        this.entries = entries;
    }

    /** @throws ConfigException if a login module or a callback handler fails; nothing needs to be closed then */
    final void logIn(Map<String, ?> values) {
        try {
            configure(values);
        } catch (KafkaException e) {
            throw JaasEntries.loginFailure(listenerName(), entries, e);
        }
    }

    final KafkaChannel channel(String id, MemorySocket socket) {
        return buildChannel(id, socket.key(), NetworkReceive.UNLIMITED, MemoryPool.NONE, new ChannelMetadata());
    }
}
