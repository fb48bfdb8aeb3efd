package io.regent.broker.client;

import io.regent.broker.BrokerConfig;
import java.nio.channels.SelectionKey;
import java.util.Map;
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
 * How this node connects to brokers: the inter-broker listener, its security protocol, and the stores and the login for it. A node has
 * one, which all its connections share. Any thread.
 */
public final class OutgoingSecurity implements AutoCloseable {
    private final ListenerName listener;
    private final SecurityProtocol protocol;
    /** Guarded by this, since Kafka's builders replace their stores without synchronization. */
    private final ChannelBuilder channels;

    private OutgoingSecurity(ListenerName listener, SecurityProtocol protocol, ChannelBuilder channels) {
        this.listener = listener;
        this.protocol = protocol;
        this.channels = channels;
    }

    public static OutgoingSecurity plaintext(ListenerName listener) {
        ChannelBuilder channels = new PlaintextChannelBuilder(listener);
        channels.configure(Map.of());
        return new OutgoingSecurity(listener, SecurityProtocol.PLAINTEXT, channels);
    }

    /**
     * Reads the stores and runs the login module, which may wait for a KDC or an identity provider.
     *
     * @throws RuntimeException if a store cannot be read, or the login module is missing or fails
     */
    public static OutgoingSecurity of(BrokerConfig config) {
        ListenerName listener = config.interBrokerListenerName();
        SecurityProtocol protocol = config.listenerConfig().protocols().get(listener);
        if (protocol == SecurityProtocol.PLAINTEXT) {
            return plaintext(listener);
        }
        ChannelBuilder channels = ChannelBuilders.clientChannelBuilder(
                protocol,
                JaasContext.Type.SERVER,
                config,
                listener,
                config.getString(BrokerSecurityConfigs.SASL_MECHANISM_INTER_BROKER_PROTOCOL_CONFIG),
                Time.SYSTEM,
                true,
                new LogContext());
        return new OutgoingSecurity(listener, protocol, channels);
    }

    public ListenerName listener() {
        return listener;
    }

    public SecurityProtocol protocol() {
        return protocol;
    }

    /**
     * Reads the key store and the trust store again, if their keys or files have changed. Open connections are not affected.
     *
     * @param current the configuration with its dynamic values
     * @throws org.apache.kafka.common.KafkaException if the new stores cannot be used; the old ones then stay
     */
    public synchronized void renewStores(BrokerConfig current) {
        if (channels instanceof Reconfigurable stores) {
            stores.reconfigure(current.valuesWithPrefixOverride(listener.configPrefix()));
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
    }
}
