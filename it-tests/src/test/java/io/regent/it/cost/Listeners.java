package io.regent.it.cost;

import io.regent.it.fixtures.Certificates;
import io.regent.it.fixtures.Settings;
import io.regent.testing.TestPorts;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;

/** The listeners of a measured broker, one for each security protocol, and the way to connect to them. One thread. */
final class Listeners {
    /** The user of SASL. Its password is its name. */
    static final String USER = "application";

    private final Map<SecurityProtocol, Integer> ports;
    private final Certificates certificates;
    private final TrustManagerFactory trust =
            TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());

    Listeners(int plaintextPort, Certificates certificates) throws IOException, GeneralSecurityException {
        this.certificates = certificates;
        this.ports = Map.of(
                SecurityProtocol.PLAINTEXT, plaintextPort,
                SecurityProtocol.SSL, TestPorts.next(),
                SecurityProtocol.SASL_PLAINTEXT, TestPorts.next(),
                SecurityProtocol.SASL_SSL, TestPorts.next());
        File store = new File(certificates.trust().get("ssl.truststore.location"));
        trust.init(KeyStore.getInstance(store, Certificates.PASSWORD.toCharArray()));
    }

    /** The broker's keys for these listeners. */
    Map<String, String> settings() throws IOException {
        String listeners = String.join(
                ",",
                ports.keySet().stream()
                        .sorted()
                        .map(protocol -> protocol + "://127.0.0.1:" + ports.get(protocol))
                        .toList());
        String logins = "%s user_%s=\"%s\";".formatted(Settings.PLAIN_MODULE, USER, USER);
        return Settings.merged(
                certificates.identity("broker"),
                Map.of(
                        "listeners", listeners,
                        "advertised.listeners", listeners,
                        "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256",
                        "listener.name.sasl_plaintext.plain.sasl.jaas.config", logins,
                        "listener.name.sasl_ssl.plain.sasl.jaas.config", logins,
                        "listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config", Settings.SCRAM_MODULE + ";",
                        "listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config", Settings.SCRAM_MODULE + ";"));
    }

    /** Connects without a login. TLS resumes no earlier session. */
    Connection connect(SecurityProtocol protocol) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), ports.get(protocol));
        // The closed sockets of a workload of connections would otherwise use up the ports.
        socket.setSoLinger(true, 0);
        if (protocol == SecurityProtocol.SSL || protocol == SecurityProtocol.SASL_SSL) {
            try {
                SSLContext tls = SSLContext.getInstance("TLS");
                tls.init(null, trust.getTrustManagers(), null);
                socket = tls.getSocketFactory().createSocket(socket, "127.0.0.1", socket.getPort(), true);
            } catch (GeneralSecurityException e) {
                throw new IOException(e);
            }
        }
        return new Connection(socket);
    }

    /** Logs in as {@link #USER} by SASL/PLAIN, and returns the connection. */
    static Connection logIn(Connection connection) throws IOException {
        connection.call(new SaslHandshakeRequestData().setMechanism("PLAIN"));
        connection.call(new SaslAuthenticateRequestData().setAuthBytes(Utils.utf8("\0" + USER + "\0" + USER)));
        return connection;
    }
}
