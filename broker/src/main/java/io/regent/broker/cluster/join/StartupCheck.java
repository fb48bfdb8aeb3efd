package io.regent.broker.cluster.join;

import com.google.common.collect.Maps;
import io.regent.broker.BrokerConfig;
import io.regent.broker.StartupException;
import io.regent.broker.cluster.ClusterConnection;
import io.regent.broker.cluster.InitialState;
import io.regent.broker.cluster.VersionedConfig;
import io.regent.broker.log.directory.LogDirList;
import io.regent.broker.log.directory.MissingLogsMarker;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the {@link JoinRules} to a node that starts, before it opens a log or registers. */
public final class StartupCheck {
    private static final Logger LOG = LoggerFactory.getLogger(StartupCheck.class);

    private StartupCheck() {}

    /**
     * Logs the warnings. Blocks. The log directories must be locked, and not claimed yet.
     *
     * @return the partitions that must stay offline because their logs are missing
     * @throws StartupException with all errors and their remedies
     */
    public static Set<TopicPartition> run(
            BrokerConfig config, int nodeId, ClusterConnection cluster, InitialState initial) {
        Map<String, Map<String, String>> topics =
                Maps.transformValues(initial.topicConfigs(), VersionedConfig::overrides);
        StoredFacts facts = new StoredFactsReader(cluster.session()).read(config, nodeId, topics);
        List<Finding> findings = JoinRules.of(facts);
        texts(findings, Level.WARNING).forEach(LOG::warn);
        List<String> errors = texts(findings, Level.ERROR);
        if (!errors.isEmpty()) {
            throw new StartupException(String.join(" ", errors));
        }
        Set<TopicPartition> awaited = ReplicaRules.awaitedLogs(facts);
        MissingLogsMarker.set(
                facts.logDirs().stream().map(StoredFacts.LogDir::path).toList(), !awaited.isEmpty());
        return awaited;
    }

    private static List<String> texts(List<Finding> findings, Level level) {
        return findings.stream()
                .filter(finding -> finding.level() == level)
                .map(finding -> finding.message() + " " + finding.remedy())
                .toList();
    }

    /** Applies {@link LogDirList#requireNamed} to a broker. It needs no ZooKeeper, so it precedes the other checks. */
    public static void requireLogDirs(BrokerConfig config) {
        if (config.hasBrokerRole()) {
            LogDirList.requireNamed(config.given().keySet(), config.logDirs());
        }
    }
}
