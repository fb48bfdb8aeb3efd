package io.regent.broker.security.sasl;

import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.CipherInformation;
import org.apache.kafka.common.network.ClientInformation;

/**
 * The registry that each of Kafka's channels needs. It keeps what the ApiVersions request before a login says about the
 * client.
 */
public final class ChannelMetadata implements ChannelMetadataRegistry {
    private ClientInformation client = ClientInformation.EMPTY;

    @Override
    public void registerClientInformation(ClientInformation named) {
        client = named;
    }

    @Override
    public ClientInformation clientInformation() {
        return client;
    }

    @Override
    public void registerCipherInformation(CipherInformation cipher) {}

    @Override
    public CipherInformation cipherInformation() {
        return null;
    }

    @Override
    public void close() {}
}
