package io.regent.broker.network.login;

import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.regent.broker.security.sasl.SaslServers;
import io.regent.broker.security.tls.TlsContext;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.security.CredentialProvider;

/**
 * What the logins of one listener share. Listeners share none of it, so that a flood of clients does not keep brokers from logging in.
 * Any thread may call it.
 */
public final class ListenerSecurity implements AutoCloseable {
    /** More than handshakes can keep busy, since callback handlers may wait for a directory server. */
    static final int THREADS = 8;

    private static final int THREAD_IDLE_SECONDS = 30;

    /** The share of the heap for the connections that have not logged in. */
    private static final int PENDING_SHARE_OF_HEAP = 16;

    final SecuritySettings settings;
    final Principals principals;
    final Optional<SaslServers> sasl;
    final PendingLogins pending = new PendingLogins(Runtime.getRuntime().maxMemory() / PENDING_SHARE_OF_HEAP);
    final LoginMetrics metrics;
    final FailureLog failures;
    /** Its queue has at most one task for each of the {@link #pending} logins. */
    final ThreadPoolExecutor threads;

    private final Optional<TlsContext> tls;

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
        metrics = new LoginMetrics(settings.listener());
        failures = new FailureLog(settings.listener());
        threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                THREAD_IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory("login-" + settings.listener().value(), true));
        threads.allowCoreThreadTimeOut(true);
    }

    public SecuritySettings settings() {
        return settings;
    }

    public Optional<TlsContext> tls() {
        return tls;
    }

    /** Shows the logins in these metrics until this is closed. PLAINTEXT has none. */
    public void measureIn(Metrics sensors) {
        if (settings.protocol() != SecurityProtocol.PLAINTEXT) {
            metrics.register(sensors);
        }
    }

    /** Adds what the protocol needs to the pipeline of a new connection. On PLAINTEXT that is nothing, and the owner is notified at once. */
    public Login begin(SocketChannel channel, String connectionId, Login.Owner owner) {
        String peer = channel.remoteAddress().getAddress().getHostAddress();
        if (settings.protocol() == SecurityProtocol.PLAINTEXT) {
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

    /** After the listener's connections are closed. */
    @Override
    public void close() {
        threads.shutdownNow();
        metrics.close();
        sasl.ifPresent(SaslServers::close);
        tls.ifPresent(TlsContext::close);
    }
}
