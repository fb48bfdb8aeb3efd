package io.regent.testkit;

import java.util.Map;

/** The properties of brokers that a cluster sets itself. */
final class OwnProperties {
    private static final String LISTENERS = "every broker listens on 127.0.0.1; choose the ports with firstPort(...)";
    private static final String LOGS = "the logs are in a directory that is deleted when the cluster closes";

    private static final Map<String, String> REASONS = Map.of(
            "broker.id",
            "the brokers are numbered from 1 on",
            "node.id",
            "the brokers are numbered from 1 on",
            "listeners",
            LISTENERS,
            "advertised.listeners",
            LISTENERS,
            "log.dir",
            LOGS,
            "log.dirs",
            LOGS,
            "zookeeper.connect",
            "use zookeeper(...)");

    private OwnProperties() {}

    /** @throws IllegalArgumentException if the cluster sets this property itself */
    static void requireOther(String key) {
        String reason = REASONS.get(key);
        if (reason != null) {
            throw new IllegalArgumentException("the cluster sets " + key + " itself: " + reason);
        }
    }
}
