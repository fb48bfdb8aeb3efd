package io.regent.broker.security.sasl;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.Subject;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.authenticator.SaslClientAuthenticator;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * Creates the SASL logins for connections to one listener of other brokers, and refreshes their credentials until
 * closed. Thread-safe.
 */
public final class SaslClients implements AutoCloseable {
    /**
     * The client id by which a listener recognizes a node's login, so that it does not queue behind the logins of
     * clients.
     */
    public static final String CLIENT_ID = "regent-node";

    private final Builder builder;
    private final boolean kerberos;
    private final Optional<String> user;

    /**
     * Logs in to JAAS, which may take a request to a KDC or an OAuth provider.
     *
     * @throws ConfigException naming the key, without any secret
     */
    public SaslClients(AbstractConfig config, ListenerName listener, String mechanism) {
        Map<String, Object> values = ListenerValues.of(config, listener);
        JaasContext entries = JaasEntries.load(listener, mechanism, values);
        builder = new Builder(listener, mechanism, Map.of(mechanism, entries));
        values.put(CommonClientConfigs.CLIENT_ID_CONFIG, CLIENT_ID);
        builder.logIn(values);
        kerberos = SaslConfigs.GSSAPI_MECHANISM.equals(mechanism);
        user = mechanism.equals(PlainSaslServer.PLAIN_MECHANISM) || ScramMechanism.isScram(mechanism)
                ? JaasEntries.user(entries)
                : Optional.empty();
    }

    /** The user who logs in with a password; empty for other mechanisms, in which the server derives the name. */
    public Optional<String> user() {
        return user;
    }

    /**
     * Begins a login. This may block on a DNS query.
     *
     * @param host the broker's advertised host, from which Kerberos derives the broker's principal. As in Kafka, an IP
     *     address is first resolved to a name
     */
    public ClientExchange open(String host, int port) {
        InetAddress address = kerberos && InetAddresses.isInetAddress(host)
                ? InetAddresses.forString(host)
                : MemorySocket.named(host, InetAddress.getLoopbackAddress());
        MemorySocket socket = new MemorySocket(address, new InetSocketAddress(address, port), Optional.empty());
        return new ClientExchange(socket, builder.channel(host + ":" + port, socket));
    }

    @Override
    public void close() {
        builder.close();
    }

    private static final class Builder extends MemoryChannelBuilder {
        Builder(ListenerName listener, String mechanism, Map<String, JaasContext> entries) {
            super(ConnectionMode.CLIENT, listener, entries, mechanism, null, null, null);
        }

        @Override
        protected SaslClientAuthenticator buildClientAuthenticator(
                Map<String, ?> configs,
                AuthenticateCallbackHandler callbackHandler,
                String id,
                String serverHost,
                String servicePrincipal,
                TransportLayer transport,
                Subject subject) {
            return MemorySocket.of(transport)
                    .authenticatedBy(super.buildClientAuthenticator(
                            configs, callbackHandler, id, serverHost, servicePrincipal, transport, subject));
        }
    }
}
