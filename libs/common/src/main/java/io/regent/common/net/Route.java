package io.regent.common.net;

import com.google.common.net.InetAddresses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * The address that {@link HostResolver} has chosen for an attempt to connect to a host. The caller reports the outcome,
 * which steers all later attempts of this process. TLS and Kerberos must use the host's name, not this address. Any
 * thread; no call blocks.
 */
public final class Route {

    /** How often an attempt that gets no response checks whether its route {@link #isObsolete}. */
    public static final long CHECK_MS = 500;

    private final String host;
    private final InetSocketAddress address;
    private final HostResolver resolver;
    private final FailedAttempts failures;

    Route(String host, InetSocketAddress address, HostResolver resolver, FailedAttempts failures) {
        this.host = host;
        this.address = address;
        this.resolver = resolver;
        this.failures = failures;
    }

    public InetSocketAddress address() {
        return address;
    }

    /** The time for an attempt. It grows with each timeout at this address, so that a slow link works too. */
    public long timeoutMs(SetupTimeouts timeouts) {
        return timeouts.afterMs(failures.timeoutsOf(address));
    }

    /** Whether the host's name is known to lead elsewhere by now. Each call starts a look-up for the next. */
    public boolean isObsolete() {
        List<InetAddress> now = resolver.known(host);
        return !now.isEmpty() && !now.contains(address.getAddress());
    }

    /** The address has accepted a connection. */
    public void connected() {
        failures.connected(address);
    }

    /** The address has not accepted a connection in time. The host's other addresses come first from now on. */
    public void timedOut() {
        failures.add(address, true);
    }

    /**
     * The address has refused a connection, or the handshake has failed. The host's other addresses come first from now
     * on.
     */
    public void failed() {
        failures.add(address, false);
    }

    /** The IP address and the port, for a message. */
    @Override
    public String toString() {
        return InetAddresses.toUriString(address.getAddress()) + ":" + address.getPort();
    }
}
