package io.regent.broker.network;

import com.google.common.base.Ascii;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.network.ClientInformation;

/** Bounds the names and versions of client software that become labels of one metric. Any thread may call it. */
final class SoftwareLabels {
    /** Kafka has the same limit for its connections by software. */
    static final int MAX_KINDS = 100;

    private static final int MAX_CHARS = 100;
    private static final ClientInformation OTHER = new ClientInformation("other", "other");

    private final Set<ClientInformation> known = ConcurrentHashMap.newKeySet();

    /** Returns what to count this software as. */
    ClientInformation of(ClientInformation software) {
        var label = new ClientInformation(
                Ascii.truncate(software.softwareName(), MAX_CHARS, ""),
                Ascii.truncate(software.softwareVersion(), MAX_CHARS, ""));
        return known.contains(label) ? label : admit(label);
    }

    private synchronized ClientInformation admit(ClientInformation label) {
        if (known.size() < MAX_KINDS) {
            known.add(label);
        }
        return known.contains(label) ? label : OTHER;
    }

    /** Returns a new map with Kafka's tags, in alphabetical order. */
    static Map<String, String> tagsOf(ClientInformation label) {
        return new TreeMap<>(
                Map.of("clientSoftwareName", label.softwareName(), "clientSoftwareVersion", label.softwareVersion()));
    }
}
