package io.regent.metadata;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The features that Regent supports (KIP-584). Each is either off or at level 1. */
public enum Feature {
    /** The consumer group protocol (KIP-848). */
    GROUP("group.version", "consumer"),
    /** The streams group protocol (KIP-1071). */
    STREAMS("streams.version", "streams");

    /** The level of a feature that is enabled. */
    public static final short LEVEL = 1;

    /** Which brokers can read the groups' records after the last feature has been disabled. */
    public static final String WAY_BACK = "Apache Kafka 3.4.1 and newer may return now."
            + " Older versions would lose offsets or fail to load them: they may return only after compaction has removed the new records"
            + " and their tombstones from __consumer_offsets (see docs/reference/features.md).";

    private final String key;
    private final String groupType;

    Feature(String key, String groupType) {
        this.key = key;
        this.groupType = groupType;
    }

    public static Optional<Feature> byKey(String key) {
        return Stream.of(values()).filter(feature -> feature.key.equals(key)).findFirst();
    }

    /** What a node lists in its registration. Kafka 2.8 cannot parse a range that begins with 0. */
    public static Map<String, BrokerRegistration.FeatureRange> supported() {
        Map<String, BrokerRegistration.FeatureRange> ranges = new TreeMap<>();
        for (Feature feature : values()) {
            ranges.put(feature.key, new BrokerRegistration.FeatureRange(LEVEL, LEVEL));
        }
        return ranges;
    }

    /** The name in requests and znodes. */
    public String key() {
        return key;
    }

    /** The type of its groups in ListGroups, which is also the clients' {@code group.protocol}. */
    public String groupType() {
        return groupType;
    }

    public boolean isSupportedBy(BrokerRegistration node) {
        BrokerRegistration.FeatureRange range = node.features().get(key);
        return range != null && range.min() <= LEVEL && LEVEL <= range.max();
    }

    @Override
    public String toString() {
        return key;
    }
}
