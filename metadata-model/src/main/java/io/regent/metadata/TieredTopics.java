package io.regent.metadata;

import java.util.Map;

/**
 * Recognizes the topics that use Apache Kafka's tiered storage (KIP-405). Their older records may exist only in a
 * remote store, which Regent's brokers cannot read. Pure.
 */
public final class TieredTopics {
    /** The topic's key that switches tiering on. It has no default among the keys of brokers. */
    public static final String KEY = "remote.storage.enable";

    /** The key with which a broker of Kafka has tiered storage. */
    public static final String BROKER_KEY = "remote.log.storage.system.enable";

    /** The ordinary topic in which Kafka's brokers keep the index of all remote segments. */
    public static final String METADATA_TOPIC = "__remote_log_metadata";

    private TieredTopics() {}

    /** Whether a topic with these settings is tiered. As in Kafka, the value's case and outer spaces do not matter. */
    public static boolean isTiered(Map<String, String> topicConfig) {
        String value = topicConfig.get(KEY);
        return value != null && Boolean.parseBoolean(value.trim());
    }
}
