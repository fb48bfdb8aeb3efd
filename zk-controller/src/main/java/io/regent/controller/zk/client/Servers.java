package io.regent.controller.zk.client;

import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Optional;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.StaticHostProvider;

/**
 * The servers of a connect string, which a client tries in random order.
 *
 * <p>A server older than 3.6 closes the connection when it gets a request that it does not know. The client then returns to the
 * same server, and avoids such requests. That holds for this one connection: the next server may be newer, as may this one
 * after its restart. Thread-safe.
 */
final class Servers implements HostProvider {

    private final StaticHostProvider all;
    private volatile InetSocketAddress tried;
    private volatile InetSocketAddress connected;
    /** The old server to return to; null if there is none. */
    private volatile InetSocketAddress old;

    private volatile boolean isBackAtOld;

    /** The server that must not be tried first; null if there is none, and after the first attempt. */
    private volatile InetSocketAddress avoided;

    /** @param avoided a server that is not tried first, unless it is the only one */
    Servers(String connect, Optional<InetSocketAddress> avoided) {
        this.avoided = avoided.orElse(null);
        all = new StaticHostProvider(new ConnectStringParser(connect).getServerAddresses());
    }

    /** The server that was connected last. */
    Optional<InetSocketAddress> connected() {
        return Optional.ofNullable(connected);
    }

    /** The connected server has refused a request as unknown. */
    void foundOld() {
        old = connected;
    }

    /** Whether the client must avoid requests that were added in ZooKeeper 3.6. */
    boolean isOld() {
        return isBackAtOld || old != null;
    }

    @Override
    public InetSocketAddress next(long spinDelay) {
        InetSocketAddress back = old;
        isBackAtOld = back != null;
        old = null;
        tried = back != null ? back : all.next(spinDelay);
        if (tried.equals(avoided)) {
            tried = all.next(0);
        }
        avoided = null;
        return tried;
    }

    @Override
    public void onConnected() {
        all.onConnected();
        connected = tried;
        old = null;
    }

    @Override
    public int size() {
        return all.size();
    }

    @Override
    public boolean updateServerList(Collection<InetSocketAddress> addresses, InetSocketAddress current) {
        return all.updateServerList(addresses, current);
    }
}
