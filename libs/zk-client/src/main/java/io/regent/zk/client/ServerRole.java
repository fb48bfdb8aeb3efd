package io.regent.zk.client;

import com.google.common.collect.Comparators;
import io.regent.common.net.HostResolver;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.apache.zookeeper.client.ConnectStringParser;

/** What a server of ZooKeeper is doing, as its response to {@code srvr} shows. The best outcomes come first. */
public enum ServerRole {
    LEADER,
    FOLLOWER,
    OBSERVER,
    STANDALONE,

    /** The server refuses {@code srvr} or the TLS handshake, so it may or may not serve. */
    UNKNOWN,

    /** The connection ends without a response, as with a server that is stopping, or a proxy without a server. */
    DISCONNECTS,

    /** The server runs, but is outside a quorum. */
    NOT_SERVING,

    /** The server refuses connections, does not respond in time, or has a name without an address. */
    UNREACHABLE;

    public boolean serves() {
        return compareTo(STANDALONE) <= 0;
    }

    /** Asks one entry of a connect string, and returns the best outcome among its addresses. Blocks. */
    public static ServerRole ask(String entry, ZkSecurity security, int timeoutMs) {
        return ask(entry, security, timeoutMs, HostResolver.SYSTEM, new KeptTlsContext());
    }

    static ServerRole ask(String entry, ZkSecurity security, int timeoutMs, HostResolver resolver, KeptTlsContext tls) {
        InetSocketAddress name =
                new ConnectStringParser(entry).getServerAddresses().getFirst();
        List<InetAddress> addresses = resolver.resolve(name.getHostString())
                .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
                .exceptionally(unresolved -> List.of())
                .join();
        ServerRole best = UNREACHABLE;
        for (InetAddress address : addresses) {
            if (!best.serves() && !Thread.currentThread().isInterrupted()) {
                best = Comparators.min(
                        best, ask(new InetSocketAddress(address, name.getPort()), security, timeoutMs, tls));
            }
        }
        return best;
    }

    private static ServerRole ask(InetSocketAddress server, ZkSecurity security, int timeoutMs, KeptTlsContext tls) {
        try {
            return of(ServerStatus.readWith(tls, server, security, timeoutMs));
        } catch (ConnectException
                | NoRouteToHostException
                | ServerStatus.UnusableAddressException
                | SocketTimeoutException e) {
            return UNREACHABLE;
        } catch (IOException e) {
            if (e instanceof SSLException) {
                tls.forget();
            }
            return Refusals.isDecision(e) ? UNKNOWN : DISCONNECTS;
        }
    }

    /** Interprets a response. A read-only server has lost its quorum, and accepts no broker. */
    private static ServerRole of(String response) {
        if (response.contains("not currently serving") || response.contains("Mode: read-only")) {
            return NOT_SERVING;
        }
        return Stream.of(LEADER, FOLLOWER, OBSERVER, STANDALONE)
                .filter(role -> response.contains("Mode: " + role.name().toLowerCase(Locale.ROOT)))
                .findFirst()
                .orElse(response.isEmpty() ? DISCONNECTS : UNKNOWN);
    }
}
