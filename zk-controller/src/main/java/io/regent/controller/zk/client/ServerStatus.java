package io.regent.controller.zk.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.X509Exception;

/** Sends {@code srvr} to a server: the four-letter word that is allowed by default, and needs no login. Stateless; any thread. */
public final class ServerStatus {

    private static final int MAX_REPLY_BYTES = 4_096;

    private ServerStatus() {}

    /**
     * The server's response. Blocks.
     *
     * @param timeoutMs limit for connecting, and for each read
     * @throws SSLException if the TLS handshake fails
     */
    public static String read(String host, int port, ZkSecurity security, int timeoutMs) throws IOException {
        return read(
                host, port, security.hasTls() ? Optional.of(new ClientConfig(security)) : Optional.empty(), timeoutMs);
    }

    static String read(String host, int port, Optional<ClientConfig> tls, int timeoutMs) throws IOException {
        try (Socket plain = new Socket()) {
            plain.setSoTimeout(timeoutMs);
            plain.connect(new InetSocketAddress(host, port), timeoutMs);
            try (Socket socket = tls.isPresent() ? withTls(plain, host, tls.get()) : plain) {
                socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
                return new String(socket.getInputStream().readNBytes(MAX_REPLY_BYTES), StandardCharsets.US_ASCII);
            }
        }
    }

    private static Socket withTls(Socket plain, String host, ClientConfig config) throws IOException {
        SSLSocket socket =
                (SSLSocket) context(config).getSocketFactory().createSocket(plain, host, plain.getPort(), true);
        SSLParameters parameters = socket.getSSLParameters();
        if (config.getBoolean(ZkTls.VERIFY_HOST_PROPERTY)) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        list(config, ZkTls.PROTOCOLS_PROPERTY).ifPresent(parameters::setProtocols);
        list(config, ZkTls.CIPHERS_PROPERTY).ifPresent(parameters::setCipherSuites);
        try {
            socket.setSSLParameters(parameters);
        } catch (IllegalArgumentException e) {
            throw new SSLException(e.getMessage(), e);
        }
        return socket;
    }

    private static Optional<String[]> list(ClientConfig config, String property) {
        return Optional.ofNullable(config.getProperty(property)).map(value -> value.split(",", -1));
    }

    private static SSLContext context(ClientConfig config) throws SSLException {
        // ZooKeeper's client limits the versions of TLS by the list of enabled protocols only.
        config.setProperty(ZkTls.PROTOCOL_PROPERTY, "TLS");
        try (ClientX509Util stores = new ClientX509Util()) {
            return stores.createSSLContext(config);
        } catch (X509Exception e) {
            throw new SSLException(e.getMessage(), e);
        }
    }
}
