package io.regent.zk.client;

import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.X509Exception;

/**
 * Configuration of one ZooKeeper client.
 *
 * <p>TLS and the login come from {@link ZkSecurity} alone. {@link ZKClientConfig} would make the JDK load all trusted
 * certificates just to look up the names of its properties for TLS, which takes longer than the rest of the client's
 * start. With this configuration, watches end with the connection. Created by one thread, then read by the client's
 * threads.
 */
public final class ClientConfig extends ZKClientConfig {

    /**
     * The largest reply accepted. A request may not exceed the server's {@code jute.maxbuffer} (1 MB), but a reply that
     * lists many topics, or a batch of reads, is larger (ZOOKEEPER-1162).
     */
    public static final int MAX_REPLY_BYTES = 128 * 1024 * 1024;

    private static final List<String> SYSTEM_PROPERTIES = List.of(
            KINIT_COMMAND,
            JGSS_NATIVE,
            ZK_SASL_CLIENT_USERNAME,
            ZK_SASL_CLIENT_CANONICALIZE_HOSTNAME,
            ZK_SASL_CLIENT_ALLOW_REVERSE_DNS,
            ZOOKEEPER_SERVER_REALM);

    private final ZkSecurity security;

    public ClientConfig(ZkSecurity security) {
        this.security = security;
        setProperty(JUTE_MAXBUFFER, Integer.toString(MAX_REPLY_BYTES));
        // The client would restore watches with a request that makes a server older than 3.6 close the connection.
        setProperty(DISABLE_AUTO_WATCH_RESET, Boolean.toString(true));
        security.clientProperties().forEach(this::setProperty);
    }

    /** A context with the client's stores, or the JDK's trusted certificates if it has none. Reads the stores. */
    static SSLContext tlsContext(ZkSecurity security) throws SSLException {
        ClientConfig config = new ClientConfig(security);
        // ZooKeeper's client limits the versions of TLS by the list of enabled protocols only.
        config.setProperty(ZkTls.PROTOCOL_PROPERTY, "TLS");
        try (ClientX509Util stores = new ClientX509Util()) {
            return stores.createSSLContextAndOptionsFromConfig(config).getClientSSLContext();
        } catch (X509Exception e) {
            throw new SSLException(e.getMessage(), e);
        }
    }

    @Override
    public String getProperty(String key) {
        return key.equals(ContextWithoutHostCheck.PROPERTY) && !getBoolean(ZkTls.VERIFY_HOST_PROPERTY, true)
                ? ContextWithoutHostCheck.nameFor(security)
                : super.getProperty(key);
    }

    /** Called by the superclass's constructor. */
    @Override
    protected void handleBackwardCompatibility() {
        SYSTEM_PROPERTIES.forEach(key -> setProperty(key, System.getProperty(key)));
    }
}
