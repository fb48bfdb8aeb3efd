package io.regent.broker.network;

import io.regent.broker.network.transport.SocketTransport;
import io.regent.broker.security.TestCertificates;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.security.CredentialProvider;

/**
 * A request server with one secured listener, for one test. Unless its keys say otherwise, alice logs in by PLAIN or
 * SCRAM.
 */
final class SecuredServer implements AutoCloseable {
    static final String PASSWORD = "alice-secret";
    static final String PREFIX = "listener.name.secured.";
    private static final ListenerName LISTENER = new ListenerName("SECURED");

    final CredentialProvider credentials = RequestServer.newCredentials();
    /** The requests that the default handler has seen. */
    final List<Request> requests = new CopyOnWriteArrayList<>();

    private final SecurityProtocol protocol;
    private final Metrics sensors = new Metrics();
    private final RequestServer server;
    private volatile RequestHandler handler = this::respond;

    SecuredServer(SecurityProtocol protocol, Map<String, String> overrides) throws Exception {
        this(protocol, overrides, SocketTransport.preferred(), _ -> {});
    }

    SecuredServer(
            SecurityProtocol protocol,
            Map<String, String> overrides,
            SocketTransport transport,
            Consumer<RequestServer> setUp)
            throws Exception {
        this.protocol = protocol;
        Map<String, String> keys = protocol.name.endsWith("SSL") ? TestCertificates.broker() : new HashMap<>();
        keys.put("listeners", "SECURED://127.0.0.1:0");
        keys.put("listener.security.protocol.map", "SECURED:" + protocol);
        keys.put("regent.login.timeout.ms", "120000");
        keys.put("inter.broker.listener.name", "SECURED");
        keys.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
        keys.put(
                "sasl.mechanism.inter.broker.protocol",
                overrides.getOrDefault("sasl.enabled.mechanisms", "PLAIN").split(",", -1)[0]);
        keys.put(
                jaasKey("PLAIN"),
                PlainLoginModule.class.getName() + " required user_alice=\"" + PASSWORD + "\" user_bob=\"" + PASSWORD
                        + "\";");
        for (ScramMechanism scram : ScramMechanism.values()) {
            keys.put(jaasKey(scram.mechanismName()), ScramLoginModule.class.getName() + " required;");
            credentials
                    .credentialCache
                    .cache(scram.mechanismName(), ScramCredential.class)
                    .put("alice", new ScramFormatter(scram).generateCredential(PASSWORD, 4096));
        }
        keys.putAll(overrides);
        server = new RequestServer(TestServer.config(keys), transport);
        try {
            server.authenticateWith(credentials);
            setUp.accept(server);
            server.bind();
            server.measureIn(sensors);
            server.serve(new RequestHandler() {
                @Override
                public void handle(Request request) {
                    handler.handle(request);
                }

                @Override
                public ApiVersionsResponse apiVersions() {
                    return handler.apiVersions();
                }
            });
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    static String jaasKey(String mechanism) {
        return PREFIX + mechanism.toLowerCase(Locale.ROOT) + ".sasl.jaas.config";
    }

    /** A client's keys for PLAIN or SCRAM. */
    static Map<String, String> login(String mechanism, String user, String password) {
        Class<?> module = mechanism.equals("PLAIN") ? PlainLoginModule.class : ScramLoginModule.class;
        return Map.of(
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                module.getName() + " required username=\"" + user + "\" password=\"" + password + "\";");
    }

    static Map<String, String> alice() {
        return login("PLAIN", "alice", PASSWORD);
    }

    private void respond(Request request) {
        requests.add(request);
        request.reply(
                switch (request.apiKey()) {
                    case METADATA ->
                        new MetadataResponse(
                                new MetadataResponseData(), request.header().apiVersion());
                    default -> request.body().getErrorResponse(new UnsupportedOperationException());
                });
    }

    void handleWith(RequestHandler other) {
        handler = other;
    }

    /** Returns once the client has logged in. */
    JavaClient connect(Map<String, String> overrides) throws IOException {
        Map<String, String> keys = protocol.name.endsWith("SSL") ? TestCertificates.trust() : new HashMap<>();
        keys.put("security.protocol", protocol.name);
        keys.putAll(overrides);
        return new JavaClient(new InetSocketAddress("localhost", port()), keys);
    }

    /** The request that the handler sees from a client with these keys. */
    Request requestOf(Map<String, String> client) throws IOException {
        try (JavaClient connected = connect(client)) {
            connected.metadata();
            return requests.getLast();
        }
    }

    int port() {
        return server.boundPort(LISTENER);
    }

    int connections() {
        return server.connections(LISTENER);
    }

    long directMemoryBytes() {
        return server.directMemoryBytes();
    }

    double metric(String name) {
        return (double) sensors.metric(sensors.metricName(
                        name, "socket-server-metrics", Map.of("listener", "SECURED", "networkProcessor", "0")))
                .metricValue();
    }

    @Override
    public void close() {
        server.close();
        sensors.close();
    }
}
