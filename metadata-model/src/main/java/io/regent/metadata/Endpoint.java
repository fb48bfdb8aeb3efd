package io.regent.metadata;

/**
 * The address of a broker's listener.
 *
 * @param listener the listener's name, such as {@code PLAINTEXT} or {@code INTERNAL}
 * @param securityProtocol its security protocol, such as {@code PLAINTEXT} or {@code SASL_SSL}
 * @param host a host name or an IP address, IPv6 without brackets
 * @param port a TCP port
 */
public record Endpoint(String listener, String securityProtocol, String host, int port) {

    /** The form of a registration's {@code endpoints}: {@code LISTENER://host:port}, IPv6 in brackets. */
    public String connectionString() {
        return listener + "://" + address();
    }

    /** Returns {@code host:port}, IPv6 in brackets. */
    public String address() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
