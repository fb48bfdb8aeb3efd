package io.regent.broker.security.sasl;

import io.regent.broker.config.TokenValidation;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLSession;
import javax.security.auth.Subject;
import javax.security.sasl.Sasl;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.SaslAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.authenticator.SaslServerAuthenticator;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;
import org.apache.kafka.common.security.plain.internals.PlainSaslServer;
import org.apache.kafka.common.security.plain.internals.PlainSaslServerProvider;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslServerProvider;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.security.CredentialProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the SASL logins of one listener. It holds the listener's JAAS logins and callback handlers until closed. Any
 * thread.
 */
public final class SaslServers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SaslServers.class);

    private final ListenerName listener;
    private final SecurityProtocol protocol;
    private final Function<Short, ApiVersionsResponse> apiVersions;
    private final Function<AuthenticationContext, KafkaPrincipal> principals;
    private final Map<String, Object> authenticatorValues;
    private final GuardedHandlers guardedHandlers = new GuardedHandlers();
    private final Builder builder;

    /**
     * @param values see {@link ListenerValues}
     * @param apiVersions the response to an ApiVersions request of the given version
     * @throws ConfigException naming the key, without any secret
     */
    public SaslServers(
            ListenerName listener,
            SecurityProtocol protocol,
            Map<String, Object> values,
            CredentialProvider credentials,
            Function<Short, ApiVersionsResponse> apiVersions,
            Function<AuthenticationContext, KafkaPrincipal> principals) {
        this.listener = listener;
        this.protocol = protocol;
        this.apiVersions = apiVersions;
        this.principals = principals;
        this.authenticatorValues = new HashMap<>(values);
        authenticatorValues.put(BrokerSecurityConfigs.PRINCIPAL_BUILDER_CLASS_CONFIG, ContextKeeper.class);
        List<String> mechanisms = mechanisms(values);
        Map<String, JaasContext> entries = new HashMap<>();
        mechanisms.forEach(mechanism -> entries.put(mechanism, JaasEntries.load(listener, mechanism, values)));
        builder = new Builder(entries, credentials);
        Map<String, Object> handlerValues = new HashMap<>(values);
        Class<?> validator = new TokenValidation(values).validator();
        if (SignedTokenValidator.replaces(validator)) {
            handlerValues.put(TokenValidation.VALIDATOR_KEY, SignedTokenValidator.class);
        }
        builder.logIn(handlerValues);
        // Check the mechanisms only after the login, since login modules register their mechanisms when they are
        // loaded.
        for (String mechanism : mechanisms) {
            provideBuiltIn(mechanism);
            if (!isProvided(mechanism)) {
                LOG.warn(
                        "Listener {} enables {}, which is unknown or not provided by the listener's login modules, so logins with it may fail."
                                + " Remove it from {}, or add its module to the JAAS file or to {}.",
                        listener.value(),
                        mechanism,
                        BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG,
                        JaasEntries.key(listener, mechanism));
            }
        }
        if (mechanisms.contains(OAuthBearerLoginModule.OAUTHBEARER_MECHANISM)
                && validator.equals(OAuthBearerUnsecuredValidatorCallbackHandler.class)) {
            LOG.warn(
                    "Listener {} accepts unsigned OAUTHBEARER tokens, so anybody can log in as any user. Set {}, and remove any {}{}.",
                    listener.value(),
                    SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL,
                    listener.configPrefix(),
                    TokenValidation.VALIDATOR_KEY);
        }
    }

    private List<String> mechanisms(Map<String, Object> values) {
        if (values.get(BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG) instanceof List<?> names
                && !names.isEmpty()) {
            return names.stream().map(String::valueOf).toList();
        }
        LOG.warn(
                "Listener {} uses {} and has no mechanism, so nobody can log in to it. Set {}.",
                listener.value(),
                protocol,
                BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG);
        return List.of();
    }

    /**
     * Mechanisms are registered for the whole JVM, so in Kafka one listener's login module serves all others.
     * Registering those that check a password here makes them independent of the order of listeners. OAUTHBEARER is
     * left out, since it accepts anybody by default.
     */
    private static void provideBuiltIn(String mechanism) {
        if (ScramMechanism.isScram(mechanism)) {
            ScramSaslServerProvider.initialize();
        } else if (mechanism.equals(PlainSaslServer.PLAIN_MECHANISM)) {
            PlainSaslServerProvider.initialize();
        }
    }

    private static boolean isProvided(String mechanism) {
        return Collections.list(Sasl.getSaslServerFactories()).stream()
                .flatMap(factory -> Arrays.stream(factory.getMechanismNames(Map.of())))
                .anyMatch(mechanism::equals);
    }

    /** @param tlsSession the established TLS session, for the principal builder */
    public ServerExchange open(
            String connectionId, InetAddress local, InetSocketAddress peer, Optional<SSLSession> tlsSession) {
        MemorySocket socket = new MemorySocket(MemorySocket.named(local.getHostAddress(), local), peer, tlsSession);
        return new ServerExchange(socket, builder.channel(connectionId, socket));
    }

    @Override
    public void close() {
        builder.close();
    }

    private final class Builder extends MemoryChannelBuilder {
        Builder(Map<String, JaasContext> entries, CredentialProvider credentials) {
            super(
                    ConnectionMode.SERVER,
                    listener,
                    entries,
                    null,
                    credentials.credentialCache,
                    credentials.tokenCache,
                    apiVersions);
        }

        @Override
        protected SaslServerAuthenticator buildServerAuthenticator(
                Map<String, ?> configs,
                Map<String, AuthenticateCallbackHandler> handlers,
                String id,
                TransportLayer transport,
                Map<String, Subject> subjects,
                Map<String, Long> maxReauthMs,
                ChannelMetadataRegistry registry) {
            MemorySocket socket = MemorySocket.of(transport);
            return socket.authenticatedBy(
                    new SaslServerAuthenticator(
                            authenticatorValues,
                            guardedHandlers.of(handlers),
                            id,
                            subjects,
                            null,
                            listener,
                            protocol,
                            transport,
                            maxReauthMs,
                            registry,
                            Time.SYSTEM,
                            apiVersions) {
                        private KafkaPrincipal built;

                        @Override
                        public KafkaPrincipal principal() {
                            if (built == null) {
                                built = build((KeptContext) super.principal(), socket.tlsSession());
                            }
                            return built;
                        }
                    });
        }
    }

    private KafkaPrincipal build(KeptContext kept, Optional<SSLSession> tlsSession) {
        KafkaPrincipal principal = principals.apply(new SaslAuthenticationContext(
                kept.context.server(), protocol, kept.context.clientAddress(), listener.value(), tlsSession));
        if (kept.tokenAuthenticated()) {
            principal.tokenAuthenticated(true);
        }
        return principal;
    }

    /**
     * Stands in for the listener's principal builder inside Kafka's authenticator, which finds the TLS session only in
     * Kafka's own transport. Public, since Kafka instantiates it.
     */
    public static final class ContextKeeper implements KafkaPrincipalBuilder {
        @Override
        public KafkaPrincipal build(AuthenticationContext context) {
            return new KeptContext((SaslAuthenticationContext) context);
        }
    }

    private static final class KeptContext extends KafkaPrincipal {
        private final SaslAuthenticationContext context;

        KeptContext(SaslAuthenticationContext context) {
            super(USER_TYPE, "");
            this.context = context;
        }
    }
}
