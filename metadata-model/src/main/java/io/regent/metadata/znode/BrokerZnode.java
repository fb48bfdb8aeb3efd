package io.regent.metadata.znode;

import com.fasterxml.jackson.core.JsonGenerator;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.BrokerRegistration.FeatureRange;
import io.regent.metadata.Endpoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * {@code /brokers/ids/N}, ephemeral: a broker's registration. Written in the registration's own version; read in
 * versions 1 (host and port) to 5 (features).
 */
public final class BrokerZnode {

    /** The parent of all registrations. */
    public static final String PARENT = "/brokers/ids";

    /** The version that a broker of Kafka 2.7 and later writes. */
    public static final int CURRENT_VERSION = 5;

    private static final String PLAINTEXT = "PLAINTEXT";
    /**
     * The security protocols that Kafka's brokers know. An endpoint with another protocol cannot be sent to those
     * brokers.
     */
    private static final Set<String> PROTOCOLS = Set.of(PLAINTEXT, "SSL", "SASL_PLAINTEXT", "SASL_SSL");

    private static final int NO_PORT = -1;
    private static final int MAX_PORT = 65535;
    private static final Pattern ENDPOINT = Pattern.compile("([^:/]+)://\\[?([0-9a-zA-Z\\-%._:]*)]?:(-?[0-9]{1,5})");

    private BrokerZnode() {}

    public static String path(int brokerId) {
        return PARENT + "/" + brokerId;
    }

    /**
     * The broker id in the name of a child of {@link #PARENT}.
     *
     * @throws BadZnodeException when the child's name is not a broker id
     */
    public static int brokerId(String child) throws BadZnodeException {
        try {
            int id = Integer.parseInt(child);
            if (id >= 0) {
                return id;
            }
        } catch (NumberFormatException e) {
            throw new BadZnodeException(PARENT + "/" + child, "its name is not a broker id");
        }
        throw new BadZnodeException(PARENT + "/" + child, "its name is not a broker id");
    }

    /**
     * Encodes a registration as Kafka does: the top-level host and port are those of the first PLAINTEXT endpoint, for
     * old clients.
     */
    public static byte[] encode(BrokerRegistration broker) {
        return Json.object(json -> writeFields(json, broker));
    }

    static void writeFields(JsonGenerator json, BrokerRegistration broker) throws IOException {
        Optional<Endpoint> plaintext = broker.endpoints().stream()
                .filter(e -> e.securityProtocol().equals(PLAINTEXT))
                .findFirst();
        if (broker.version() >= 5) {
            writeFeatures(json, broker.features());
        }
        if (broker.version() >= 4) {
            writeProtocols(json, broker.endpoints());
        }
        if (broker.version() >= 2) {
            writeEndpoints(json, broker.endpoints());
        }
        if (broker.version() >= 3 && broker.rack().isPresent()) {
            json.writeStringField("rack", broker.rack().get());
        }
        json.writeNumberField("jmx_port", broker.jmxPort());
        json.writeNumberField("port", plaintext.map(Endpoint::port).orElse(NO_PORT));
        json.writeStringField("host", plaintext.map(Endpoint::host).orElse(null));
        json.writeNumberField("version", broker.version());
        json.writeStringField("timestamp", Long.toString(broker.timestampMs()));
    }

    private static void writeFeatures(JsonGenerator json, Map<String, FeatureRange> features) throws IOException {
        json.writeObjectFieldStart("features");
        for (Map.Entry<String, FeatureRange> feature : new TreeMap<>(features).entrySet()) {
            json.writeObjectFieldStart(feature.getKey());
            json.writeNumberField("min_version", feature.getValue().min());
            json.writeNumberField("max_version", feature.getValue().max());
            json.writeEndObject();
        }
        json.writeEndObject();
    }

    private static void writeProtocols(JsonGenerator json, List<Endpoint> endpoints) throws IOException {
        json.writeObjectFieldStart("listener_security_protocol_map");
        for (Endpoint endpoint : endpoints) {
            json.writeStringField(endpoint.listener(), endpoint.securityProtocol());
        }
        json.writeEndObject();
    }

    private static void writeEndpoints(JsonGenerator json, List<Endpoint> endpoints) throws IOException {
        json.writeArrayFieldStart("endpoints");
        for (Endpoint endpoint : endpoints) {
            json.writeString(endpoint.connectionString());
        }
        json.writeEndArray();
    }

    /**
     * Reads a registration.
     *
     * @param czxid the transaction that created the znode, which becomes the broker epoch
     */
    public static BrokerRegistration decode(int brokerId, byte[] data, long czxid) throws BadZnodeException {
        String path = path(brokerId);
        // Kafka writes null for a missing host, and reads null as absent everywhere.
        Tree tree = Tree.read(path, data).withoutNulls();
        int version = tree.integer("version", 1);
        long timestampMs = tree.has("timestamp") ? tree.numberInText("timestamp") : 0;
        Map<String, FeatureRange> features = features(tree.optionalObject("features"));
        return new BrokerRegistration(
                brokerId,
                czxid,
                endpoints(path, tree, version),
                tree.optionalText("rack"),
                tree.optionalInteger("jmx_port", NO_PORT).orElse(NO_PORT),
                features,
                timestampMs,
                version);
    }

    private static Map<String, FeatureRange> features(Tree named) throws BadZnodeException {
        Map<String, FeatureRange> features = new TreeMap<>();
        for (String name : named.names()) {
            Tree range = named.object(name);
            int min = range.optionalInteger("min_version", 0).orElse(0);
            int max = range.optionalInteger("max_version", 0).orElse(-1);
            if (max < min) {
                throw named.bad(name, "has an invalid version range from " + min + " to " + max);
            }
            features.put(name, new FeatureRange(min, max));
        }
        return features;
    }

    private static List<Endpoint> endpoints(String path, Tree tree, int version) throws BadZnodeException {
        if (version == 1) {
            return List.of(
                    new Endpoint(PLAINTEXT, PLAINTEXT, tree.text("host"), checkedPort(path, tree.integer("port"))));
        }
        List<String> endpoints = tree.texts("endpoints");
        if (endpoints.isEmpty()) {
            throw tree.bad("endpoints", "is missing");
        }
        Map<String, String> protocols =
                tree.optionalObject("listener_security_protocol_map").asTexts();
        List<Endpoint> parsed = new ArrayList<>();
        for (String text : endpoints) {
            parsed.add(endpoint(path, text, protocols));
        }
        if (parsed.stream().map(Endpoint::listener).distinct().count() != parsed.size()) {
            throw tree.bad("endpoints", "names a listener twice: " + endpoints);
        }
        return List.copyOf(parsed);
    }

    private static Endpoint endpoint(String path, String text, Map<String, String> protocols) throws BadZnodeException {
        Matcher match = ENDPOINT.matcher(text);
        if (!match.matches()) {
            throw new BadZnodeException(path, "endpoint '" + text + "' is not LISTENER://host:port");
        }
        String listener = match.group(1).toUpperCase(Locale.ROOT);
        return new Endpoint(
                listener,
                protocol(path, match.group(1), listener, protocols),
                match.group(2),
                checkedPort(path, Integer.parseInt(match.group(3))));
    }

    /** Before version 4 a listener was named after its protocol. */
    private static String protocol(String path, String written, String listener, Map<String, String> protocols)
            throws BadZnodeException {
        String protocol = protocols.isEmpty() ? listener : protocols.getOrDefault(listener, protocols.get(written));
        if (protocol == null) {
            throw new BadZnodeException(path, "listener '" + listener + "' is not in 'listener_security_protocol_map'");
        }
        String known = protocol.toUpperCase(Locale.ROOT);
        if (!PROTOCOLS.contains(known)) {
            throw new BadZnodeException(
                    path, "listener '" + listener + "' has the unknown security protocol '" + protocol + "'");
        }
        return known;
    }

    private static int checkedPort(String path, int value) throws BadZnodeException {
        if (value < 0 || value > MAX_PORT) {
            throw new BadZnodeException(path, "port " + value + " is not between 0 and " + MAX_PORT);
        }
        return value;
    }
}
