package io.regent.broker.client;

import io.regent.broker.BrokerConfig;
import io.regent.broker.security.sasl.ListenerValues;
import io.regent.broker.security.sasl.SaslClients;
import io.regent.broker.security.tls.TlsContext;
import io.regent.controller.transport.ConnectionSecurity;
import java.nio.channels.SelectionKey;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelBuilders;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.PlaintextChannelBuilder;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;

/**
 * How this node connects to brokers: a listener, its security protocol, and the stores and the login for it. A node has one for
 * the inter-broker listener and one for the control plane's, if any, which all its connections share. Any thread.
 */
public final class OutgoingSecurity implements ConnectionSecurity, AutoCloseable {
    private final ListenerName listener;
    private final SecurityProtocol protocol;
    /** Guarded by this, since Kafka's builders replace their stores without synchronization. */
    private final ChannelBuilder channels;

    /** These two are for the connections of the controller and the failure detector, which Netty makes. */
    private final Optional<SaslClients> logins;

    private final Optional<TlsContext> tls;

    private OutgoingSecurity(
            ListenerName listener,
            SecurityProtocol protocol,
            ChannelBuilder channels,
            Optional<TlsContext> tls,
            Optional<SaslClients> logins) {
        this.listener = listener;
        this.protocol = protocol;
        this.channels = channels;
        this.tls = tls;
        this.logins = logins;
    }

    public static OutgoingSecurity plaintext(ListenerName listener) {
        ChannelBuilder channels = new PlaintextChannelBuilder(listener);
        channels.configure(Map.of());
        return new OutgoingSecurity(listener, SecurityProtocol.PLAINTEXT, channels, Optional.empty(), Optional.empty());
    }

    /** As {@link #of(BrokerConfig, ListenerName)}, for the inter-broker listener. */
    public static OutgoingSecurity of(BrokerConfig config) {
        return of(config, config.interBrokerListenerName());
    }

    /**
     * Reads the stores and runs the login module, which may wait for a KDC or an identity provider.
     *
     * @throws RuntimeException if a store cannot be read, or the login module is missing or fails
     */
    public static OutgoingSecurity of(BrokerConfig config, ListenerName listener) {
        SecurityProtocol protocol = config.listenerConfig().protocols().get(listener);
        if (protocol == SecurityProtocol.PLAINTEXT) {
            return plaintext(listener);
        }
        String mechanism = config.getString(BrokerSecurityConfigs.SASL_MECHANISM_INTER_BROKER_PROTOCOL_CONFIG);
        // These come first, since their errors name the key and contain no secret.
        Optional<TlsContext> tls = protocol == SecurityProtocol.SASL_PLAINTEXT
                ? Optional.empty()
                : Optional.of(TlsContext.client(ListenerValues.of(config, listener)));
        Optional<SaslClients> logins = protocol == SecurityProtocol.SSL
                ? Optional.empty()
                : Optional.of(new SaslClients(config, listener, mechanism));
        ChannelBuilder channels = ChannelBuilders.clientChannelBuilder(
                protocol, JaasContext.Type.SERVER, config, listener, mechanism, Time.SYSTEM, true, new LogContext());
        return new OutgoingSecurity(listener, protocol, channels, tls, logins);
    }

    public ListenerName listener() {
        return listener;
    }

    @Override
    public SecurityProtocol protocol() {
        return protocol;
    }

    @Override
    public Optional<SSLEngine> newEngine(String host, int port) {
        return tls.map(context -> context.newEngine(host, port));
    }

    @Override
    public Optional<Login> newLogin(String host, int port) {
        return logins.map(clients -> new SaslLogin(() -> clients.open(host, port)));
    }

    /**
     * Reads the key store and the trust store again, if their keys or files have changed. Open connections are not affected.
     *
     * @param current the configuration with its dynamic values
     * @throws org.apache.kafka.common.KafkaException if the new stores cannot be used; the old ones then stay
     */
    public synchronized void renewStores(BrokerConfig current) {
        if (tls.isPresent() && channels instanceof Reconfigurable stores) {
            Map<String, Object> values = ListenerValues.of(current, listener);
            stores.reconfigure(values);
            tls.get().renew(values);
        }
    }

    /** A builder for one of Kafka's selectors, which closes it. */
    ChannelBuilder channelBuilder() {
        return new SharedBuilder();
    }

    private final class SharedBuilder implements ChannelBuilder {
        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public KafkaChannel buildChannel(
                String id, SelectionKey key, int maxReceiveSize, MemoryPool pool, ChannelMetadataRegistry registry) {
            synchronized (OutgoingSecurity.this) {
                return channels.buildChannel(id, key, maxReceiveSize, pool, registry);
            }
        }

        @Override
        public void close() {}
    }

    @Override
    public synchronized void close() {
        channels.close();
        tls.ifPresent(TlsContext::close);
        logins.ifPresent(SaslClients::close);
    }
}
