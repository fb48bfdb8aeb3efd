package io.regent.zk.client;

import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * The TLS context of a client whose {@code zookeeper.ssl.endpoint.identification.algorithm} is empty.
 *
 * <p>Netty 4.2 checks the server's host name in every context that it builds, and ZooKeeper does not switch that off.
 * ZooKeeper does accept a finished context from a supplier, but creates the supplier by its name and without arguments.
 * So the client's security settings are passed in a thread-local variable, which is set when ZooKeeper asks for the
 * class name.
 */
public final class ContextWithoutHostCheck implements Supplier<SSLContext> {

    static final String PROPERTY = "zookeeper.ssl.context.supplier.class";

    private static final ThreadLocal<ZkSecurity> HANDED_OVER = new ThreadLocal<>();

    /** The name of this class. The next instance in this thread supplies a context with these stores. */
    static String nameFor(ZkSecurity security) {
        HANDED_OVER.set(security);
        return ContextWithoutHostCheck.class.getName();
    }

    @Override
    public SSLContext get() {
        try {
            return ClientConfig.tlsContext(HANDED_OVER.get());
        } catch (SSLException e) {
            throw new IllegalStateException("Cannot load the stores for ZooKeeper", e);
        } finally {
            HANDED_OVER.remove();
        }
    }
}
