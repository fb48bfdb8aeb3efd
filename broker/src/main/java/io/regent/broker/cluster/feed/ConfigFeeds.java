package io.regent.broker.cluster.feed;

import com.google.common.collect.Maps;
import io.regent.broker.BrokerConfig;
import io.regent.broker.cluster.ClusterConnection;
import io.regent.broker.cluster.InitialState;
import io.regent.broker.cluster.StartupCalls;
import io.regent.broker.cluster.TieringTraces;
import io.regent.broker.cluster.VersionedConfig;
import io.regent.broker.cluster.VersionedConfigReader;
import io.regent.broker.config.ConfigStore;
import io.regent.broker.config.DynamicConfig;
import io.regent.broker.config.StoredPasswords;
import io.regent.broker.config.UnappliedSetting;
import io.regent.broker.group.settings.GroupSettings;
import io.regent.broker.log.manager.LogManager;
import io.regent.broker.metadata.MetadataCache;
import io.regent.broker.quota.ClientQuotas;
import io.regent.common.HealthFinding;
import io.regent.metadata.TieredTopics;
import io.regent.metadata.znode.ConfigZnode.EntityType;
import io.regent.zk.cluster.EntityConfigs;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.apache.kafka.server.util.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the parts of a broker up to date with the configuration in ZooKeeper: broker settings, topics, groups, quotas
 * and credentials.
 *
 * <p>Set up by the thread that starts the broker. After {@link #start} it reacts to changes on its own.
 */
public final class ConfigFeeds {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigFeeds.class);

    /** How often configuration that could not be read is read again. */
    private static final long RETRY_MS = 5_000;

    private static final HealthFinding.Kind UNAPPLIED =
            new HealthFinding.Kind("setting-unapplied", "{} cannot apply {}; until that is corrected or deleted, {}");

    private static final HealthFinding.Kind MISSING = new HealthFinding.Kind(
            "znode-missing",
            "znode /config/topics/TOPIC is missing, so brokers that have restarted suspend retention and compaction;"
                    + " set all of the topic's settings again with \"regent topic alter\"");

    private final ClusterConnection cluster;
    private final InitialState initial;
    private final VersionedConfigReader reads;
    private final ConfigReader reader;
    private final Executor executor;
    private final List<EntityConfigCache> feeds = new CopyOnWriteArrayList<>();
    private volatile Optional<TopicConfigFeed> topicFeed = Optional.empty();

    /** @param executor runs the updates one after the other */
    public ConfigFeeds(ClusterConnection cluster, InitialState initial, Executor executor) {
        this.cluster = cluster;
        this.initial = initial;
        this.executor = executor;
        this.reads = new VersionedConfigReader(cluster.session(), cluster.clusterId());
        this.reader = ConfigReader.of(reads, executor);
    }

    /**
     * Applies dynamic configuration of this broker and of all brokers, now and after each change.
     *
     * @throws ConfigException if a listener would open with weaker security than is stored
     */
    public void brokerSettings(int brokerId, DynamicConfig config) {
        Map<String, Map<String, String>> stored = new HashMap<>();
        initial.brokerConfigs().forEach((name, found) -> stored.put(name, found.overrides()));
        EntityConfigCache feed =
                new EntityConfigCache(EntityType.BROKERS, reader, new BrokerConfigFeed(brokerId, config, stored));
        feed.add(initial.brokerConfigs());
        initial.brokerEntities().stream()
                .filter(name -> !stored.containsKey(name))
                .forEach(feed::markUnreadable);
        feeds.add(feed);
        for (UnappliedSetting setting : config.unapplied()) {
            if (setting.weakensListener()) {
                throw new ConfigException("Cannot apply " + setting.text()
                        + ". Without it, a listener may admit other clients. Set it in server.properties, and run \"regent config delete --broker "
                        + brokerId + " " + setting.key() + " --zookeeper ADDRESS --execute\"");
            }
        }
    }

    /** Names the stored settings that decide deletion, durability or access, and are not applied. It never blocks. */
    public List<HealthFinding> warnings(String node, DynamicConfig config, boolean hasLogs) {
        Map<UnappliedSetting, List<String>> topics = new LinkedHashMap<>();
        config.critical(hasLogs).forEach(setting -> topics.put(setting, List.of()));
        topicFeed.ifPresent(feed -> topics.putAll(feed.critical()));
        return topics.keySet().stream()
                .map(setting -> UNAPPLIED
                        .of(node, setting.text(), setting.consequence())
                        .withTopics(topics.get(setting)))
                .distinct()
                .toList();
    }

    /** Names the existing topics whose configuration somebody has removed. It never blocks. */
    public List<HealthFinding> missingConfigs(MetadataCache metadata) {
        List<String> topics = topicFeed.stream()
                .flatMap(feed -> feed.cache().absent().stream())
                .filter(metadata.current()::contains)
                .toList();
        return topics.isEmpty() ? List.of() : List.of(MISSING.of().withTopics(topics));
    }

    /** Replaces this broker's stored passwords that are encrypted with {@code password.encoder.old.secret}. Blocks. */
    public void encryptPasswordsAgain(int brokerId, StoredPasswords passwords, ConfigStore store) {
        String name = Integer.toString(brokerId);
        VersionedConfig stored = initial.brokerConfigs().get(name);
        Map<String, String> replacements = stored == null ? Map.of() : passwords.replacements(stored.overrides());
        if (!replacements.isEmpty()) {
            StartupCalls.await(store.change(
                    EntityType.BROKERS,
                    name,
                    values -> Maps.transformValues(values, value -> replacements.getOrDefault(value, value))));
            LOG.info(
                    "Encrypted {} stored passwords with the new secret; password.encoder.old.secret can be removed",
                    replacements.size());
        }
    }

    /** Applies quotas and SCRAM credentials. What is set for users is in force when this returns. */
    public void clients(ClientQuotas quotas, CredentialProvider credentials) {
        EntityConfigCache users = new EntityConfigCache(
                EntityType.USERS, reader, new UserFeed(new ClientQuotaFeed(EntityType.USERS, quotas), credentials));
        users.apply(initial.userConfigs());
        feeds.add(users);
        for (EntityType type : List.of(EntityType.CLIENTS, EntityType.IPS)) {
            EntityConfigCache feed = new EntityConfigCache(type, reader, new ClientQuotaFeed(type, quotas));
            feed.readAllLater();
            feeds.add(feed);
        }
    }

    /**
     * Applies the overrides of groups. Those of the start are in force when this returns. It may be called after
     * {@link #start}.
     */
    public void groupSettings(GroupSettings settings) {
        EntityConfigCache feed = new EntityConfigCache(EntityType.GROUPS, reader, new EntityConfigCache.Listener() {
            @Override
            public Optional<Set<String>> names() {
                return Optional.empty();
            }

            @Override
            public void configured(String name, Map<String, String> stored) {
                settings.configure(name, stored);
            }
        });
        feed.apply(initial.groupConfigs());
        feeds.add(feed);
        // The feed has missed the notifications so far.
        feed.readAllLater();
        feed.retry();
    }

    public TopicConfigFeed topicSettings(LogManager logs, BrokerConfig config, MetadataCache metadata) {
        boolean wasTiered = TieringTraces.inCluster(config, initial.topics().contains(TieredTopics.METADATA_TOPIC));
        TopicConfigFeed topics = new TopicConfigFeed(
                ConfigReader.of(reads, Runnable::run),
                reader,
                executor,
                cluster::isConnected,
                () -> wasTiered || metadata.current().contains(TieredTopics.METADATA_TOPIC),
                logs);
        topics.cache().add(initial.topicConfigs());
        initial.topics().stream()
                .filter(name -> !initial.topicConfigs().containsKey(name))
                .forEach(topics.cache()::markUnreadable);
        topicFeed = Optional.of(topics);
        feeds.add(topics.cache());
        return topics;
    }

    /** Follows the settings of all announced topics. The supplier may be called by any thread. */
    public Supplier<TopicSettingsSnapshot> allTopicSettings(MetadataCache metadata, DynamicConfig config) {
        TopicSettingsMirror mirror = new TopicSettingsMirror(metadata, reader, executor);
        config.addListener(
                now -> mirror.setDefaultMinIsr(now.effective().getInt(ServerLogConfigs.MIN_IN_SYNC_REPLICAS_CONFIG)));
        metadata.addListener(mirror);
        feeds.add(mirror.cache());
        return mirror::current;
    }

    /** Starts to watch for changes. Those since {@link InitialState#read} are still reported. */
    public void start(Scheduler scheduler) {
        feeds.forEach(EntityConfigCache::retry);
        Runnable readAllLater = () -> feeds.forEach(EntityConfigCache::readAllLater);
        new EntityConfigs(cluster.session()).watch(entity -> feeds.forEach(feed -> feed.changed(entity)), readAllLater);
        // Notifications that were deleted while there was no session are never reported.
        cluster.session().addListener(handle -> readAllLater.run());
        var _ = scheduler.schedule(
                "missing-configs", () -> feeds.forEach(EntityConfigCache::retry), RETRY_MS, RETRY_MS);
    }
}
