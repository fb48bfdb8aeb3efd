package io.regent.view;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which names a request may use for this server.
 *
 * <p>A page of a foreign site can have its name resolve to this server's address (DNS rebinding). The browser then lets
 * it read the server's responses, but sends that name. IP addresses cannot be forged this way, and are always allowed.
 * Immutable; any thread.
 */
record AllowedHosts(Set<String> names) {
    static AllowedHosts of(String configured, Set<String> advertised) {
        return new AllowedHosts(Stream.concat(Stream.of("localhost", configured), advertised.stream())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .collect(Collectors.toUnmodifiableSet()));
    }

    /** @param header the request's Host header; null if it has none */
    boolean allow(String header) {
        if (header == null) {
            // Browsers always send the header.
            return true;
        }
        try {
            String host = HostAndPort.fromString(header).getHost();
            return InetAddresses.isInetAddress(host) || names.contains(host.toLowerCase(Locale.ROOT));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
