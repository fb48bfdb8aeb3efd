package io.regent.broker;

import com.google.common.base.Splitter;
import io.regent.broker.config.KeysWithoutEffect;
import io.regent.broker.config.ListenerKey;
import io.regent.broker.config.PluginClasses;
import io.regent.broker.config.PropertiesFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.ConfigKey;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.record.CompressionType;
import org.apache.kafka.common.security.auth.KafkaPrincipalBuilder;
import org.apache.kafka.common.security.auth.KafkaPrincipalSerde;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.network.SocketServerConfigs;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.config.KRaftConfigs;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.config.ZkConfigs;
import org.apache.kafka.server.log.remote.storage.RemoteLogManagerConfig;
import org.apache.kafka.server.util.Csv;
import org.apache.kafka.storage.internals.log.CleanerConfig;

/**
 * Finds settings with which a broker starts, although they do nothing or are probably not intended.
 *
 * <p>Apache Kafka refuses some of them. Regent only warns, so that a file that works with 1.3.0 keeps working. Used
 * once, by one thread.
 */
public final class ConfigWarnings {

    private final BrokerConfig config;
    private final List<String> warnings = new ArrayList<>();

    private ConfigWarnings(BrokerConfig config) {
        this.config = config;
    }

    /** Returns the warnings for a configuration. Each warning names its key. */
    public static List<String> of(BrokerConfig config) {
        ConfigWarnings found = new ConfigWarnings(config);
        config.given().forEach(found::checkKey);
        config.ignored()
                .forEach((key, why) -> found.warnings.add(key + " has no effect, and its default applies: " + why));
        found.checkAddresses();
        found.checkSuperUsers();
        found.checkProtocol();
        found.checkAsKafka();
        return found.warnings;
    }

    private void checkKey(String key, String value) {
        if (!config.hasBrokerRole() && isOfTieredStorage(key)) {
            return;
        }
        if (ListenerKey.baseOf(key).equals(BrokerSecurityConfigs.PRINCIPAL_BUILDER_CLASS_CONFIG)) {
            PluginClasses.problem(key, value.trim(), KafkaPrincipalBuilder.class)
                    .filter(why -> !value.trim().equals(DefaultKafkaPrincipalBuilder.class.getName()))
                    .ifPresent(warnings::add);
        }
        ConfigKey definition = BrokerConfig.definitions().get(ListenerKey.baseOf(key));
        if (PropertiesFile.LINE_OF_PEM.matcher(key).matches()) {
            warnings.add(
                    "A line of the file looks like a part of a key or certificate: end all lines of a value but the last with a backslash");
        } else if (PluginClasses.isOfAuthorizer(key)) {
            if (PluginClasses.named(config, ServerConfigs.AUTHORIZER_CLASS_NAME_CONFIG)
                    .isEmpty()) {
                warnings.add(key + " has no effect: " + ServerConfigs.AUTHORIZER_CLASS_NAME_CONFIG
                        + " is not set, so everyone may do everything");
            }
        } else if (definition == null && !PluginClasses.isOfBuiltIn(key)) {
            warnings.add("Unknown configuration key " + key + " has no effect"
                    + (PluginClasses.mayRead(key, config) ? ", unless a plug-in reads it" : ""));
        } else if (definition != null
                && !isOfAdminEndpoint(key)
                && !value.trim().equals(ConfigDef.convertToString(definition.defaultValue, definition.type))) {
            KeysWithoutEffect.reason(key)
                    .or(() -> missingListener(key))
                    .or(() -> missingProtocol(key))
                    .ifPresent(why -> warnings.add(key + " has no effect on a Regent broker: " + why));
        }
    }

    /** A controller-only node may have a copy of the file of a broker with tiered storage. */
    private boolean isOfTieredStorage(String key) {
        return Stream.of(
                        "remote.",
                        "log.local.retention.",
                        config.getString(RemoteLogManagerConfig.REMOTE_STORAGE_MANAGER_CONFIG_PREFIX_PROP),
                        config.getString(RemoteLogManagerConfig.REMOTE_LOG_METADATA_MANAGER_CONFIG_PREFIX_PROP))
                .anyMatch(key::startsWith);
    }

    private boolean isOfAdminEndpoint(String key) {
        return config.getBoolean(RegentConfigs.ADMIN_SSL_ENABLE_CONFIG)
                && (key.startsWith("ssl.")
                        || key.startsWith(RegentConfigs.ADMIN_LISTENER_NAME.configPrefix() + "ssl."));
    }

    private Optional<String> missingListener(String key) {
        List<String> prefixes = config.listeners().stream()
                .map(each -> ListenerConfig.nameOf(each).configPrefix())
                .toList();
        return ListenerKey.parse(key)
                .filter(own -> prefixes.stream().noneMatch(key::startsWith))
                .map(own -> "there is no such listener; the keys of this broker's listeners begin with "
                        + String.join(" or ", prefixes));
    }

    /**
     * Detects an SSL or SASL key that applies to no listener with that protocol. An operator who sets such a key
     * expects protection.
     */
    private Optional<String> missingProtocol(String key) {
        Optional<ListenerKey> own = ListenerKey.parse(key);
        List<String> protocols = config.listeners().stream()
                .filter(each -> own.isEmpty()
                        || key.startsWith(ListenerConfig.nameOf(each).configPrefix()))
                .map(each -> each.securityProtocol().name)
                .toList();
        return Stream.of("SSL", "SASL")
                .filter(layer -> ListenerKey.baseOf(key).startsWith(layer.toLowerCase(Locale.ROOT) + "."))
                .filter(layer -> protocols.stream().noneMatch(protocol -> protocol.contains(layer)))
                .findFirst()
                .map(layer -> (own.isEmpty() ? "no listener in the file uses " : "the listener does not use ") + layer);
    }

    /**
     * Warns if super.users separates principals by commas or spaces. A comma alone is no mistake, since distinguished
     * names contain commas.
     */
    private void checkSuperUsers() {
        for (String entry : Splitter.on(';').trimResults().split(config.given().getOrDefault("super.users", ""))) {
            if (entry.matches(".*[,\\s]User:.*")) {
                warnings.add(
                        "super.users: '" + entry + "' is read as one principal; separate principals with semicolons");
            }
        }
    }

    private void checkAddresses() {
        warnIf(
                config.zookeeperConnect().matches("[^/]*/.*,.*"),
                ZkConfigs.ZK_CONNECT_CONFIG,
                "the chroot contains a comma: everything after the first / is the chroot, so write it once, after the last server");
        if (config.advertisedListeners().stream().anyMatch(each -> each.host().equals("::"))) {
            warnings.add("The address :: is advertised, which no other machine can connect to; set "
                    + SocketServerConfigs.ADVERTISED_LISTENERS_CONFIG);
        }
    }

    /**
     * Warns if a controller-only node has kept the protocol version of a broker's file, which is easily forgotten when
     * the brokers raise theirs. From 3.3 on, the version makes no difference to a controller.
     */
    private void checkProtocol() {
        warnIf(
                !config.hasBrokerRole()
                        && MetadataVersion.fromVersionString(config.interBrokerProtocolVersion())
                                .isLessThan(MetadataVersion.IBP_3_3_IV0),
                ReplicationConfigs.INTER_BROKER_PROTOCOL_VERSION_CONFIG,
                "this controller keeps to that version even after the brokers have raised theirs, and below 2.8 it"
                        + " gives topics no ids; remove the key, so that it follows the brokers");
    }

    private void checkAsKafka() {
        kafkaRefusesIf(
                config.getInt(CleanerConfig.LOG_CLEANER_THREADS_PROP) == 0,
                CleanerConfig.LOG_CLEANER_THREADS_PROP,
                "compaction needs at least one thread");
        kafkaRefusesIf(
                config.getLong(CleanerConfig.LOG_CLEANER_MIN_COMPACTION_LAG_MS_PROP)
                        > config.getLong(CleanerConfig.LOG_CLEANER_MAX_COMPACTION_LAG_MS_PROP),
                CleanerConfig.LOG_CLEANER_MIN_COMPACTION_LAG_MS_PROP,
                "it exceeds " + CleanerConfig.LOG_CLEANER_MAX_COMPACTION_LAG_MS_PROP);
        String codec = GroupCoordinatorConfig.OFFSETS_TOPIC_COMPRESSION_CODEC_CONFIG;
        kafkaRefusesIf(
                Stream.of(CompressionType.values()).noneMatch(type -> type.id == config.getInt(codec)),
                codec,
                "no codec has this number");
        long idleMs = config.getLong(SocketServerConfigs.CONNECTIONS_MAX_IDLE_MS_CONFIG);
        kafkaRefusesIf(
                idleMs >= 0 && idleMs <= config.getInt(SocketServerConfigs.FAILED_AUTHENTICATION_DELAY_MS_CONFIG),
                SocketServerConfigs.CONNECTIONS_MAX_IDLE_MS_CONFIG,
                "it does not exceed " + SocketServerConfigs.FAILED_AUTHENTICATION_DELAY_MS_CONFIG);
        kafkaRefusesIf(
                !KafkaPrincipalSerde.class.isAssignableFrom(
                        config.getClass(BrokerSecurityConfigs.PRINCIPAL_BUILDER_CLASS_CONFIG)),
                BrokerSecurityConfigs.PRINCIPAL_BUILDER_CLASS_CONFIG,
                "the class does not implement KafkaPrincipalSerde");
        for (String key : List.of(ServerConfigs.BROKER_ID_CONFIG, KRaftConfigs.NODE_ID_CONFIG)) {
            kafkaRefusesIf(
                    config.given().containsKey(key) && config.getInt(key) != config.brokerId(),
                    key,
                    "it differs from the broker's id " + config.brokerId());
        }
        for (String key : List.of(
                SocketServerConfigs.CONTROL_PLANE_LISTENER_NAME_CONFIG,
                ReplicationConfigs.REPLICA_SELECTOR_CLASS_CONFIG)) {
            kafkaRefusesIf("".equals(config.getString(key)), key, "it is empty");
        }
        String overrides = SocketServerConfigs.MAX_CONNECTIONS_PER_IP_OVERRIDES_CONFIG;
        kafkaRefusesIf(
                !namesOfMap(overrides).stream().allMatch(Utils::validHostPattern),
                overrides,
                "an entry has an invalid host");
        namesOfMap(SocketServerConfigs.LISTENER_SECURITY_PROTOCOL_MAP_CONFIG);
    }

    /** Reads {@code name:value,name:value} with Kafka's parser, and warns if that fails. */
    private Set<String> namesOfMap(String key) {
        try {
            return Csv.parseCsvMap(config.getString(key)).keySet();
        } catch (IndexOutOfBoundsException e) {
            kafkaRefusesIf(true, key, "an entry is empty");
            return Set.of();
        }
    }

    private void kafkaRefusesIf(boolean condition, String key, String why) {
        warnIf(condition, key, why + "; Apache Kafka would not start with this");
    }

    private void warnIf(boolean condition, String key, String why) {
        if (condition) {
            warnings.add(key + "=" + config.get(key) + ": " + why);
        }
    }
}
