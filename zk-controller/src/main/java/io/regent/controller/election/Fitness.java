package io.regent.controller.election;

import io.regent.controller.port.BrokerSurvey;
import io.regent.controller.port.BrokerSurvey.Cause;
import io.regent.controller.port.BrokerSurvey.Permission;
import io.regent.controller.port.KafkaVersion;
import io.regent.controller.port.NodeSettings;
import io.regent.controller.port.Protection;
import io.regent.controller.port.Right;
import io.regent.metadata.Endpoint;
import io.regent.metadata.Finding;
import io.regent.metadata.Finding.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Judges from the surveys of the brokers whether a node can serve them. A running node and {@code regent check} both
 * use it.
 *
 * <p>Three kinds of findings make a node unfit:
 *
 * <ul>
 *   <li>Any broker is too old, or is migrating to KRaft. {@code /migration} alone proves nothing, since an abandoned
 *       migration leaves it behind.
 *   <li>A permission, certificate, login or listener does not match with the node's own broker, or with most brokers.
 *       If two nodes refuse only each other, nothing shows which is wrong, and the controller stays. A controller-only
 *       node is unfit if the cluster's only broker refuses it.
 *   <li>The node is controller-only, and lacks a {@link Protection} that all brokers have, and that it cannot adopt.
 * </ul>
 */
public final class Fitness {

    public static final String KRAFT_MIGRATION = "kraft-migration";
    public static final String BROKER_TOO_OLD = "broker-too-old";
    public static final String PROTOCOL_TOO_OLD = "protocol-too-old";
    public static final String NOT_AUTHORIZED = "not-authorized";
    public static final String LISTENER_MISSING = "listener-missing";
    public static final String BROKER_LISTENER_MISSING = "broker-listener-missing";
    public static final String TLS_FAILED = "tls-failed";
    public static final String LOGIN_FAILED = "login-failed";
    public static final String BROKER_UNREACHABLE = "broker-unreachable";
    public static final String TOO_OLD_FOR_BROKER_ROLE = "too-old-for-broker-role";
    public static final String RIGHTS_UNKNOWN = "rights-unknown";
    public static final String SETTINGS_UNKNOWN = "settings-unknown";
    public static final String SETTING_DIFFERS = "setting-differs";

    public static final KafkaVersion OLDEST_CONTROLLED = new KafkaVersion(2, 4);
    public static final KafkaVersion OLDEST_BESIDE_BROKER = new KafkaVersion(3, 0);

    /** A broker does not report its release, so it is recognized by a request version that the release introduced. */
    private static final int LEADER_AND_ISR_OF_2_4 = 4;

    private static final int LIST_OFFSETS_OF_3_0 = 7;

    /**
     * The codes of errors about brokers that Regent does not support. Apache Kafka's controller can serve those brokers
     * as well as all others.
     */
    private static final Set<String> UNSUPPORTED = Set.of(KRAFT_MIGRATION, BROKER_TOO_OLD, PROTOCOL_TOO_OLD);

    /** Errors that say that this node and a broker do not match, but not which of them is misconfigured. */
    private static final Set<String> MISMATCHES =
            Set.of(NOT_AUTHORIZED, LISTENER_MISSING, BROKER_LISTENER_MISSING, TLS_FAILED, LOGIN_FAILED);

    /**
     * The node that is judged.
     *
     * @param listeners its advertised listeners; empty if unknown
     * @param principal the principal under which the brokers know the node; empty if unknown
     */
    public record Node(
            int id,
            boolean hasBrokerRole,
            boolean hasControllerRole,
            List<Endpoint> listeners,
            Optional<String> principal) {
        public Node {
            listeners = List.copyOf(listeners);
        }
    }

    private final Node node;
    private final List<BrokerSurvey> surveys;
    private final List<Finding> findings = new ArrayList<>();

    private Fitness(Node node, Collection<BrokerSurvey> surveys) {
        this.node = node;
        this.surveys = surveys.stream()
                .sorted(Comparator.comparingInt(BrokerSurvey::id))
                .toList();
    }

    /** The findings, the most serious first; none if the node can serve all of these brokers. */
    public static List<Finding> of(Node node, Collection<BrokerSurvey> surveys) {
        Fitness fitness = new Fitness(node, surveys);
        fitness.checkMigration();
        if (node.hasControllerRole()) {
            fitness.checkVersionsForController();
            fitness.checkListeners();
        }
        fitness.checkRights();
        fitness.checkConnections();
        if (node.hasBrokerRole()) {
            fitness.checkVersionsForBroker();
        }
        fitness.checkSettingsAreKnown();
        return fitness.findings.stream()
                .sorted(Comparator.comparing(Finding::level))
                .toList();
    }

    /**
     * A finding for each protection that a controller-only node lacks. {@code regent check} reports these among the
     * other settings that differ.
     *
     * @param own see {@link NodeSettings#protections}
     * @param described the brokers that have described their settings
     */
    static List<Finding> ofProtections(Map<Protection, String> own, List<BrokerSurvey> described) {
        return Stream.of(Protection.values())
                .filter(each -> own.containsKey(each) && each.isMissing(own.get(each), described))
                .map(each -> new Finding(
                        SETTING_DIFFERS,
                        each.disqualifies() ? Level.ERROR : Level.WARNING,
                        each.key() + " is " + (own.get(each).isEmpty() ? "unset" : own.get(each))
                                + " on this node, but "
                                + described.getFirst().setting(each.key()).orElseThrow() + " on "
                                + names(described.subList(0, 1)) + ". All brokers protect the cluster better.",
                        Optional.of(each.key()),
                        described.stream().map(BrokerSurvey::id).toList(),
                        "Give this node the brokers' value, and restart it."))
                .toList();
    }

    /**
     * The finding for which the node should give up {@code /controller}, and let others go first in an election. A
     * lesser error only keeps the node from replacing a working controller.
     *
     * <p>A mismatch is this node's fault if it concerns its own broker, or more than half of the brokers. Otherwise it
     * is more likely the fault of those brokers, and giving way would hand {@code /controller} to one of them.
     *
     * @param brokers the number of registered brokers, this node's own included
     */
    public static Optional<Finding> disqualification(int nodeId, List<Finding> findings, int brokers) {
        List<Finding> mismatches = findings.stream()
                .filter(finding -> MISMATCHES.contains(finding.code()))
                .toList();
        long mismatched = mismatches.stream()
                .flatMap(finding -> finding.nodes().stream())
                .distinct()
                .count();
        return Stream.concat(
                        findings.stream()
                                .filter(finding -> UNSUPPORTED.contains(finding.code())
                                        || (finding.code().equals(SETTING_DIFFERS) && finding.level() == Level.ERROR)),
                        mismatches.stream()
                                .filter(finding -> 2 * mismatched > brokers
                                        || finding.nodes().contains(nodeId)))
                .findFirst();
    }

    private void checkMigration() {
        add(
                KRAFT_MIGRATION,
                Level.ERROR,
                BrokerSurvey::isMigrating,
                found -> "The cluster is being migrated to KRaft, which Regent does not support: "
                        + BrokerSurvey.MIGRATION + " is true on " + names(found) + ".",
                Optional.of(BrokerSurvey.MIGRATION),
                "Stop this node, or abandon the migration and restart the brokers without that key.");
    }

    private void checkVersionsForController() {
        Predicate<BrokerSurvey> tooOld = survey -> survey.lacks(ApiKeys.LEADER_AND_ISR, LEADER_AND_ISR_OF_2_4);
        add(
                BROKER_TOO_OLD,
                Level.ERROR,
                tooOld,
                found -> "This node cannot control " + names(found) + ", whose Kafka is older than " + OLDEST_CONTROLLED
                        + ".",
                Optional.empty(),
                "Upgrade to Kafka " + OLDEST_CONTROLLED + " or newer first.");
        add(
                PROTOCOL_TOO_OLD,
                Level.ERROR,
                tooOld.negate().and(protocolBefore(OLDEST_CONTROLLED)),
                found -> "This node cannot control " + names(found) + ", whose " + BrokerSurvey.PROTOCOL_VERSION
                        + " is older than " + OLDEST_CONTROLLED + ".",
                Optional.of(BrokerSurvey.PROTOCOL_VERSION),
                "Raise it to " + OLDEST_CONTROLLED + " or newer in a rolling restart first.");
    }

    private void checkVersionsForBroker() {
        Predicate<BrokerSurvey> tooOld = protocolBefore(OLDEST_BESIDE_BROKER)
                .or(survey -> survey.lacks(ApiKeys.LIST_OFFSETS, LIST_OFFSETS_OF_3_0));
        add(
                TOO_OLD_FOR_BROKER_ROLE,
                Level.ERROR,
                tooOld.and(survey -> !survey.isRegent()),
                found -> "Regent's brokers need Kafka " + OLDEST_BESIDE_BROKER
                        + " or newer beside them, and the release or " + BrokerSurvey.PROTOCOL_VERSION + " of "
                        + names(found) + " is older.",
                Optional.of(BrokerSurvey.PROTOCOL_VERSION),
                "Upgrade Kafka first, or run this node with regent.node.roles=controller.");
    }

    private static Predicate<BrokerSurvey> protocolBefore(KafkaVersion oldest) {
        return survey -> survey.protocolVersion()
                .filter(version -> version.isBefore(oldest))
                .isPresent();
    }

    private void checkListeners() {
        if (node.listeners().isEmpty()) {
            return;
        }
        surveys.stream()
                .flatMap(survey -> missingListener(survey).stream())
                .distinct()
                .forEach(missing -> add(
                        LISTENER_MISSING,
                        Level.ERROR,
                        survey -> missingListener(survey).equals(Optional.of(missing)),
                        found -> "This node has no listener " + missing + ", on which " + names(found)
                                + " would look for the controller.",
                        Optional.of("listeners"),
                        "Add a listener " + missing + " to this node's listeners and listener.security.protocol.map."));
    }

    /** Describes the listener on which the broker looks for the controller, if this node lacks it. */
    private Optional<String> missingListener(BrokerSurvey survey) {
        return survey.controllerListener()
                .flatMap(survey.broker()::endpoint)
                .filter(theirs -> node.listeners().stream()
                        .noneMatch(ours -> ours.listener().equals(theirs.listener())
                                && ours.securityProtocol().equals(theirs.securityProtocol())))
                .map(theirs -> theirs.listener() + " with security protocol " + theirs.securityProtocol());
    }

    private void checkRights() {
        add(
                NOT_AUTHORIZED,
                Level.ERROR,
                survey -> survey.clusterAction() == Permission.DENIED,
                found -> "This node is denied CLUSTER_ACTION by " + names(found)
                        + ", so its requests as a controller or follower are refused.",
                Optional.of("super.users"),
                Right.remedy("CLUSTER_ACTION on the cluster", node.principal()));
        add(
                RIGHTS_UNKNOWN,
                Level.UNKNOWN,
                survey -> survey.responded() && survey.clusterAction() == Permission.UNKNOWN,
                found -> "It is unknown whether this node is allowed CLUSTER_ACTION by " + names(found) + ".",
                Optional.empty(),
                "Look for an error about a fetch request in the broker's log.");
    }

    private void checkConnections() {
        addFailure(
                BROKER_LISTENER_MISSING,
                Level.ERROR,
                Cause.NO_LISTENER,
                "This node finds no listener to connect to on ",
                Optional.of(BrokerSurvey.INTER_BROKER_LISTENER),
                "Name a listener that all brokers have, with the same security protocol.");
        addFailure(
                TLS_FAILED,
                Level.ERROR,
                Cause.TLS,
                "The TLS handshake fails with ",
                Optional.of("ssl.truststore.location"),
                "Make each side trust the other's certificate, and check its host names and expiry.");
        addFailure(
                LOGIN_FAILED,
                Level.ERROR,
                Cause.LOGIN,
                "This node cannot log in to ",
                Optional.of("sasl.mechanism.inter.broker.protocol"),
                "Give this node the mechanism and credentials that the brokers use with each other.");
        long unreachable = surveys.stream()
                .filter(survey -> survey.failedBy(Cause.UNREACHABLE))
                .count();
        addFailure(
                BROKER_UNREACHABLE,
                2 * unreachable > surveys.size() ? Level.ERROR : Level.UNKNOWN,
                Cause.UNREACHABLE,
                "This node cannot reach ",
                Optional.empty(),
                "Check that the broker runs, and that its advertised address can be reached from this host.");
    }

    private void checkSettingsAreKnown() {
        add(
                SETTINGS_UNKNOWN,
                Level.UNKNOWN,
                survey -> survey.responded() && survey.settings().isEmpty(),
                found -> "This node may not read the settings of " + names(found)
                        + ", so the protocol version, the controller's listener and a migration to KRaft are unchecked."
                        + (node.hasControllerRole() ? " " + Right.DESCRIBE_CONFIGS.consequence() : ""),
                Optional.empty(),
                Right.DESCRIBE_CONFIGS.remedy(node.principal()));
    }

    private void addFailure(String code, Level level, Cause cause, String start, Optional<String> key, String remedy) {
        add(
                code,
                level,
                survey -> survey.failedBy(cause),
                found -> start + names(found) + " ("
                        + found.getFirst().failure().orElseThrow().detail() + ").",
                key,
                remedy);
    }

    /** Adds one finding about all brokers that it concerns, if there are any. */
    private void add(
            String code,
            Level level,
            Predicate<BrokerSurvey> concerns,
            Function<List<BrokerSurvey>, String> message,
            Optional<String> key,
            String remedy) {
        List<BrokerSurvey> found = surveys.stream().filter(concerns).toList();
        if (!found.isEmpty()) {
            List<Integer> ids = found.stream().map(BrokerSurvey::id).toList();
            findings.add(new Finding(code, level, message.apply(found), key, ids, remedy));
        }
    }

    private static String names(List<BrokerSurvey> brokers) {
        return brokers.stream()
                .map(survey -> Integer.toString(survey.id()))
                .collect(Collectors.joining(", ", brokers.size() == 1 ? "broker " : "brokers ", ""));
    }
}
