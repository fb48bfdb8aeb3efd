package io.regent.broker.plugin;

import io.regent.broker.config.PluginClasses;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/**
 * The operator's rules for new topics (KIP-108) and for changes of configuration (KIP-133).
 *
 * <p>Thread-safe. The policies run on {@link #executor}: a policy may block, or send requests to this very broker.
 */
public final class Policies implements AutoCloseable {
    private static final String OF_TOPICS = ServerLogConfigs.CREATE_TOPIC_POLICY_CLASS_NAME_CONFIG;
    private static final String OF_CONFIGS = ServerLogConfigs.ALTER_CONFIG_POLICY_CLASS_NAME_CONFIG;

    private final Optional<CreateTopicPolicy> ofTopics;
    private final Optional<AlterConfigPolicy> ofConfigs;
    private final boolean showsResults;

    /** The executor's queue is bounded by the requests in flight. The thread starts with the first task. */
    private final ExecutorService executor = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("policies").factory());

    /** @throws ConfigException if a policy cannot be created */
    public Policies(AbstractConfig config) {
        showsResults = config.getBoolean(ServerLogConfigs.ALTER_CONFIG_POLICY_KRAFT_COMPATIBILITY_ENABLE_CONFIG);
        ofTopics = PluginClasses.one(config, OF_TOPICS, CreateTopicPolicy.class)
                .map(policy -> PluginGuard.around(OF_TOPICS, CreateTopicPolicy.class, policy, ConfigException.class));
        ofConfigs = PluginClasses.one(config, OF_CONFIGS, AlterConfigPolicy.class)
                .map(policy -> PluginGuard.around(
                        OF_CONFIGS,
                        AlterConfigPolicy.class,
                        policy,
                        ConfigException.class,
                        IllegalArgumentException.class));
    }

    public Executor executor() {
        return executor;
    }

    public Optional<CreateTopicPolicy> ofTopics() {
        return ofTopics;
    }

    public boolean checksConfigs() {
        return ofConfigs.isPresent();
    }

    /**
     * Validates a change with the AlterConfigPolicy, if configured, and propagates its exception.
     *
     * @param requested the keys and values of the request; the value of a deletion may be null
     * @param after all overrides of the resource after the change
     */
    public void check(ConfigResource resource, Map<String, String> requested, Map<String, String> after) {
        Map<String, String> shown = new HashMap<>(requested);
        if (showsResults) {
            shown.replaceAll((key, value) -> after.get(key));
            // Kafka leaves out the deleted keys of a topic, but not those of a broker.
            shown.values().removeIf(value -> value == null && resource.type() == ConfigResource.Type.TOPIC);
        }
        ofConfigs.ifPresent(policy -> policy.validate(new AlterConfigPolicy.RequestMetadata(resource, shown)));
    }

    @Override
    public void close() {
        executor.shutdownNow();
        ofTopics.ifPresent(policy -> Utils.closeQuietly(policy, "create-topic policy"));
        ofConfigs.ifPresent(policy -> Utils.closeQuietly(policy, "alter-config policy"));
    }
}
