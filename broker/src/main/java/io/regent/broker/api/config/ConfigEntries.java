package io.regent.broker.api.config;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import io.regent.broker.config.ConfigLayers;
import io.regent.broker.config.DynamicConfig;
import io.regent.broker.config.DynamicKeys;
import io.regent.broker.config.UnappliedSetting;
import io.regent.broker.group.settings.GroupKeys;
import io.regent.broker.group.settings.GroupSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Builds the entries of DescribeConfigs responses: each key with its value, the value's source, and its synonyms, the
 * values that would apply without it (KIP-226).
 *
 * <p>Any thread may call it. Values of passwords and of unknown keys are never shown. The entries may be shared, and
 * must not be changed.
 */
public final class ConfigEntries {
    /** The source of a value that is set for a group. The enum of Kafka 3.9 lacks it. */
    private static final byte GROUP_CONFIG = 8;

    private static final List<ConfigKey> TOPIC_KEYS = new TreeMap<>(LogConfig.configKeys())
            .values().stream().filter(key -> !key.internalConfig).toList();

    private final DynamicConfig config;
    private final DynamicKeys keys;
    private final TopicConfigs topics;
    private final GroupSettings groups;
    private volatile Derived derived;

    /** What follows from one state of the broker's configuration. Each part is computed when it is first needed. */
    private final class Derived {
        private final ConfigLayers layers;
        private final Map<String, List<DescribeConfigsSynonym>> synonyms = new ConcurrentHashMap<>();
        private final Supplier<List<DescribeConfigsResourceResult>> inForce = Suppliers.memoize(() -> inForce(this));

        Derived(ConfigLayers layers) {
            this.layers = layers;
        }

        List<DescribeConfigsSynonym> synonymsOf(String brokerKey) {
            return synonyms.computeIfAbsent(brokerKey, key -> brokerSynonyms(layers, key));
        }
    }

    public ConfigEntries(DynamicConfig config, TopicConfigs topics, GroupSettings groups) {
        this.config = config;
        this.keys = config.keys();
        this.topics = topics;
        this.groups = groups;
    }

    @SuppressWarnings("ReferenceEquality") // Each change of the configuration creates new layers.
    private Derived current() {
        ConfigLayers layers = config.layers();
        Derived last = derived;
        if (last == null || last.layers != layers) {
            last = new Derived(layers);
            derived = last;
        }
        return last;
    }

    /** All keys of a topic with these overrides, by name. */
    List<DescribeConfigsResourceResult> ofTopic(Map<String, String> overrides) {
        Map<String, ?> values = topics.resolve(overrides);
        Derived broker = current();
        return TOPIC_KEYS.stream()
                .map(key -> topicEntry(broker, key, values.get(key.name), overrides.containsKey(key.name)))
                .toList();
    }

    private DescribeConfigsResourceResult topicEntry(Derived broker, ConfigKey key, Object value, boolean overridden) {
        List<DescribeConfigsSynonym> synonyms = new ArrayList<>();
        String text = shown(value, Optional.of(key.type));
        if (overridden) {
            synonyms.add(synonym(key.name, text, ConfigSource.TOPIC_CONFIG));
        }
        String brokerKey = ServerTopicConfigSynonyms.TOPIC_CONFIG_SYNONYMS.get(key.name);
        if (brokerKey != null) {
            synonyms.addAll(broker.synonymsOf(brokerKey));
        }
        return entry(key.name, text, Optional.of(key.type), synonyms)
                .setReadOnly(false)
                .setDocumentation(key.documentation);
    }

    /** As {@link #ofTopic}, for the response of CreateTopics. */
    public List<CreatableTopicConfigs> ofNewTopic(Map<String, String> overrides) {
        return ofTopic(overrides).stream()
                .map(entry -> new CreatableTopicConfigs()
                        .setName(entry.name())
                        .setValue(entry.value())
                        .setReadOnly(entry.readOnly())
                        .setConfigSource(entry.configSource())
                        .setIsSensitive(entry.isSensitive()))
                .toList();
    }

    /** All keys of a group with these overrides, by name. Internal keys are shown only if they are set. */
    List<DescribeConfigsResourceResult> ofGroup(Map<String, String> overrides) {
        List<DescribeConfigsResourceResult> entries = new ArrayList<>();
        new TreeMap<>(groups.keys()).forEach((name, key) -> {
            DescribeConfigsResourceResult entry = groupEntry(key, Optional.ofNullable(overrides.get(name)));
            if (!key.internalConfig || entry.configSource() != ConfigSource.DEFAULT_CONFIG.id()) {
                entries.add(entry);
            }
        });
        return entries;
    }

    private DescribeConfigsResourceResult groupEntry(ConfigKey key, Optional<String> override) {
        Object value = override.map(given -> ConfigDef.parseType(key.name, given, key.type))
                .orElse(key.defaultValue);
        String text = shown(value, Optional.of(key.type));
        List<DescribeConfigsSynonym> synonyms = new ArrayList<>();
        if (override.isPresent()) {
            synonyms.add(new DescribeConfigsSynonym()
                    .setName(key.name)
                    .setValue(text)
                    .setSource(GROUP_CONFIG));
        }
        synonyms.addAll(current().synonymsOf(groups.brokerKey(key.name)));
        return entry(key.name, text, Optional.of(key.type), synonyms).setDocumentation(key.documentation);
    }

    /** All keys of this broker, by name. */
    List<DescribeConfigsResourceResult> ofBroker() {
        return withRefused(current().inForce.get(), UnappliedSetting.Scope.BROKER, ConfigSource.DYNAMIC_BROKER_CONFIG);
    }

    private List<DescribeConfigsResourceResult> inForce(Derived broker) {
        ConfigLayers layers = broker.layers;
        Collection<String> names = new TreeSet<>(layers.effective().originals().keySet());
        keys.shown().forEach(key -> names.add(key.name));
        Map<String, Object> values = new HashMap<>(layers.effective().originals());
        values.putAll(layers.effective().nonInternalValues());
        GroupKeys.NEWER_DEFAULTS.forEach(values::putIfAbsent);
        return names.stream()
                .map(name -> brokerEntry(name, brokerValue(layers, name, values.get(name)), broker.synonymsOf(name)))
                .toList();
    }

    /**
     * Shows each stored value that the broker has refused, and leaves the value in force to the synonyms. Tools that
     * use AlterConfigs write back what they have read, and would otherwise drop the key or store its safe value.
     */
    private List<DescribeConfigsResourceResult> withRefused(
            List<DescribeConfigsResourceResult> inForce, UnappliedSetting.Scope scope, ConfigSource source) {
        Map<String, String> refused = config.refusedValues(scope);
        if (refused.isEmpty()) {
            return inForce;
        }
        Map<String, DescribeConfigsResourceResult> entries =
                new TreeMap<>(Maps.uniqueIndex(inForce, DescribeConfigsResourceResult::name));
        refused.forEach((name, stored) -> {
            List<DescribeConfigsSynonym> synonyms = new ArrayList<>(
                    entries.containsKey(name) ? entries.get(name).synonyms() : List.of());
            if (synonyms.isEmpty() || synonyms.getFirst().source() != source.id()) {
                synonyms.addFirst(synonym(name, null, source));
            }
            entries.put(name, brokerEntry(name, isSensitive(typeOf(name)) ? null : stored, synonyms));
        });
        return List.copyOf(entries.values());
    }

    /** As in Kafka, a dynamic value in one unit hides those of server.properties in the others. */
    private String brokerValue(ConfigLayers layers, String name, Object value) {
        String finest = name.equals(ServerLogConfigs.LOG_FLUSH_SCHEDULER_INTERVAL_MS_CONFIG)
                ? ServerLogConfigs.LOG_FLUSH_INTERVAL_MS_CONFIG
                : DynamicKeys.synonyms(name).get(0);
        boolean hidden = !finest.equals(name) && layers.dynamic(finest).isPresent();
        return shown(hidden ? keys.definition(name).orElseThrow().defaultValue : value, typeOf(name));
    }

    /** The keys of the dynamic configuration of all brokers, by name. */
    List<DescribeConfigsResourceResult> ofAllBrokers() {
        ConfigLayers layers = config.layers();
        List<DescribeConfigsResourceResult> entries = new ArrayList<>();
        new TreeMap<>(layers.ofCluster())
                .forEach((name, value) -> entries.add(brokerEntry(
                        name,
                        isSensitive(typeOf(name)) ? null : value,
                        brokerSynonyms(layers, name).stream()
                                .filter(synonym -> synonym.source() == ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG.id())
                                .toList())));
        return withRefused(entries, UnappliedSetting.Scope.CLUSTER, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
    }

    private DescribeConfigsResourceResult brokerEntry(
            String name, String value, List<DescribeConfigsSynonym> synonyms) {
        return entry(name, value, typeOf(name), synonyms)
                .setReadOnly(!keys.isDynamic(name))
                .setDocumentation(keys.definition(name)
                        .filter(known -> keys.isFixed(name))
                        .map(known -> known.documentation)
                        .orElse(null));
    }

    /**
     * The values of the key and its synonyms in order of precedence: by layer, and within a layer the finer unit first.
     * Synonyms before the first value of the key itself are left out, as in Kafka.
     */
    private List<DescribeConfigsSynonym> brokerSynonyms(ConfigLayers layers, String key) {
        List<String> names = DynamicKeys.synonyms(key);
        List<DescribeConfigsSynonym> synonyms = new ArrayList<>();
        addSynonyms(synonyms, names, layers.ofBroker(), ConfigSource.DYNAMIC_BROKER_CONFIG);
        addSynonyms(synonyms, names, layers.ofCluster(), ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
        addSynonyms(synonyms, names, layers.fixed().originalsStrings(), ConfigSource.STATIC_BROKER_CONFIG);
        for (String name : names) {
            keys.definition(name)
                    .filter(known -> keys.isFixed(name) && known.hasDefault() && known.defaultValue != null)
                    .map(known -> shown(GroupKeys.defaultOf(known), Optional.of(known.type)))
                    .ifPresent(value -> synonyms.add(synonym(name, value, ConfigSource.DEFAULT_CONFIG)));
        }
        return synonyms.stream()
                .dropWhile(synonym -> !synonym.name().equals(key))
                .toList();
    }

    private void addSynonyms(
            List<DescribeConfigsSynonym> synonyms, List<String> names, Map<String, String> layer, ConfigSource source) {
        for (String name : names) {
            if (layer.containsKey(name)) {
                synonyms.add(synonym(name, isSensitive(typeOf(name)) ? null : layer.get(name), source));
            }
        }
    }

    private Optional<ConfigDef.Type> typeOf(String brokerKey) {
        // Kafka does not define this key, and so hides it. It is no secret, and "regent acl" needs it. A dynamic value
        // stays hidden, because the authorizer does not follow it.
        if (brokerKey.equals(StandardAuthorizer.ALLOW_EVERYONE_IF_NO_ACL_IS_FOUND_CONFIG)
                && config.layers().dynamic(brokerKey).isEmpty()) {
            return Optional.of(ConfigDef.Type.BOOLEAN);
        }
        return keys.definition(brokerKey).map(key -> key.type);
    }

    private DescribeConfigsResourceResult entry(
            String name, String value, Optional<ConfigDef.Type> type, List<DescribeConfigsSynonym> synonyms) {
        byte source = synonyms.isEmpty()
                ? ConfigSource.DEFAULT_CONFIG.id()
                : synonyms.get(0).source();
        return new DescribeConfigsResourceResult()
                .setName(name)
                .setValue(value)
                .setConfigSource(source)
                .setIsSensitive(isSensitive(type))
                .setConfigType(type.map(known -> ConfigType.valueOf(known.name()))
                        .orElse(ConfigType.UNKNOWN)
                        .id())
                .setSynonyms(synonyms);
    }

    private static DescribeConfigsSynonym synonym(String name, String value, ConfigSource source) {
        return new DescribeConfigsSynonym().setName(name).setValue(value).setSource(source.id());
    }

    private static boolean isSensitive(Optional<ConfigDef.Type> type) {
        return type.isEmpty() || type.get() == ConfigDef.Type.PASSWORD;
    }

    private static String shown(Object value, Optional<ConfigDef.Type> type) {
        if (isSensitive(type)) {
            return null;
        }
        return value instanceof String text ? text : ConfigDef.convertToString(value, type.get());
    }
}
