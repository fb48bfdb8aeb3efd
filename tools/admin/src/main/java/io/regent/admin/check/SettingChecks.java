package io.regent.admin.check;

import io.regent.broker.cluster.controller.LocalControllerNode;
import io.regent.broker.config.AuthorizerKeys;
import io.regent.broker.config.SynonymBug;
import io.regent.controller.election.Fitness;
import io.regent.controller.port.BrokerSurvey;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.transaction.TransactionLogConfigs;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.config.ServerLogConfigs;

/**
 * Compares the settings by which this node would decide as the controller, refuse requests or create internal topics,
 * with those of the brokers. Pure.
 */
final class SettingChecks {

    private static final String UNSET = "unset";
    private static final String UNCLEAN = ReplicationConfigs.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG;
    private static final String AUTHORIZER = ServerConfigs.AUTHORIZER_CLASS_NAME_CONFIG;
    private static final String POLICY = ServerLogConfigs.CREATE_TOPIC_POLICY_CLASS_NAME_CONFIG;
    private static final String ALTER_POLICY = ServerLogConfigs.ALTER_CONFIG_POLICY_CLASS_NAME_CONFIG;

    /**
     * @param decides what the key controls, as a phrase for the message
     * @param isHarmful whether this value would lose data or protection, in a cluster where no broker has it
     */
    private record Setting(String key, String decides, Predicate<String> isHarmful) {
        Setting(String key, String decides) {
            this(key, decides, value -> false);
        }
    }

    private static final List<Setting> SETTINGS = List.of(
            new Setting(UNCLEAN, "whether a replica that lacks records may become the leader", "true"::equals),
            new Setting(ServerConfigs.DELETE_TOPIC_ENABLE_CONFIG, "whether topics can be deleted", "true"::equals),
            new Setting(ServerLogConfigs.AUTO_CREATE_TOPICS_ENABLE_CONFIG, "whether topics are auto-created"),
            new Setting(POLICY, "which new topics are refused"),
            new Setting(ReplicationConfigs.DEFAULT_REPLICATION_FACTOR_CONFIG, "how many replicas a new topic has"),
            new Setting(ServerLogConfigs.NUM_PARTITIONS_CONFIG, "how many partitions a new topic has"),
            new Setting(
                    ReplicationConfigs.AUTO_LEADER_REBALANCE_ENABLE_CONFIG,
                    "whether leaders move back to their preferred replicas"),
            new Setting(
                    ReplicationConfigs.LEADER_IMBALANCE_PER_BROKER_PERCENTAGE_CONFIG,
                    "at what imbalance leaders move back"),
            new Setting(
                    ReplicationConfigs.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS_CONFIG, "how often leaders move back"));

    /** Clients send requests to nodes of any role, so one node without these plug-ins is a way around them. */
    private static final List<Setting> OF_ANY_ROLE = List.of(
            new Setting(AUTHORIZER, "which requests are allowed", UNSET::equals),
            new Setting(ALTER_POLICY, "which changes of settings are refused"));

    /**
     * A node of any role creates such a topic, and Kafka's brokers cannot coordinate with another number of partitions
     * than their own.
     */
    private static final SortedMap<String, String> PARTITION_KEYS = new TreeMap<>(Map.of(
            Topic.GROUP_METADATA_TOPIC_NAME, GroupCoordinatorConfig.OFFSETS_TOPIC_PARTITIONS_CONFIG,
            Topic.TRANSACTION_STATE_TOPIC_NAME, TransactionLogConfigs.TRANSACTIONS_TOPIC_PARTITIONS_CONFIG));

    private SettingChecks() {}

    /** Unclean elections come first. */
    static List<Finding> of(Observation seen) {
        if (seen.brokers().isEmpty()) {
            return List.of();
        }
        List<BrokerSurvey> described = seen.surveys().values().stream()
                .filter(survey -> !survey.settings().isEmpty())
                .toList();
        List<Finding> findings = new ArrayList<>();
        if (!described.isEmpty()) {
            relevant(seen).forEach(setting -> compare(setting, seen, described).ifPresent(findings::add));
        }
        // The survey's own findings name the brokers that did not describe their settings.
        if (seen.config().hasControllerRole()
                && findings.isEmpty()
                && described.size() == seen.brokers().size()) {
            findings.add(new Finding(
                    "settings-same",
                    Level.INFO,
                    "As the controller, this node would decide by the same settings as the brokers.",
                    Optional.empty(),
                    List.of(),
                    ""));
        }
        return List.copyOf(findings);
    }

    /** Names the brokers of Apache Kafka that a change with any tool would make forget a setting. */
    static List<Finding> forgottenByKafka(Collection<BrokerSurvey> surveys) {
        Map<SynonymBug, List<Integer>> brokers = new LinkedHashMap<>();
        for (BrokerSurvey survey : surveys) {
            if (SynonymBug.affects(survey::lacks)) {
                SynonymBug.with(survey.settings())
                        .ifPresent(bug -> brokers.computeIfAbsent(bug, first -> new ArrayList<>())
                                .add(survey.id()));
            }
        }
        return brokers.entrySet().stream()
                .map(each -> Findings.ofNodes(
                        "kafka-forgets-setting",
                        Level.WARNING,
                        each.getValue(),
                        "A dynamic change of any default of topics may make the brokers " + each.getValue() + " "
                                + each.getKey().consequence() + ".",
                        "Set " + each.getKey().remedy()
                                + " for them, with \"regent config set\" or in server.properties."))
                .toList();
    }

    private static List<Setting> relevant(Observation seen) {
        List<Setting> settings = new ArrayList<>(seen.config().hasControllerRole() ? SETTINGS : List.of());
        settings.addAll(OF_ANY_ROLE);
        PARTITION_KEYS.forEach((topic, key) -> {
            if (seen.image().flatMap(image -> image.topic(topic)).isEmpty()) {
                settings.add(new Setting(key, "how many partitions " + topic + " is created with"));
            }
        });
        return settings;
    }

    private static Optional<Finding> compare(Setting setting, Observation seen, List<BrokerSurvey> described) {
        String key = setting.key();
        if (key.equals(UNCLEAN) && seen.image().isEmpty()) {
            return Optional.of(Findings.notChecked(key, "its dynamic values were not loaded"));
        }
        Optional<String> dynamic = seen.image()
                .filter(image -> key.equals(UNCLEAN))
                .map(image -> image.brokerConfig().get(key));
        String own = comparable(key, dynamic.orElseGet(() -> configured(seen, key)));
        SortedMap<String, List<Integer>> byValue = new TreeMap<>();
        described.forEach(survey -> byValue.computeIfAbsent(
                        comparable(key, survey.setting(key).orElse("")), value -> new ArrayList<>())
                .add(survey.id()));
        String theirs = describe(byValue);
        boolean isShared = byValue.remove(own) != null;
        if (byValue.isEmpty()) {
            return Optional.empty();
        }
        String where = dynamic.isPresent() ? " with \"regent config set\", since this node's value is dynamic." : ".";
        // Scripts rely on the exit code, which a difference has never changed for a broker-only node.
        boolean isError = !isShared
                && seen.config().hasControllerRole()
                && (setting.isHarmful().test(own) || disqualifies(key, seen, described));
        return Optional.of(new Finding(
                isShared ? "setting-mixed" : Fitness.SETTING_DIFFERS,
                isError ? Level.ERROR : Level.WARNING,
                key + ", which decides " + setting.decides() + ", is " + own + " on this node, and " + theirs + ".",
                Optional.of(key),
                byValue.values().stream().flatMap(List::stream).toList(),
                (isShared || byValue.size() > 1 ? "Give all nodes the same value" : "Give this node the brokers' value")
                        + where));
    }

    /** Whether the running node would let others be the controller because of this key. */
    private static boolean disqualifies(String key, Observation seen, List<BrokerSurvey> described) {
        return LocalControllerNode.protections(seen.config()).entrySet().stream()
                .filter(own -> own.getKey().key().equals(key) && own.getKey().disqualifies())
                .anyMatch(own -> own.getKey().isMissing(own.getValue(), described));
    }

    private static String configured(Observation seen, String key) {
        Object value = seen.config().get(key);
        return value instanceof Class<?> plugin ? plugin.getName() : Objects.toString(value, "");
    }

    /** The same text for values that mean the same. */
    private static String comparable(String key, String value) {
        String text = value.trim();
        if (text.isEmpty()) {
            return UNSET;
        }
        if (key.equals(AUTHORIZER) || key.equals(POLICY) || key.equals(ALTER_POLICY)) {
            return text.equals(AuthorizerKeys.REMOVED) ? AuthorizerKeys.BUILT_IN : text;
        }
        return text.toLowerCase(Locale.ROOT);
    }

    private static String describe(Map<String, List<Integer>> byValue) {
        return byValue.entrySet().stream()
                .map(each -> each.getKey() + " on the brokers "
                        + each.getValue().stream().sorted().toList())
                .collect(Collectors.joining(" and "));
    }
}
