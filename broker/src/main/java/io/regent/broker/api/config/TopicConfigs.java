package io.regent.broker.api.config;

import io.regent.broker.log.manager.LogManagerSettings;
import io.regent.controller.core.event.ErrorCode;
import io.regent.controller.core.event.Outcome;
import io.regent.metadata.TieredTopics;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Validates topic overrides, and resolves them with this broker's defaults.
 *
 * <p>Any thread may call it. No call blocks; callers pass the overrides.
 *
 * @param settings returns the current settings, since defaults can change at run time
 * @param survey asks the brokers about their tiered storage
 */
public record TopicConfigs(Supplier<LogManagerSettings> settings, Supplier<CompletableFuture<TieringSupport>> survey) {

    /** The parsed value of each key for a topic with these overrides. */
    Map<String, Object> resolve(Map<String, String> overrides) {
        return settings.get().topicValues(Utils.mkProperties(overrides));
    }

    /** What the checks of these overrides need to know. The brokers are asked only if a topic is tiered. */
    public CompletableFuture<TieringSupport> tieringFor(Stream<Map<String, String>> overrides) {
        return overrides.anyMatch(TieredTopics::isTiered)
                ? survey.get()
                : CompletableFuture.completedFuture(TieringSupport.NOT_ASKED);
    }

    /** Validates the overrides of a new topic; a refusal names the key. */
    public Outcome check(Map<String, String> overrides, TieringSupport tiering) {
        for (Map.Entry<String, String> override : overrides.entrySet()) {
            if (override.getValue() == null) {
                return refused("Null value not supported for topic config " + override.getKey());
            }
        }
        try {
            validate(Map.of(), overrides, Set.of(), tiering);
            return Outcome.OK;
        } catch (ConfigException | InvalidConfigurationException invalid) {
            return refused(invalid.getMessage());
        }
    }

    /**
     * Checks the new overrides of a topic as a whole.
     *
     * @param hosts the brokers with a replica of the topic
     * @throws ConfigException naming a key and its invalid value
     * @throws InvalidConfigurationException naming an unknown key, or values that cannot be combined
     */
    void validate(Map<String, String> before, Map<String, String> after, Set<Integer> hosts, TieringSupport tiering) {
        tiering.checkSwitch(before, after, hosts);
        Map<String, Object> defaults =
                new HashMap<>(settings.get().defaultLogConfig().originals());
        defaults.putAll(tiering.topicDefaults());
        // These are the checks of a Kafka broker with tiered storage, in ZooKeeper mode.
        LogConfig.validate(Map.of(), Utils.mkProperties(after), defaults, true, true);
    }

    /**
     * Checks that compaction may become the default policy. Kafka ends the tiering of a topic that inherits it.
     *
     * @param topics the overrides of all topics
     */
    static void checkDefaultCompaction(Map<String, Map<String, String>> topics) {
        topics.forEach((name, overrides) -> {
            if (TieredTopics.isTiered(overrides) && !overrides.containsKey(TopicConfig.CLEANUP_POLICY_CONFIG)) {
                throw new InvalidRequestException(
                        "Compaction would end the tiered storage of " + name + ", and lose the records that are only in"
                                + " the remote store. First set cleanup.policy=delete on each tiered topic.");
            }
        });
    }

    private static Outcome refused(String why) {
        return Outcome.refused(ErrorCode.INVALID_CONFIG, why);
    }
}
