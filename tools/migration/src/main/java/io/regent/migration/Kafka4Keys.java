package io.regent.migration;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import io.regent.broker.BrokerConfig;
import io.regent.broker.config.DynamicKeys;
import io.regent.migration.StepReport.Kind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * How the configuration keys of Kafka 4.4 differ from those of Kafka 2.8 to 3.9 and of Regent. Whether the translated
 * settings are valid is for {@link InstalledKafka} to say. Pure.
 */
final class Kafka4Keys {
    private static final List<String> DROPPED_PREFIXES =
            List.of("zookeeper.", "authorizer.zookeeper.", "password.encoder.", "regent.");

    private static final Set<String> DROPPED = Set.of(
            "advertised.host.name",
            "advertised.port",
            "alter.config.policy.kraft.compatibility.enable",
            "auto.include.jmx.reporter",
            "broker.id.generation.enable",
            "control.plane.listener.name",
            "controlled.shutdown.max.retries",
            "controlled.shutdown.retry.backoff.ms",
            "eligible.leader.replicas.enable",
            "group.coordinator.new.enable",
            "group.share.enable",
            "group.share.max.groups",
            "host.name",
            "inter.broker.protocol.version",
            "leader.imbalance.per.broker.percentage",
            "log.message.downconversion.enable",
            "log.message.format.version",
            "message.downconversion.enable",
            "message.format.version",
            "metadata.log.segment.min.bytes",
            "offsets.commit.required.acks",
            "port",
            "quota.consumer.default",
            "quota.producer.default",
            "reserved.broker.max.id");

    private static final Map<String, List<String>> RENAMED = Map.of(
            "broker.id",
            List.of("node.id"),
            "delegation.token.master.key",
            List.of("delegation.token.secret.key"),
            "metrics.jmx.blacklist",
            List.of("metrics.jmx.exclude"),
            "metrics.jmx.whitelist",
            List.of("metrics.jmx.include"),
            "log.message.timestamp.difference.max.ms",
            List.of("log.message.timestamp.before.max.ms", "log.message.timestamp.after.max.ms"),
            "message.timestamp.difference.max.ms",
            List.of("message.timestamp.before.max.ms", "message.timestamp.after.max.ms"));

    private static final long MIN_SEGMENT_BYTES = 1024 * 1024;

    /** For internal topics, Kafka's parser accepts sizes with which their creation fails later. */
    private static final Pattern SEGMENT_SIZE =
            Pattern.compile("((log|offsets\\.topic|transaction\\.state\\.log)\\.)?segment\\.bytes");

    private static final Map<String, String> DEFAULTS = Map.of(
            "log.message.timestamp.after.max.ms", "1 hour instead of no limit: later timestamps are rejected",
            "num.recovery.threads.per.data.dir", "2 instead of 1",
            "broker.session.timeout.ms", "a dead broker is noticed after 9 s",
            "group.coordinator.threads", "4 instead of 1",
            "remote.log.manager.thread.pool.size", "2 instead of 10",
            "producer.id.expiration.ms", "1 day; 7 days before Kafka 3.4",
            "transaction.partition.verification.enable", "true; no verification before Kafka 3.6");

    private static final Pattern CLASS_KEY =
            Pattern.compile(".*\\.(class|class\\.name|reporters)|security\\.providers");

    private Kafka4Keys() {}

    /** The settings of a topic for Kafka 4, sorted. */
    static SortedMap<String, String> ofTopic(String topic, Map<String, String> settings, StepReport report) {
        Map<String, ConfigDef.ConfigKey> definitions = LogConfig.configKeys();
        SortedMap<String, String> result = translate("topics", settings, key -> !definitions.containsKey(key), report);
        check("topic " + topic, result, definitions, report);
        return result;
    }

    /** The dynamic settings of brokers for Kafka 4, sorted. */
    static SortedMap<String, String> ofBroker(String owner, Map<String, String> settings, StepReport report) {
        SortedMap<String, String> result = translate(owner, settings, key -> false, report);
        check(owner, result, BrokerConfig.definitions(), report);
        return result;
    }

    /** Unknown keys stay, since plug-ins may read them. */
    static SortedMap<String, String> ofProperties(Map<String, String> settings, StepReport report) {
        return translate("the properties", settings, key -> false, report);
    }

    /** Checks the finished properties, and lists the new defaults that they leave in force. */
    static void checkProperties(Map<String, String> resolved, StepReport report) {
        check("the properties", resolved, Map.of(), report);
        Maps.filterKeys(DEFAULTS, key -> !resolved.containsKey(key))
                .forEach((key, note) -> report.change(key, Kind.DEFAULT, note));
    }

    private static SortedMap<String, String> translate(
            String place, Map<String, String> settings, Predicate<String> isUnknown, StepReport report) {
        SortedMap<String, String> result = new TreeMap<>(settings);
        settings.forEach((key, value) -> {
            if (RENAMED.containsKey(key)) {
                result.remove(key);
                RENAMED.get(key).forEach(successor -> result.putIfAbsent(successor, value));
                report.change(key, Kind.RENAMED, "to " + String.join(" and ", RENAMED.get(key)) + ", in " + place);
            } else if (DROPPED.contains(key)
                    || DROPPED_PREFIXES.stream().anyMatch(key::startsWith)
                    || isUnknown.test(key)) {
                result.remove(key);
                report.change(key, Kind.DROPPED, "from " + place);
            }
        });
        return result;
    }

    private static void check(
            String owner,
            Map<String, String> settings,
            Map<String, ConfigDef.ConfigKey> definitions,
            StepReport report) {
        settings.forEach((key, value) -> {
            objection(key, value, definitions)
                    .ifPresent(why -> report.add(Problem.SETTING_INVALID, key + " in " + owner + " (" + why + ")"));
            if (key.equals("unclean.leader.election.enable") && Boolean.parseBoolean(value.strip())) {
                report.add(Problem.UNCLEAN_ELECTION, owner);
            }
            if (CLASS_KEY.matcher(key).matches()
                    && !list(value).stream().allMatch(name -> name.startsWith("org.apache.kafka."))) {
                report.add(Problem.PLUGIN, key);
            }
            if (key.contains("sasl.oauthbearer.") && key.endsWith(".endpoint.url")) {
                report.add(Problem.OAUTH_URL, key);
            }
        });
    }

    /** Regent ignores an invalid dynamic value, but Kafka 4 may fail on it. */
    private static Optional<String> objection(String key, String value, Map<String, ConfigDef.ConfigKey> definitions) {
        try {
            ConfigDef.ConfigKey definition = definitions.get(key);
            if (definition != null && definition.type != ConfigDef.Type.CLASS) {
                DynamicKeys.checkValue(key, value, definition);
            }
            return SEGMENT_SIZE.matcher(key).matches() && Long.parseLong(value.strip()) < MIN_SEGMENT_BYTES
                    ? Optional.of("less than " + MIN_SEGMENT_BYTES)
                    : Optional.empty();
        } catch (ConfigException | NumberFormatException e) {
            return Optional.of("not a valid value");
        }
    }

    /** The entries of a value that is a list. */
    static List<String> list(String value) {
        return Splitter.on(',').trimResults().omitEmptyStrings().splitToList(value);
    }
}
