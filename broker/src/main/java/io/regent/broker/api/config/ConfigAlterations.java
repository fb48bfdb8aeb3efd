package io.regent.broker.api.config;

import com.google.common.collect.Maps;
import io.regent.broker.config.ConfigStore;
import io.regent.broker.config.DynamicConfig;
import io.regent.broker.config.StoredPasswords;
import io.regent.broker.group.settings.GroupSettings;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.metadata.TopicMetadata;
import io.regent.broker.plugin.Policies;
import io.regent.metadata.znode.ConfigZnode;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.metadata.znode.GroupConfigZnode;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Alters the dynamic configuration of a topic, of a group, of this broker or of all brokers, after validating the
 * result as a whole.
 *
 * <p>Any thread may call it; no call blocks. As in Kafka's ZooKeeper mode, each broker writes changes to ZooKeeper
 * itself.
 */
public record ConfigAlterations(
        int brokerId,
        MetadataCache metadata,
        ConfigStore store,
        DynamicConfig config,
        TopicConfigs topics,
        GroupSettings groups,
        Policies policies,
        OtherBrokers others) {

    /** Checks a change of the settings for all brokers against the other brokers. */
    public interface OtherBrokers {
        /** The result fails if the change would harm one of them. */
        CompletableFuture<Void> check(Map<String, String> before, Map<String, String> after);
    }

    /** What a request wants for one resource. */
    interface Alteration {
        /** The keys and values as the request has them. */
        Map<String, String> requested();

        /** Computes the new overrides from the current ones, with the definitions of this type of resource. */
        Map<String, String> apply(Map<String, String> before, Function<String, Optional<ConfigKey>> definitions);
    }

    /** Replaces all overrides, as AlterConfigs does. */
    record Replacement(Map<String, String> requested) implements Alteration {
        @Override
        public Map<String, String> apply(
                Map<String, String> before, Function<String, Optional<ConfigKey>> definitions) {
            return requested;
        }

        /** Only the keys, since values may be passwords. */
        @Override
        public String toString() {
            return "Replacement" + requested.keySet();
        }
    }

    /**
     * Alters a topic's overrides.
     *
     * @return fails with Kafka's exceptions: INVALID_CONFIG for a bad key or value, UNKNOWN_TOPIC_OR_PARTITION, ...
     */
    CompletableFuture<Void> ofTopic(String name, Alteration alteration, boolean validateOnly) {
        if (name.isEmpty()) {
            throw new InvalidRequestException("Default topic resources are not allowed.");
        }
        metadata.requireTopic(name);
        UnaryOperator<Map<String, String>> change = before -> alteration.apply(
                before, key -> Optional.ofNullable(LogConfig.configKeys().get(key)));
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
        return store.read(EntityType.TOPICS, name)
                .thenCompose(stored -> topics.tieringFor(Stream.of(stored, alteration.requested())))
                .thenCompose(tiering -> alter(
                        EntityType.TOPICS,
                        name,
                        before -> {
                            Map<String, String> after = change.apply(before);
                            topics.validate(before, after, hostsOf(name), tiering);
                            return after;
                        },
                        after -> policies.check(resource, alteration.requested(), after),
                        validateOnly));
    }

    private Set<Integer> hostsOf(String topic) {
        return metadata.current().topic(topic).stream()
                .flatMap(TopicMetadata::partitions)
                .flatMap(partition -> partition.replicas().stream())
                .collect(Collectors.toSet());
    }

    /**
     * Alters the overrides of a group, which need not exist.
     *
     * @return fails with INVALID_CONFIG for a bad key or value
     */
    CompletableFuture<Void> ofGroup(String name, Alteration alteration, boolean validateOnly) {
        if (name.isEmpty()) {
            throw new InvalidRequestException("Default group resources are not allowed.");
        }
        Map<String, ConfigKey> keys = groups.keys();
        UnaryOperator<Map<String, String>> change = stored -> {
            Map<String, String> after =
                    alteration.apply(GroupConfigZnode.overrides(stored), key -> Optional.ofNullable(keys.get(key)));
            groups.validate(after);
            return GroupConfigZnode.stored(name, after);
        };
        // The interface of policies is that of Kafka 3.9, which has no type for groups.
        ConfigResource resource = new ConfigResource(ConfigResource.Type.UNKNOWN, name);
        return alter(
                EntityType.GROUPS,
                GroupConfigZnode.name(name),
                change,
                after -> policies.check(resource, alteration.requested(), after),
                validateOnly);
    }

    /**
     * The policy sees the result once and in advance, since the store may repeat a change, on a thread that must not
     * block.
     */
    private CompletableFuture<Void> alter(
            EntityType type,
            String name,
            UnaryOperator<Map<String, String>> change,
            Consumer<Map<String, String>> policy,
            boolean validateOnly) {
        if (!validateOnly && !policies.checksConfigs()) {
            return write(type, name, change);
        }
        CompletableFuture<Void> allowed = store.read(type, name)
                .thenAcceptAsync(before -> policy.accept(change.apply(before)), policies.executor());
        return validateOnly ? allowed : allowed.thenCompose(done -> write(type, name, change));
    }

    /**
     * Alters the configuration of this broker, or of all brokers if the name is empty.
     *
     * @return fails with INVALID_REQUEST (as in Kafka) for a key that cannot be altered or a value that cannot be
     */
    CompletableFuture<Void> ofBroker(String name, Alteration alteration, boolean validateOnly) {
        boolean perBroker = !name.isEmpty();
        if (perBroker) {
            requireThisBroker(name, brokerId);
        }
        String entity = perBroker ? Integer.toString(brokerId) : ConfigZnode.DEFAULT_ENTITY;
        StoredPasswords passwords = config.passwords();
        UnaryOperator<Map<String, String>> change = before -> {
            Map<String, String> after = alteration.apply(before, config.keys()::definition);
            config.check(before, after, perBroker);
            return after;
        };
        // Plug-ins, files and encryption take their time here, since the store may repeat a change, on a thread that
        // must not block.
        CompletableFuture<Map<String, String>> allowed = store.read(EntityType.BROKERS, entity)
                .thenComposeAsync(
                        stored -> {
                            Map<String, String> before = passwords.decrypt(stored);
                            Map<String, String> after = change.apply(before);
                            config.checkWithPlugins(before, after, perBroker);
                            policies.check(
                                    new ConfigResource(ConfigResource.Type.BROKER, name),
                                    alteration.requested(),
                                    after);
                            return perBroker
                                    ? CompletableFuture.completedFuture(after)
                                    : checkDefaults(before, after).thenApply(safe -> after);
                        },
                        policies.executor());
        if (validateOnly) {
            return allowed.thenApply(after -> null);
        }
        return allowed.thenComposeAsync(
                after -> {
                    Map<String, String> encrypted = passwords.encrypt(Maps.filterKeys(
                            after,
                            key -> StoredPasswords.isPassword(key)
                                    && alteration.requested().containsKey(key)));
                    if (perBroker) {
                        config.reloadFiles(after);
                    }
                    return write(EntityType.BROKERS, entity, stored -> {
                        var _ = change.apply(passwords.decrypt(stored));
                        Map<String, String> result = new TreeMap<>(alteration.apply(stored, config.keys()::definition));
                        result.putAll(encrypted);
                        return result;
                    });
                },
                policies.executor());
    }

    private CompletableFuture<Void> checkDefaults(Map<String, String> before, Map<String, String> after) {
        CompletableFuture<Void> ofBrokers = others.check(before, after);
        return compactsByDefault(after) && !compactsByDefault(before)
                ? ofBrokers
                        .thenCompose(safe -> store.all(EntityType.TOPICS))
                        .thenAccept(TopicConfigs::checkDefaultCompaction)
                : ofBrokers;
    }

    private static boolean compactsByDefault(Map<String, String> defaults) {
        return defaults.getOrDefault(ServerLogConfigs.LOG_CLEANUP_POLICY_CONFIG, "")
                .contains(TopicConfig.CLEANUP_POLICY_COMPACT);
    }

    private CompletableFuture<Void> write(EntityType type, String name, UnaryOperator<Map<String, String>> change) {
        return store.change(type, name, change).thenApply(overrides -> null);
    }

    /** @throws InvalidRequestException when a resource names another broker, or none */
    static void requireThisBroker(String name, int brokerId) {
        int named;
        try {
            named = Integer.parseInt(name);
        } catch (NumberFormatException e) {
            throw new InvalidRequestException("Broker id must be an integer, but it is: " + name);
        }
        if (named != brokerId) {
            throw new InvalidRequestException("Unexpected broker id, expected " + brokerId + ", but received " + name);
        }
    }
}
