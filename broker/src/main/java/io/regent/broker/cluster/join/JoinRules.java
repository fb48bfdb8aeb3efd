package io.regent.broker.cluster.join;

import io.regent.broker.cluster.TieredReplicaRule;
import io.regent.broker.cluster.join.StoredFacts.LogDir;
import io.regent.broker.cluster.join.StoredFacts.Trace;
import io.regent.broker.log.manager.TopicOverrides;
import io.regent.broker.security.token.DelegationTokens;
import io.regent.controller.port.BrokerSurvey;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import io.regent.metadata.TieredTopics;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.metadata.properties.MetaPropertiesVersion;
import org.apache.kafka.server.config.DelegationTokenManagerConfigs;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.config.ServerLogConfigs;

/**
 * Finds what a cluster uses and this node lacks. The start and {@code regent check} both call it. Pure.
 *
 * <p>An error refuses the start, so it needs evidence of harm. Whatever may merely be left over from an earlier set-up
 * is a warning.
 *
 * <p>A starting node applies these rules before it opens a log, and {@code regent check} applies the same ones. A
 * starting controller-only node skips those about topics. Only the check asks the running brokers for their record
 * format. A stopped cluster does not show whether its protocol was 2.8 or 3.0. ACLs and tokens are found only in the
 * cluster's own ZooKeeper, and only if the node may list them.
 */
public final class JoinRules {
    private static final String RECORD_FORMAT = "message.format.version";

    private final StoredFacts facts;
    private final List<Finding> findings = new ArrayList<>();

    private JoinRules(StoredFacts facts) {
        this.facts = facts;
    }

    public static List<Finding> of(StoredFacts facts) {
        JoinRules rules = new JoinRules(facts);
        rules.checkTieredStorage();
        rules.checkMigration();
        rules.checkAcls();
        rules.checkTokens();
        if (facts.config().hasBrokerRole()) {
            rules.checkTieredReplicas();
            rules.checkDirectories();
            rules.findings.addAll(ReplicaRules.of(facts));
            rules.checkProtocol();
            rules.checkRecordFormats();
        }
        return List.copyOf(rules.findings);
    }

    private void checkTieredStorage() {
        List<String> tiered = facts.topicsWith(TieredTopics::isTiered);
        if (tiered.isEmpty() && !facts.topics().containsKey(TieredTopics.METADATA_TOPIC)) {
            return;
        }
        boolean isBroker = facts.config().hasBrokerRole();
        if (!tiered.isEmpty() && !facts.has(Trace.TIERED_STORAGE)) {
            add(
                    "tiered-storage",
                    isBroker ? Level.WARNING : Level.INFO,
                    TieredTopics.KEY,
                    "These topics have " + TieredTopics.KEY + "=true, but this node finds no sign of tiered storage: "
                            + Finding.some(tiered) + ". Regent's brokers serve them like other topics, but its"
                            + " controller does not move such a topic from Kafka's brokers to them.",
                    "If no broker has ever had tiered storage, remove the key with: regent topic alter TOPIC"
                            + " --delete-config " + TieredTopics.KEY);
            return;
        }
        add(
                "tiered-storage",
                isBroker ? Level.WARNING : Level.INFO,
                TieredTopics.KEY,
                (tiered.isEmpty()
                                ? "This cluster has been set up for tiered storage, but no topic uses it."
                                : "These topics use tiered storage: " + Finding.some(tiered) + ".")
                        + " Regent's controller and commands can create, change, move and delete tiered topics."
                        + " Regent's brokers cannot host their replicas, but can host those of all other topics.",
                isBroker ? "Keep enough brokers of Kafka for all replicas of tiered topics." : "");
    }

    private void checkTieredReplicas() {
        if (!facts.has(Trace.TIERED_STORAGE)) {
            return;
        }
        findings.addAll(TieredReplicaRule.findings(
                facts.nodeId(),
                facts.assignedTiered(),
                facts.logDirs().stream().flatMap(dir -> dir.logs().stream()).collect(Collectors.toSet()),
                facts.logDirs().stream().allMatch(dir -> dir.version().isEmpty())));
    }

    private void checkMigration() {
        if (facts.has(Trace.METADATA_COPIED_TO_KRAFT)) {
            add(
                    "kraft-has-metadata",
                    Level.WARNING,
                    BrokerSurvey.MIGRATION,
                    "The znode /migration says that KRaft has copied this cluster's metadata. If that migration was"
                            + " finished, the metadata in ZooKeeper is outdated.",
                    "If it was abandoned, stop the KRaft controllers and delete /migration; otherwise do not run this node.");
        }
    }

    /**
     * A directory in KRaft's format also remains after a migration that was properly abandoned, which includes deleting
     * its znode.
     */
    private void checkDirectories() {
        List<Path> ofKRaft = facts.logDirs().stream()
                .filter(dir -> dir.version().equals(Optional.of(MetaPropertiesVersion.V1)))
                .map(LogDir::path)
                .toList();
        if (ofKRaft.isEmpty()) {
            return;
        }
        boolean isMigrated = facts.has(Trace.METADATA_COPIED_TO_KRAFT);
        add(
                "log-dir-kraft",
                isMigrated ? Level.ERROR : Level.WARNING,
                ServerLogConfigs.LOG_DIRS_CONFIG,
                "These log directories are formatted for KRaft: " + Finding.some(ofKRaft)
                        + ". If KRaft has changed replicas or settings without ZooKeeper, this broker could delete records.",
                "Run Kafka in KRaft mode on them, unless ZooKeeper's metadata is current; in that case "
                        + (isMigrated
                                ? "stop the KRaft controllers and delete the znode /migration."
                                : "set version=0 and rename node.id to broker.id in their meta.properties."));
    }

    /** An empty value is the operator's consent, with which a rolling restart can remove the authorizer. */
    private void checkAcls() {
        String key = ServerConfigs.AUTHORIZER_CLASS_NAME_CONFIG;
        if (facts.has(Trace.ACLS) && !facts.config().given().containsKey(key)) {
            add(
                    "acls-not-enforced",
                    Level.ERROR,
                    key,
                    "The cluster has ACLs, but this node has no authorizer, so it would allow every request.",
                    "Set " + key
                            + " as on the other brokers. If the ACLs are obsolete, set that key to an empty value.");
        }
    }

    private void checkTokens() {
        String key = DelegationTokenManagerConfigs.DELEGATION_TOKEN_SECRET_KEY_CONFIG;
        if (facts.has(Trace.TOKENS)
                && DelegationTokens.secretKey(facts.config()).isEmpty()) {
            add(
                    "tokens-not-accepted",
                    Level.WARNING,
                    key,
                    "The cluster has delegation tokens, but this node has no secret for them, so it refuses their logins.",
                    "Set " + key + " as on the other brokers, unless the tokens are obsolete.");
        }
    }

    /** Running brokers report their version, but a stopped cluster shows it only in its znodes. */
    private void checkProtocol() {
        String key = BrokerSurvey.PROTOCOL_VERSION;
        if (facts.has(Trace.TOPICS_WITHOUT_IDS)) {
            add(
                    "old-protocol",
                    Level.WARNING,
                    key,
                    "The topics have no ids, as in a cluster whose " + key + " is below 2.8. Regent's brokers use 3.0"
                            + " or newer, and Kafka does not support a return to an older protocol.",
                    "Upgrade Kafka and its protocol to 3.0 first, or run this node with regent.node.roles=controller."
                            + " If the brokers have that protocol already, remove the key from all controller-only nodes.");
        }
    }

    private void checkRecordFormats() {
        List<String> topics = facts.topicsWith(
                own -> own.containsKey(RECORD_FORMAT) && TopicOverrides.isOldFormat(own.get(RECORD_FORMAT)));
        if (!topics.isEmpty()) {
            add(
                    "old-record-format",
                    Level.WARNING,
                    RECORD_FORMAT,
                    "These topics ask for a record format older than that of Kafka 0.11: " + Finding.some(topics)
                            + ". Their records stay readable, but this broker stores new ones in the newest format,"
                            + " as Kafka 3.0 does, and has to convert them for older consumers.",
                    "Upgrade such consumers, and delete " + RECORD_FORMAT + " from these topics.");
        }
    }

    private void add(String code, Level level, String key, String message, String remedy) {
        findings.add(new Finding(code, level, message, Optional.of(key), List.of(), remedy));
    }
}
