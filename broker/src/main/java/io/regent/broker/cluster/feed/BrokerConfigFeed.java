package io.regent.broker.cluster.feed;

import io.regent.broker.config.DynamicConfig;
import io.regent.broker.log.SafeValues;
import io.regent.metadata.znode.ConfigZnode;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;

/** Applies dynamic configuration, of this broker and of all brokers, to the broker's {@link DynamicConfig}. */
final class BrokerConfigFeed implements EntityConfigCache.Listener {
    private final String brokerId;
    private final DynamicConfig config;
    private final Map<String, Map<String, String>> stored;

    /** @param stored the current overrides by broker id, and those for all brokers */
    BrokerConfigFeed(int brokerId, DynamicConfig config, Map<String, Map<String, String>> stored) {
        this.brokerId = Integer.toString(brokerId);
        this.config = config;
        this.stored = new ConcurrentHashMap<>(stored);
        apply();
    }

    @Override
    public Optional<Set<String>> names() {
        return Optional.of(Set.of(ConfigZnode.DEFAULT_ENTITY, brokerId));
    }

    @Override
    public void configured(String name, Map<String, String> overrides) {
        stored.put(name, overrides);
        apply();
    }

    @Override
    public void unreadable(String name, Optional<Map<String, String>> lastKnown) {
        configured(name, SafeValues.ofUnreadable(lastKnown, ServerTopicConfigSynonyms.TOPIC_CONFIG_SYNONYMS::get));
    }

    private void apply() {
        config.update(
                stored.getOrDefault(ConfigZnode.DEFAULT_ENTITY, Map.of()), stored.getOrDefault(brokerId, Map.of()));
    }
}
