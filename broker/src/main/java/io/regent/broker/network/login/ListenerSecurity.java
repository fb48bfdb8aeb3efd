package io.regent.broker.network.login;

import io.netty.channel.socket.SocketChannel;
import io.regent.broker.security.sasl.SaslServers;
import io.regent.broker.security.tls.TlsContext;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.security.CredentialProvider;

/**
 * The resources that the logins of one listener share. Each listener has its own, so that a flood of clients does not
 * keep brokers from logging in. Any thread may call it.
 */
public final class ListenerSecurity implements AutoCloseable {
    /** The share of the heap for the connections that have not logged in. */
    private static final int PENDING_SHARE_OF_HEAP = 16;

    final SecuritySettings settings;
    final Principals principals;
    final Optional<SaslServers> sasl;
    final PendingLogins pending = new PendingLogins(Runtime.getRuntime().maxMemory() / PENDING_SHARE_OF_HEAP);
    final LoginMetrics metrics;
    final FailureLog failures;
    final LoginThreads threads;
    final LikelyBrokers likelyBrokers = new LikelyBrokers();

    private final Optional<TlsContext> tls;
    private final Set<String> nodePrincipals;

    /**
     * Reads the key stores and logs in to JAAS.
     *
     * @param apiVersions the response to an ApiVersions request before a login
     * @throws org.apache.kafka.common.KafkaException naming the key that is wrong; nothing needs to be closed then
     */
    public ListenerSecurity(
            SecuritySettings settings, CredentialProvider credentials, Supplier<ApiVersionsResponse> apiVersions) {
        this.settings = settings;
        principals = new Principals(settings);
        tls = settings.hasTls()
                ? Optional.of(TlsContext.server(
                        settings.values(),
                        settings.clientAuth().toString(),
                        settings.interBroker(),
                        new BoringSsl(settings.listener())))
                : Optional.empty();
        try {
            sasl = settings.hasSasl()
                    ? Optional.of(new SaslServers(
                            settings.listener(),
                            settings.protocol(),
                            settings.values(),
                            credentials,
                            version -> apiVersions.get(),
                            principals::of))
                    : Optional.empty();
        } catch (RuntimeException e) {
            tls.ifPresent(TlsContext::close);
            throw e;
        }
        nodePrincipals = NodePrincipals.of(settings);
        metrics = new LoginMetrics(settings.listener());
        failures = new FailureLog(settings.listener());
        threads = new LoginThreads(settings.listener());
    }

    public SecuritySettings settings() {
        return settings;
    }

    /** See {@link NodePrincipals#of}. */
    public boolean isOfNode(KafkaPrincipal principal) {
        return nodePrincipals.contains(principal.getPrincipalType() + ":" + principal.getName());
    }

    public Optional<TlsContext> tls() {
        return tls;
    }

    /** Registers the login metrics until this object is closed. A PLAINTEXT listener has no login metrics. */
    public void measureIn(Metrics sensors) {
        if (settings.protocol() != SecurityProtocol.PLAINTEXT) {
            metrics.register(sensors);
        }
    }

    /**
     * Adds what the protocol needs to the pipeline of a new connection. On PLAINTEXT without plug-ins that is nothing,
     * and the owner is notified at once.
     */
    public Login begin(SocketChannel channel, String connectionId, Login.Owner owner) {
        String peer = channel.remoteAddress().getAddress().getHostAddress();
        if (settings.protocol() == SecurityProtocol.PLAINTEXT && !principals.isPlugin() && !owner.hasAuthorizer()) {
            owner.loggedIn(
                    principals.of(new PlaintextAuthenticationContext(
                            channel.remoteAddress().getAddress(),
                            settings.listener().value())),
                    ClientInformation.EMPTY);
            return Login.NONE;
        }
        SecuredLogin login = new SecuredLogin(this, channel, connectionId, owner);
        channel.pipeline().addLast(login);
        tls.ifPresent(context -> channel.pipeline()
                .addLast(login.handshakeWith(
                        context.newEngine(peer, channel.remoteAddress().getPort()))));
        return login;
    }

    /** Must be called after the listener's connections are closed. */
    @Override
    public void close() {
        threads.close();
        metrics.close();
        sasl.ifPresent(SaslServers::close);
        tls.ifPresent(TlsContext::close);
    }
}
