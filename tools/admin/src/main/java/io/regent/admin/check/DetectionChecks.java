package io.regent.admin.check;

import com.google.common.primitives.Longs;
import io.regent.admin.check.HostLossChecks.Detection;
import io.regent.broker.BrokerConfig;
import io.regent.broker.RegentConfigs;
import io.regent.controller.detect.HeartbeatTimeouts;
import io.regent.controller.membership.Accusation;
import io.regent.controller.membership.RollCalls;
import io.regent.controller.port.SilenceReports;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.kafka.server.config.ZkConfigs;

/**
 * Says how soon each kind of death would be noticed once this node has joined. Pure.
 *
 * <p>It assumes this node's timeouts for all Regent nodes, and leaves out brokers that say that they do not watch.
 *
 * <p>The times also assume that one node fails at a time.
 */
final class DetectionChecks {

    private static final String SESSION_TIMEOUT = ZkConfigs.ZK_SESSION_TIMEOUT_MS_CONFIG;

    private enum Death {
        KILLED("A killed process"),
        HANG("A hang"),
        LOST("A lost host or network");

        private final String subject;

        Death(String subject) {
            this.subject = subject;
        }
    }

    /**
     * @param ms the longest delay; empty if it is not known
     * @param key what decides the delay
     * @param remedy empty if nothing would improve it much
     */
    private record Notice(Optional<Long> ms, String by, Optional<String> key, String remedy) {}

    private final Observation seen;
    private final BrokerConfig config;
    private final HeartbeatTimeouts timeouts;
    /** This node included. */
    private final SortedSet<Integer> regentNodes = new TreeSet<>();
    /** Without the one that this node replaces. */
    private final SortedSet<Integer> kafkaBrokers = new TreeSet<>();

    private DetectionChecks(Observation seen) {
        this.seen = seen;
        this.config = seen.config();
        this.timeouts = new HeartbeatTimeouts(config.heartbeatTimeoutMs(), config.silenceTimeoutMs());
        seen.brokers().forEach((id, broker) -> (broker.fencesItself() ? regentNodes : kafkaBrokers).add(id));
        regentNodes.addAll(seen.controllers().keySet());
        regentNodes.add(seen.nodeId());
        kafkaBrokers.remove(seen.nodeId());
    }

    static List<Finding> of(Observation seen) {
        return new DetectionChecks(seen).findings();
    }

    /** How soon the loss of each node's host would be noticed. The list is empty if that is unknown for any node. */
    static List<Detection> ofLostHosts(Observation seen) {
        return new DetectionChecks(seen).lostHosts();
    }

    private List<Detection> lostHosts() {
        int controller = controller();
        List<Notice> notices = new ArrayList<>(List.of(notice(Death.LOST, controller)));
        brokers().forEach(id -> notices.add(ofBroker(Death.LOST, id, controller)));
        if (notices.stream().anyMatch(notice -> notice.ms().isEmpty())) {
            return List.of();
        }
        return notices.stream()
                .map(notice ->
                        new Detection(notice.ms().orElseThrow(), notice.key().equals(Optional.of(SESSION_TIMEOUT))))
                .toList();
    }

    private SortedSet<Integer> brokers() {
        SortedSet<Integer> brokers = new TreeSet<>(seen.brokers().keySet());
        if (config.hasBrokerRole()) {
            brokers.add(seen.nodeId());
        }
        return brokers;
    }

    private List<Finding> findings() {
        int controller = controller();
        SortedSet<Integer> brokers = brokers();
        brokers.remove(controller);
        List<Finding> findings = new ArrayList<>();
        for (Death death : Death.values()) {
            findings.add(finding("controller", death, notice(death, controller), List.of(controller)));
        }
        for (Death death : Death.values()) {
            Map<Notice, List<Integer>> alike = new LinkedHashMap<>();
            brokers.forEach(id -> alike.computeIfAbsent(ofBroker(death, id, controller), notice -> new ArrayList<>())
                    .add(id));
            alike.forEach((notice, ids) -> findings.add(finding("broker", death, notice, ids)));
        }
        return findings;
    }

    /** The node that would be the controller. */
    private int controller() {
        Optional<Integer> active = seen.activeController();
        boolean takesOver = config.controllerPreferred()
                && active.filter(id -> seen.preferred().contains(id)).isEmpty();
        return takesOver ? seen.nodeId() : active.orElse(seen.nodeId());
    }

    private Notice ofBroker(Death death, int id, int controller) {
        if (kafkaBrokers.contains(controller)) {
            return bySession(
                    id,
                    "Apache Kafka's controller waits for sessions: set " + RegentConfigs.CONTROLLER_PREFERRED_CONFIG
                            + "=true on a Regent node.");
        }
        // A Kafka broker that hangs may be suspected sooner, but it keeps what it leads.
        if (death != Death.KILLED && kafkaBrokers.contains(id) && !config.unsafeFailoverEnable()) {
            return bySession(
                    id,
                    "Replace them by Regent's brokers, or lower their " + SESSION_TIMEOUT + "; "
                            + RegentConfigs.UNSAFE_FAILOVER_ENABLE_CONFIG + " is faster, but can lose records.");
        }
        return notice(death, id);
    }

    /** How the other Regent nodes notice the death of this one. */
    private Notice notice(Death death, int id) {
        if (!config.failureDetectionByConnection()) {
            return bySession(
                    id,
                    "Set " + RegentConfigs.FAILURE_DETECTION_CONFIG + "=" + RegentConfigs.FAILURE_DETECTION_CONNECTION
                            + ".");
        }
        List<Integer> watchers = regentNodes.stream()
                .filter(node -> node != id
                        && !says(node, RegentConfigs.FAILURE_DETECTION_CONFIG, RegentConfigs.FAILURE_DETECTION_SESSION)
                        && !says(node, RegentConfigs.FAILURE_DETECTION_CONFIG, RegentConfigs.FAILURE_DETECTION_OBSERVE))
                .toList();
        if (death == Death.KILLED) {
            boolean lacksThirdNode = regentNodes.size() + kafkaBrokers.size() < 3 && timeouts.hangMs() == 0;
            boolean objects = regentNodes.contains(id)
                    && !says(id, RegentConfigs.FAILURE_DETECTION_CONFIG, RegentConfigs.FAILURE_DETECTION_SESSION);
            if (watchers.isEmpty() || (lacksThirdNode && !objects)) {
                return bySession(id, moreNodes(1) + ".");
            }
            long ms = HeartbeatTimeouts.KILLED_MS
                    + (lacksThirdNode ? RollCalls.MAX_WAIT_MS + Accusation.OBJECTION_MS : 0);
            return new Notice(Optional.of(ms), "its closed connections", Optional.empty(), "");
        }
        long witnesses = watchers.stream()
                .filter(node -> !says(node, RegentConfigs.SILENCE_TIMEOUT_MS_CONFIG, "0"))
                .count();
        long missing = SilenceReports.MIN_REPORTERS - witnesses;
        boolean byVote = timeouts.silenceMs() > 0 && missing <= 0;
        boolean alone = death == Death.HANG && timeouts.hangMs() > 0 && !watchers.isEmpty();
        if (alone && (!byVote || timeouts.hangMs() < timeouts.silenceMs())) {
            return byHeartbeats(
                    timeouts.restMs() + timeouts.hangMs(), "heartbeats", RegentConfigs.HEARTBEAT_TIMEOUT_MS_CONFIG);
        }
        if (byVote) {
            return byHeartbeats(
                    timeouts.restMs() + timeouts.silenceMs(),
                    "a vote of Regent's nodes",
                    RegentConfigs.SILENCE_TIMEOUT_MS_CONFIG);
        }
        String vote = timeouts.silenceMs() == 0
                ? "Set " + RegentConfigs.SILENCE_TIMEOUT_MS_CONFIG + " above 0, on at least three Regent nodes"
                : moreNodes(missing) + ", so that a vote is possible";
        boolean couldAlone = death == Death.HANG && !watchers.isEmpty();
        return bySession(id, vote + (couldAlone ? ", or set " + RegentConfigs.HEARTBEAT_TIMEOUT_MS_CONFIG : "") + ".");
    }

    private static String moreNodes(long count) {
        return count == 1 ? "Add a Regent node on another host" : "Add " + count + " Regent nodes on other hosts";
    }

    private static Notice byHeartbeats(long ms, String by, String key) {
        return new Notice(Optional.of(ms), by, Optional.of(key), "");
    }

    private Notice bySession(int id, String remedy) {
        // Nodes without the broker role are not surveyed.
        Optional<Long> ms = id == seen.nodeId() || seen.controllers().containsKey(id)
                ? Optional.of((long) config.zookeeperSessionTimeoutMs())
                : setting(id, SESSION_TIMEOUT).map(Longs::tryParse);
        return new Notice(ms, "the end of its ZooKeeper session", Optional.of(SESSION_TIMEOUT), remedy);
    }

    private boolean says(int id, String key, String value) {
        return setting(id, key).filter(value::equals).isPresent();
    }

    private Optional<String> setting(int id, String key) {
        return Optional.ofNullable(seen.surveys().get(id))
                .filter(survey -> id != seen.nodeId())
                .flatMap(survey -> survey.setting(key));
    }

    private static Finding finding(String role, Death death, Notice notice, List<Integer> nodes) {
        return new Finding(
                "detection-" + role + "-" + death.name().toLowerCase(Locale.ROOT),
                notice.ms().isPresent() ? Level.INFO : Level.UNKNOWN,
                death.subject + " of " + (role.equals("broker") ? "a " : "the ") + role + " would be noticed by "
                        + notice.by()
                        + notice.ms()
                                .map(ms -> ", within about " + ms + " ms.")
                                .orElse(", whose timeout is not known."),
                notice.key(),
                nodes.stream().filter(id -> id >= 0).toList(),
                notice.remedy());
    }
}
