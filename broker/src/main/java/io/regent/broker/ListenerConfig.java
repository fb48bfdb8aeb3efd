package io.regent.broker;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.network.SocketServerConfigs;
import org.apache.kafka.server.config.ReplicationConfigs;

/**
 * A broker's listeners: the addresses that it binds and advertises, and the inter-broker listener, by Kafka's rules.
 *
 * <p>Immutable, and parsed by pure functions that open no socket. The caller supplies the canonical host name if it is
 * needed. Errors are collected as messages that contain the key.
 *
 * @param bound one endpoint for each listener; an empty host means all interfaces
 * @param advertised the endpoints for clients and other brokers; hosts are never empty
 */
public record ListenerConfig(
        List<Endpoint> bound,
        List<Endpoint> advertised,
        ListenerName interBroker,
        Map<ListenerName, SecurityProtocol> protocols) {

    /** The raw values in server.properties; null if a key is not set. */
    record Source(
            String listeners,
            String advertisedListeners,
            String protocolMap,
            String interBrokerListenerName,
            String interBrokerProtocol) {}

    private static final Pattern ENDPOINT =
            Pattern.compile("(?<name>[^:/]+)://\\[?(?<host>[0-9a-zA-Z:%._\\-]*)]?:(?<port>-?[0-9]+)");
    private static final int MAX_PORT = 65_535;

    public ListenerConfig {
        bound = List.copyOf(bound);
        advertised = List.copyOf(advertised);
        protocols = Map.copyOf(protocols);
    }

    /**
     * Returns the endpoint that is bound for this listener.
     *
     * @throws IllegalArgumentException if there is no such listener
     */
    public Endpoint boundFor(ListenerName name) {
        return bound.stream()
                .filter(endpoint -> nameOf(endpoint).equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no listener " + name.value()));
    }

    public static ListenerName nameOf(Endpoint endpoint) {
        return new ListenerName(endpoint.listenerName().orElseThrow());
    }

    /**
     * Parses and validates the listeners. Adds a message to {@code problems} for each error, and returns null if there
     * is any.
     */
    static ListenerConfig parse(Source source, Supplier<String> canonicalHostName, List<String> problems) {
        int before = problems.size();
        Map<ListenerName, SecurityProtocol> protocols = parseProtocolMap(source.protocolMap(), problems);
        String listenersKey = SocketServerConfigs.LISTENERS_CONFIG;
        List<Endpoint> bound = parseEndpoints(listenersKey, source.listeners(), protocols, problems);
        checkBound(bound, source.listeners(), problems);
        List<Endpoint> advertised = source.advertisedListeners() == null
                ? bound
                : parseEndpoints(
                        SocketServerConfigs.ADVERTISED_LISTENERS_CONFIG,
                        source.advertisedListeners(),
                        protocols,
                        problems);
        checkAdvertised(advertised, bound, source, problems);
        ListenerName interBroker = interBroker(source, problems);
        if (problems.size() == before) {
            checkInterBroker(interBroker, advertised, source, problems);
        }
        if (problems.size() > before) {
            return null;
        }
        return new ListenerConfig(bound, withHosts(advertised, canonicalHostName), interBroker, protocols);
    }

    private static Map<ListenerName, SecurityProtocol> parseProtocolMap(String text, List<String> problems) {
        String key = SocketServerConfigs.LISTENER_SECURITY_PROTOCOL_MAP_CONFIG;
        Map<ListenerName, SecurityProtocol> protocols = new HashMap<>();
        for (String entry : split(text)) {
            int colon = entry.lastIndexOf(':');
            if (colon <= 0) {
                problems.add(key + ": '" + entry + "' is not of the form listener:protocol");
                continue;
            }
            ListenerName name =
                    ListenerName.normalised(entry.substring(0, colon).trim());
            String protocol = entry.substring(colon + 1).trim().toUpperCase(Locale.ROOT);
            if (!SecurityProtocol.names().contains(protocol)) {
                problems.add(key + ": listener " + name.value() + " has the unknown security protocol '" + protocol
                        + "'; the known protocols are " + new TreeSet<>(SecurityProtocol.names()));
            } else {
                protocols.put(name, SecurityProtocol.forName(protocol));
            }
        }
        return protocols;
    }

    private static List<Endpoint> parseEndpoints(
            String key, String text, Map<ListenerName, SecurityProtocol> protocols, List<String> problems) {
        List<Endpoint> endpoints = new ArrayList<>();
        Set<ListenerName> names = new HashSet<>();
        for (String entry : split(text)) {
            Matcher matcher = ENDPOINT.matcher(entry);
            if (!matcher.matches()) {
                problems.add(key + ": '" + entry + "' is not of the form LISTENER_NAME://host:port");
                continue;
            }
            ListenerName name = ListenerName.normalised(matcher.group("name"));
            SecurityProtocol protocol = protocols.get(name);
            if (!names.add(name)) {
                problems.add(key + ": each listener must have a different name, but " + name.value()
                        + " occurs more than once in '" + text + "'");
            }
            if (protocol == null) {
                problems.add(key + ": no security protocol is defined for listener " + name.value() + " in "
                        + SocketServerConfigs.LISTENER_SECURITY_PROTOCOL_MAP_CONFIG);
            }
            String host = matcher.group("host");
            int port = port(key, entry, matcher.group("port"), problems);
            endpoints.add(new Endpoint(name.value(), protocol, host, port));
        }
        if (endpoints.isEmpty() && split(text).isEmpty()) {
            problems.add(key + ": at least one listener must be defined");
        }
        return endpoints;
    }

    private static int port(String key, String entry, String digits, List<String> problems) {
        try {
            int port = Integer.parseInt(digits);
            if (port < 0 && key.equals(SocketServerConfigs.ADVERTISED_LISTENERS_CONFIG)) {
                // A negative advertised port stands for the bound port, like port 0.
                return 0;
            }
            if (port >= 0 && port <= MAX_PORT) {
                return port;
            }
        } catch (NumberFormatException tooManyDigits) {
            // This error is reported below, like any other port that is out of range.
        }
        problems.add(key + ": the port of '" + entry + "' is not between 0 and " + MAX_PORT);
        return 0;
    }

    private static void checkBound(List<Endpoint> bound, String text, List<String> problems) {
        Map<Integer, List<Endpoint>> byPort =
                bound.stream().filter(endpoint -> endpoint.port() != 0).collect(Collectors.groupingBy(Endpoint::port));
        byPort.forEach((port, endpoints) -> {
            if (endpoints.size() > 1 && !isOneOfEachIpVersion(endpoints)) {
                problems.add(SocketServerConfigs.LISTENERS_CONFIG
                        + ": each listener must have a different port, unless one has an IPv4 and the other an IPv6 "
                        + "address, but port " + port + " occurs " + endpoints.size() + " times in '" + text + "'");
            }
        });
    }

    /** The one case in which two listeners may share a port: they bind to different IP stacks. */
    private static boolean isOneOfEachIpVersion(List<Endpoint> endpoints) {
        long ipv6 = endpoints.stream().filter(e -> e.host().contains(":")).count();
        long ipv4 = endpoints.stream()
                .filter(e -> e.host().matches("\\d{1,3}(\\.\\d{1,3}){3}"))
                .count();
        return endpoints.size() == 2 && ipv4 == 1 && ipv6 == 1;
    }

    private static void checkAdvertised(
            List<Endpoint> advertised, List<Endpoint> bound, Source source, List<String> problems) {
        boolean explicit = source.advertisedListeners() != null;
        String key = explicit ? SocketServerConfigs.ADVERTISED_LISTENERS_CONFIG : SocketServerConfigs.LISTENERS_CONFIG;
        Set<String> boundNames = names(bound);
        for (Endpoint endpoint : advertised) {
            String name = endpoint.listenerName().orElseThrow();
            if (endpoint.host().equals("0.0.0.0")) {
                problems.add(key + ": listener " + name + " would advertise the address " + endpoint.host()
                        + ", which no client can connect to; set " + SocketServerConfigs.ADVERTISED_LISTENERS_CONFIG
                        + " to a routable address");
            }
            if (!boundNames.contains(name)) {
                problems.add(key + ": listener " + name + " is advertised but not among the listeners " + boundNames);
            }
        }
    }

    private static ListenerName interBroker(Source source, List<String> problems) {
        boolean protocolSet = source.interBrokerProtocol() != null;
        if (source.interBrokerListenerName() == null) {
            String protocol = protocolSet ? source.interBrokerProtocol() : SecurityProtocol.PLAINTEXT.name;
            return new ListenerName(protocol.trim().toUpperCase(Locale.ROOT));
        }
        if (protocolSet) {
            problems.add(ReplicationConfigs.INTER_BROKER_LISTENER_NAME_CONFIG + " and "
                    + ReplicationConfigs.INTER_BROKER_SECURITY_PROTOCOL_CONFIG + " cannot both be set");
        }
        return new ListenerName(source.interBrokerListenerName().toUpperCase(Locale.ROOT));
    }

    private static void checkInterBroker(
            ListenerName interBroker, List<Endpoint> advertised, Source source, List<String> problems) {
        Set<String> names = names(advertised);
        if (!names.contains(interBroker.value())) {
            String key = source.interBrokerProtocol() == null
                    ? ReplicationConfigs.INTER_BROKER_LISTENER_NAME_CONFIG
                    : ReplicationConfigs.INTER_BROKER_SECURITY_PROTOCOL_CONFIG;
            problems.add(key + ": " + interBroker.value()
                    + " is not an advertised listener; the advertised listeners are " + names);
        }
    }

    /** Returns why this listener cannot serve the control plane, or empty if it can. */
    Optional<String> controlPlaneProblem(ListenerName controlPlane) {
        String prefix = SocketServerConfigs.CONTROL_PLANE_LISTENER_NAME_CONFIG + ": " + controlPlane.value();
        if (!names(advertised).contains(controlPlane.value())) {
            return Optional.of(
                    prefix + " is not an advertised listener; the advertised listeners are " + names(advertised));
        }
        return controlPlane.equals(interBroker)
                ? Optional.of(prefix + " is the inter-broker listener; name another one, or remove the key")
                : Optional.empty();
    }

    private static List<Endpoint> withHosts(List<Endpoint> advertised, Supplier<String> canonicalHostName) {
        return advertised.stream()
                .map(endpoint -> endpoint.host().isEmpty()
                        ? new Endpoint(
                                endpoint.listenerName().orElseThrow(),
                                endpoint.securityProtocol(),
                                canonicalHostName.get(),
                                endpoint.port())
                        : endpoint)
                .toList();
    }

    private static Set<String> names(List<Endpoint> endpoints) {
        return endpoints.stream()
                .map(endpoint -> endpoint.listenerName().orElseThrow())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static List<String> split(String text) {
        List<String> parts = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            if (!part.isBlank()) {
                parts.add(part.trim());
            }
        }
        return parts;
    }
}
