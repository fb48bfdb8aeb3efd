package io.regent.broker.config;

import com.google.common.collect.Maps;
import io.regent.broker.log.SafeValues;
import io.regent.broker.log.manager.TopicOverrides;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.network.SocketServerConfigs;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.storage.internals.log.LogConfig;

/** A stored setting that this node does not apply. It lacks the value, which may be secret. Immutable. */
public record UnappliedSetting(Scope scope, String key, Reason reason) {
    public enum Scope {
        BROKER("this node"),
        CLUSTER("all brokers"),
        TOPIC("topics");

        public final String text;

        Scope(String text) {
            this.text = text;
        }
    }

    public enum Reason {
        VARIABLE("variables of config.providers are resolved only in server.properties"),
        INVALID("the value is invalid"),
        NOT_DYNAMIC("the key cannot be set there"),
        UNDECRYPTABLE(StoredPasswords.SECRET + " does not decrypt it"),
        CONFLICT("the resulting configuration would be invalid"),
        UNREADABLE("the znode cannot be parsed"),
        NO_EFFECT("the key is unknown or has no effect");

        public final String text;

        Reason(String text) {
            this.text = text;
        }

        static Reason ofInvalid(String value) {
            if (value.equals(SafeValues.UNREADABLE)) {
                return UNREADABLE;
            }
            return DynamicKeys.hasVariable(value) ? VARIABLE : INVALID;
        }
    }

    /** The keys for which another value may admit clients that the stored one keeps out. */
    private static final Set<String> OF_ADMISSION = Set.of(
            SocketServerConfigs.LISTENER_SECURITY_PROTOCOL_MAP_CONFIG,
            BrokerSecurityConfigs.SSL_CLIENT_AUTH_CONFIG,
            BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG,
            BrokerSecurityConfigs.PRINCIPAL_BUILDER_CLASS_CONFIG,
            SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG,
            SslConfigs.SSL_TRUSTSTORE_CERTIFICATES_CONFIG);

    /** Those of a topic's overrides that its logs do not apply. */
    public static List<UnappliedSetting> ofTopic(Map<String, String> overrides) {
        List<UnappliedSetting> unapplied = new ArrayList<>();
        new TreeMap<>(overrides).forEach((key, value) -> {
            if (!LogConfig.configKeys().containsKey(key)) {
                unapplied.add(new UnappliedSetting(Scope.TOPIC, key, Reason.NO_EFFECT));
            } else if (!TopicOverrides.isValid(key, value)) {
                unapplied.add(new UnappliedSetting(Scope.TOPIC, key, Reason.ofInvalid(value)));
            }
        });
        return unapplied;
    }

    /** Whether the key decides deletion, durability or access on a node with or without logs. */
    public boolean isCritical(boolean hasLogs) {
        boolean decidesRecords = topicKey()
                .filter(SafeValues::isCritical)
                .filter(name -> hasLogs || name.equals(TopicConfig.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG))
                .isPresent();
        return reason != Reason.NO_EFFECT && (decidesRecords || DynamicKeys.decidesAccess(key));
    }

    /** Whether a listener that opens without this setting may admit clients that Kafka would refuse. */
    public boolean weakensListener() {
        return reason == Reason.VARIABLE && OF_ADMISSION.contains(ListenerKey.baseOf(key));
    }

    /** The value that the node uses instead, for the synonym in the finest unit. */
    Optional<String> safeValue() {
        return key.equals(StandardAuthorizer.ALLOW_EVERYONE_IF_NO_ACL_IS_FOUND_CONFIG)
                ? Optional.of("false")
                : topicKey().flatMap(SafeValues::of);
    }

    private Optional<String> topicKey() {
        return scope == Scope.TOPIC
                ? Optional.of(key)
                : Maps.filterValues(
                                ServerTopicConfigSynonyms.TOPIC_CONFIG_SYNONYMS, DynamicKeys.finestSynonym(key)::equals)
                        .keySet()
                        .stream()
                        .findFirst();
    }

    /** Names the setting and the reason. The keys of a znode that cannot be parsed all have the same text. */
    public String text() {
        return (reason == Reason.UNREADABLE ? "the settings" : key) + " as stored for " + scope.text + ", because "
                + reason.text;
    }

    /** Says what a node does about a critical setting until it is corrected. */
    public String consequence() {
        if (reason == Reason.UNREADABLE) {
            return "it suspends retention and compaction";
        }
        if (weakensListener()) {
            return "it refuses to start";
        }
        return safeValue()
                .map(value -> "it uses the safest value, \"" + value + "\"")
                .orElse("it uses the previous value or that of server.properties");
    }
}
