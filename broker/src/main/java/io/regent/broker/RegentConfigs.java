package io.regent.broker;

import com.google.common.net.HostAndPort;
import io.regent.controller.ControllerSettings;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/**
 * Regent's own configuration keys, in addition to Kafka's.
 *
 * <p>Constants and pure functions; it never reads a value.
 */
public final class RegentConfigs {
    public static final String FAILURE_DETECTION_CONFIG = "regent.failure.detection";
    public static final String FAILURE_DETECTION_CONNECTION = "connection";
    public static final String FAILURE_DETECTION_SESSION = "session";
    private static final String FAILURE_DETECTION_DOC =
            "How the death of a broker or of the controller is noticed. With "
                    + "'connection', a node whose established connection closed and whose advertised listener then refuses "
                    + "connections is taken for dead, and what its process left in ZooKeeper is deleted at once. With 'session', "
                    + "only the end of its ZooKeeper session counts, as in Apache Kafka.";

    public static final String HEARTBEAT_TIMEOUT_MS_CONFIG = "regent.failure.heartbeat.timeout.ms";
    private static final String HEARTBEAT_TIMEOUT_MS_DOC =
            "After how many milliseconds a node hangs whose kernel accepts "
                    + "connections and whose process answers nothing; what it left in ZooKeeper is deleted then, as if it had died. "
                    + "0, the default, sends no heartbeats: a process that hangs counts as dead when its ZooKeeper session expires.";

    public static final String SILENCE_TIMEOUT_MS_CONFIG = "regent.failure.silence.timeout.ms";
    static final long DEFAULT_SILENCE_TIMEOUT_MS = 2_000;
    private static final String SILENCE_TIMEOUT_MS_DOC =
            "A node that answers none of its peers for this many milliseconds counts as dead if more than half of them, and "
                    + "at least two, say so. 0 turns this off: then only the end of its ZooKeeper session shows that a host or a "
                    + "network has failed.";

    public static final String UNSAFE_FAILOVER_ENABLE_CONFIG = "regent.failure.unsafe.failover.enable";
    private static final String UNSAFE_FAILOVER_ENABLE_DOC =
            "Whether the controller moves the leaders of a silent Apache Kafka broker whose host accepts no connections, before its "
                    + "ZooKeeper session ends. If clients still reach that broker, the records that it acknowledges with acks=1 are lost.";

    public static final String LEADER_RECOVERY_TIMEOUT_MS_CONFIG = "regent.leader.recovery.timeout.ms";
    private static final String LEADER_RECOVERY_TIMEOUT_MS_DOC =
            "How long a partition stays without a leader for a replica that is offline, when no live replica is known to have "
                    + "all records. After that the longest of the other logs leads.";

    /** Shorter timeouts would be exceeded by ordinary pauses of a garbage collector or a busy machine. */
    static final long MIN_ANSWER_TIMEOUT_MS = 500;

    public static final String CONTROLLER_PREFERRED_CONFIG = "regent.controller.preferred";
    private static final String CONTROLLER_PREFERRED_DOC = "Whether this node replaces an active controller that is "
            + "not preferred. Of several preferred nodes, the first one stays the active controller.";

    public static final String NODE_ROLES_CONFIG = "regent.node.roles";
    public static final String ROLE_BROKER = "broker";
    public static final String ROLE_CONTROLLER = "controller";
    private static final String NODE_ROLES_DOC = "What this node may do: 'broker' stores and serves partitions, "
            + "'controller' runs for controller. A node with 'controller' alone stores nothing: it needs an "
            + "id that no broker uses, and no log.dirs.";

    public static final String ADMIN_LISTENER_CONFIG = "regent.admin.listener";
    private static final String ADMIN_LISTENER_DOC =
            "Where the broker serves its metrics, its health and the live page "
                    + "over HTTP, as host:port. Whoever reaches it can read the names of topics and clients, and change nothing. "
                    + "Empty, the default, turns it off.";
    private static final String NO_ADDRESS =
            "must be host:port, such as 127.0.0.1:9600; the host 0.0.0.0 stands for all interfaces";

    private RegentConfigs() {}

    /** Adds Regent's keys to {@code base}, with defaults, validators and documentation. */
    static ConfigDef define(ConfigDef base) {
        return base.define(
                        FAILURE_DETECTION_CONFIG,
                        ConfigDef.Type.STRING,
                        FAILURE_DETECTION_CONNECTION,
                        ConfigDef.ValidString.in(FAILURE_DETECTION_CONNECTION, FAILURE_DETECTION_SESSION),
                        ConfigDef.Importance.MEDIUM,
                        FAILURE_DETECTION_DOC)
                .define(
                        HEARTBEAT_TIMEOUT_MS_CONFIG,
                        ConfigDef.Type.LONG,
                        0,
                        ConfigDef.LambdaValidator.with(
                                RegentConfigs::checkAnswerTimeout, () -> "0, or at least " + MIN_ANSWER_TIMEOUT_MS),
                        ConfigDef.Importance.LOW,
                        HEARTBEAT_TIMEOUT_MS_DOC)
                .define(
                        SILENCE_TIMEOUT_MS_CONFIG,
                        ConfigDef.Type.LONG,
                        DEFAULT_SILENCE_TIMEOUT_MS,
                        ConfigDef.LambdaValidator.with(
                                RegentConfigs::checkAnswerTimeout, () -> "0, or at least " + MIN_ANSWER_TIMEOUT_MS),
                        ConfigDef.Importance.MEDIUM,
                        SILENCE_TIMEOUT_MS_DOC)
                .define(
                        LEADER_RECOVERY_TIMEOUT_MS_CONFIG,
                        ConfigDef.Type.LONG,
                        ControllerSettings.DEFAULT_RECOVERY_TIMEOUT_MS,
                        ConfigDef.Range.atLeast(MIN_ANSWER_TIMEOUT_MS),
                        ConfigDef.Importance.MEDIUM,
                        LEADER_RECOVERY_TIMEOUT_MS_DOC)
                .define(
                        UNSAFE_FAILOVER_ENABLE_CONFIG,
                        ConfigDef.Type.BOOLEAN,
                        false,
                        ConfigDef.Importance.MEDIUM,
                        UNSAFE_FAILOVER_ENABLE_DOC)
                .define(
                        CONTROLLER_PREFERRED_CONFIG,
                        ConfigDef.Type.BOOLEAN,
                        false,
                        ConfigDef.Importance.MEDIUM,
                        CONTROLLER_PREFERRED_DOC)
                .define(
                        NODE_ROLES_CONFIG,
                        ConfigDef.Type.LIST,
                        ROLE_BROKER + "," + ROLE_CONTROLLER,
                        ConfigDef.ValidList.in(ROLE_BROKER, ROLE_CONTROLLER),
                        ConfigDef.Importance.MEDIUM,
                        NODE_ROLES_DOC)
                .define(
                        ADMIN_LISTENER_CONFIG,
                        ConfigDef.Type.STRING,
                        "",
                        ConfigDef.LambdaValidator.with(
                                (name, value) -> adminListener((String) value), () -> "host:port, or empty"),
                        ConfigDef.Importance.MEDIUM,
                        ADMIN_LISTENER_DOC);
    }

    /**
     * The address in a value of {@link #ADMIN_LISTENER_CONFIG}, not resolved; empty when it is turned off.
     *
     * @throws ConfigException when it is no address
     */
    static Optional<InetSocketAddress> adminListener(String value) {
        if (value == null || value.isEmpty()) {
            return Optional.empty();
        }
        try {
            HostAndPort address = HostAndPort.fromString(value).requireBracketsForIPv6();
            if (!address.getHost().isEmpty() && address.hasPort()) {
                return Optional.of(InetSocketAddress.createUnresolved(address.getHost(), address.getPort()));
            }
        } catch (IllegalArgumentException e) {
            throw new ConfigException(ADMIN_LISTENER_CONFIG, value, NO_ADDRESS);
        }
        throw new ConfigException(ADMIN_LISTENER_CONFIG, value, NO_ADDRESS);
    }

    private static void checkAnswerTimeout(String name, Object value) {
        if (value instanceof Long timeoutMs && timeoutMs != 0 && timeoutMs < MIN_ANSWER_TIMEOUT_MS) {
            throw new ConfigException(name, value, "must be 0, or at least " + MIN_ANSWER_TIMEOUT_MS);
        }
    }
}
