package io.regent.broker;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.regent.broker.config.GroupKeyChecks;
import io.regent.broker.config.ListenerKey;
import io.regent.broker.config.PropertiesFile;
import io.regent.broker.group.settings.GroupKeys;
import io.regent.broker.log.directory.LogDirList;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.network.SocketServerConfigs;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.KRaftConfigs;
import org.apache.kafka.server.config.ReplicationConfigs;
import org.apache.kafka.server.config.ServerConfigs;
import org.apache.kafka.server.config.ServerLogConfigs;
import org.apache.kafka.server.config.ZkConfigs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configuration of one broker: server.properties under Kafka's own keys, checked as a whole, plus Regent's keys.
 *
 * <p>Immutable. Every key of Kafka 3.9 can be read by name ({@code getInt}, {@code getLong}, ...). The accessors below
 * are for keys that Regent uses itself, each named after its key. Dynamic values are in ZooKeeper, and
 * {@code DynamicConfig} applies them.
 */
public final class BrokerConfig extends AbstractConfig {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerConfig.class);
    private static final ConfigDef DEFINITION =
            RegentConfigs.define(GroupKeys.define(new ConfigDef(AbstractKafkaConfig.CONFIG_DEF)));

    private final ListenerConfig listeners;
    private final Map<String, String> ignored;

    private BrokerConfig(Map<String, String> properties) {
        this(properties, Map.of());
    }

    private BrokerConfig(Map<String, String> properties, Map<String, String> ignored) {
        super(DEFINITION, Maps.filterKeys(properties, key -> !ignored.containsKey(key)), Map.of(), false);
        this.ignored = ImmutableMap.copyOf(ignored);
        List<String> problems = ConfigChecks.problems(this);
        this.listeners = ListenerConfig.parse(
                new ListenerConfig.Source(
                        getString(SocketServerConfigs.LISTENERS_CONFIG),
                        getString(SocketServerConfigs.ADVERTISED_LISTENERS_CONFIG),
                        getString(SocketServerConfigs.LISTENER_SECURITY_PROTOCOL_MAP_CONFIG),
                        getString(ReplicationConfigs.INTER_BROKER_LISTENER_NAME_CONFIG),
                        properties.get(ReplicationConfigs.INTER_BROKER_SECURITY_PROTOCOL_CONFIG)),
                BrokerConfig::canonicalHostName,
                problems);
        if (listeners != null) {
            controlPlaneListenerName().flatMap(listeners::controlPlaneProblem).ifPresent(problems::add);
            problems.addAll(SecurityChecks.problems(this, listeners, controllerListenerName()));
        }
        refuse(problems);
    }

    /**
     * Reads a properties file, which may be a pipe, and applies {@code overrides} to it. Logs warnings about suspicious
     * settings.
     *
     * @throws ConfigException naming the file, or each invalid key and the reason
     */
    public static BrokerConfig load(Path file, Map<String, String> overrides) {
        PropertiesFile read = PropertiesFile.read(file, overrides);
        BrokerConfig config;
        try {
            config = fromMap(read.values());
        } catch (ConfigException invalid) {
            throw new ConfigException(read.withWarnings(invalid.getMessage()));
        }
        read.warnings().forEach(LOG::warn);
        return config;
    }

    /** Like {@link #load}, but takes the properties from a map. */
    public static BrokerConfig fromMap(Map<String, String> properties) {
        BrokerConfig config = parseWithoutInvalidGroupValues(resolved(properties));
        ConfigWarnings.of(config).forEach(LOG::warn);
        return config;
    }

    private static BrokerConfig parseWithoutInvalidGroupValues(Map<String, String> properties) {
        Map<String, String> invalid = new TreeMap<>(GroupKeyChecks.invalidValues(properties));
        BrokerConfig config =
                parseWithoutInvalidListenerValues(Maps.filterKeys(properties, key -> !invalid.containsKey(key)));
        invalid.putAll(GroupKeyChecks.contradictions(config));
        return invalid.isEmpty() ? config : new BrokerConfig(config.given(), invalid);
    }

    /**
     * Kafka rejects invalid listener-specific values. Regent drops them with a warning, so that a file that works with
     * 1.3.0 keeps working, but not if that could weaken a listener's security.
     */
    private static BrokerConfig parseWithoutInvalidListenerValues(Map<String, String> properties) {
        Map<String, String> invalid = ListenerKey.invalidValues(properties, definitions());
        BrokerConfig config = parse(Maps.filterKeys(properties, key -> !invalid.containsKey(key)));
        Map<String, String> kept = new HashMap<>();
        invalid.forEach((key, why) -> {
            boolean plaintext = config.listeners().stream()
                    .anyMatch(each -> each.securityProtocol() == SecurityProtocol.PLAINTEXT
                            && key.startsWith(ListenerConfig.nameOf(each).configPrefix()));
            if (!plaintext && ListenerKey.parse(key).orElseThrow().isSecurity()) {
                kept.put(key, properties.get(key));
            } else {
                LOG.warn("{}; the key has no effect", why);
            }
        });
        return kept.isEmpty() ? config : config.with(kept);
    }

    /**
     * Replaces the variables of {@code config.providers}. Must come before validation, since a variable may stand for a
     * number.
     */
    private static Map<String, String> resolved(Map<String, String> properties) {
        try {
            return new AbstractConfig(new ConfigDef(), properties, false).originalsStrings();
        } catch (RuntimeException e) {
            throw new ConfigException(
                    "Invalid configuration: " + CONFIG_PROVIDERS_CONFIG + " failed: " + e.getMessage());
        }
    }

    /**
     * This configuration with other values for some keys, such as dynamic ones.
     *
     * @throws ConfigException as {@link #load}
     */
    public BrokerConfig with(Map<String, String> altered) {
        Map<String, String> properties = given();
        properties.putAll(altered);
        return parse(properties);
    }

    /** This configuration with the id under both of its keys, as Kafka shows it to clients and plug-ins. */
    public BrokerConfig withBothIds() {
        if (getInt(ServerConfigs.BROKER_ID_CONFIG).equals(getInt(KRaftConfigs.NODE_ID_CONFIG))) {
            return this;
        }
        String id = Integer.toString(brokerId());
        Map<String, String> properties = given();
        properties.putAll(Map.of(ServerConfigs.BROKER_ID_CONFIG, id, KRaftConfigs.NODE_ID_CONFIG, id));
        return new BrokerConfig(properties);
    }

    private static BrokerConfig parse(Map<String, String> properties) {
        List<String> problems = new ArrayList<>();
        for (ConfigValue value : DEFINITION.validate(properties)) {
            if (DEFINITION.configKeys().containsKey(value.name())) {
                // Report only the first error, because a value that cannot be parsed is also reported as missing.
                value.errorMessages().stream().limit(1).forEach(problems::add);
            }
        }
        refuse(problems);
        return new BrokerConfig(Map.copyOf(properties));
    }

    private static void refuse(List<String> problems) {
        if (problems.size() == 1) {
            throw new ConfigException("Invalid configuration: " + problems.get(0));
        }
        if (!problems.isEmpty()) {
            throw new ConfigException(
                    "Invalid configuration, " + problems.size() + " problems:\n  " + String.join("\n  ", problems));
        }
    }

    @Override
    protected Map<String, Object> postProcessParsedConfig(Map<String, Object> parsed) {
        return Maps.filterKeys(GroupKeys.NEWER_DEFAULTS, key -> !originals().containsKey(key));
    }

    /**
     * The group coordinator's keys that {@link #load} or {@link #fromMap} ignored because of invalid values, each with
     * the reason.
     */
    public Map<String, String> ignored() {
        return ignored;
    }

    /** The parsed value of any defined key; null if it is not set and has no default. */
    @Override
    public Object get(String key) {
        return super.get(key);
    }

    /** The definition of every key: type, default, validator, documentation. */
    public static Map<String, ConfigDef.ConfigKey> definitions() {
        return DEFINITION.configKeys();
    }

    /** The values that were set, in the file or as an override, without defaults. */
    public Map<String, String> given() {
        Map<String, String> given = new TreeMap<>();
        originals().forEach((key, value) -> given.put(key, String.valueOf(value)));
        return given;
    }

    /** The configured id, from broker.id or node.id; -1 if it is to be generated. */
    public int brokerId() {
        int brokerId = getInt(ServerConfigs.BROKER_ID_CONFIG);
        return brokerId == -1 ? getInt(KRaftConfigs.NODE_ID_CONFIG) : brokerId;
    }

    public boolean brokerIdGenerationEnable() {
        return getBoolean(ServerConfigs.BROKER_ID_GENERATION_ENABLE_CONFIG);
    }

    /** The highest id reserved for manual assignment. Generated ids are larger. */
    public int reservedBrokerMaxId() {
        return getInt(ServerConfigs.RESERVED_BROKER_MAX_ID_CONFIG);
    }

    public Optional<String> rack() {
        return Optional.ofNullable(getString(ServerConfigs.BROKER_RACK_CONFIG));
    }

    public ListenerConfig listenerConfig() {
        return listeners;
    }

    /** The endpoints to bind; an empty host means all interfaces, port 0 any free port. */
    public List<Endpoint> listeners() {
        return listeners.bound();
    }

    /** The endpoints to advertise; port 0 stands for the port to which the listener of this name is bound. */
    public List<Endpoint> advertisedListeners() {
        return listeners.advertised();
    }

    public ListenerName interBrokerListenerName() {
        return listeners.interBroker();
    }

    /** {@code control.plane.listener.name}; empty if it is not set. */
    public Optional<ListenerName> controlPlaneListenerName() {
        return Optional.ofNullable(getString(SocketServerConfigs.CONTROL_PLANE_LISTENER_NAME_CONFIG))
                .filter(name -> !name.isEmpty())
                .map(ListenerName::normalised);
    }

    /** The listener for requests from and to the controller: the control plane's, or else the inter-broker listener. */
    public ListenerName controllerListenerName() {
        return controlPlaneListenerName().orElseGet(this::interBrokerListenerName);
    }

    /** The log directories as written in the configuration, each once. */
    public List<Path> logDirs() {
        return LogDirList.of(this);
    }

    public String zookeeperConnect() {
        return getString(ZkConfigs.ZK_CONNECT_CONFIG);
    }

    public int zookeeperSessionTimeoutMs() {
        return getInt(ZkConfigs.ZK_SESSION_TIMEOUT_MS_CONFIG);
    }

    /** How long to wait for ZooKeeper at the start; by default the session timeout. */
    public int zookeeperConnectionTimeoutMs() {
        Integer configured = getInt(ZkConfigs.ZK_CONNECTION_TIMEOUT_MS_CONFIG);
        return configured == null ? zookeeperSessionTimeoutMs() : configured;
    }

    public int numNetworkThreads() {
        return getInt(SocketServerConfigs.NUM_NETWORK_THREADS_CONFIG);
    }

    public int numIoThreads() {
        return getInt(ServerConfigs.NUM_IO_THREADS_CONFIG);
    }

    public int numReplicaFetchers() {
        return getInt(ReplicationConfigs.NUM_REPLICA_FETCHERS_CONFIG);
    }

    public int numRecoveryThreadsPerDataDir() {
        return getInt(ServerLogConfigs.NUM_RECOVERY_THREADS_PER_DATA_DIR_CONFIG);
    }

    public int numPartitions() {
        return getInt(ServerLogConfigs.NUM_PARTITIONS_CONFIG);
    }

    public int defaultReplicationFactor() {
        return getInt(ReplicationConfigs.DEFAULT_REPLICATION_FACTOR_CONFIG);
    }

    public int minInsyncReplicas() {
        return getInt(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG);
    }

    public boolean uncleanLeaderElectionEnable() {
        return getBoolean(ReplicationConfigs.UNCLEAN_LEADER_ELECTION_ENABLE_CONFIG);
    }

    public boolean autoCreateTopicsEnable() {
        return getBoolean(ServerLogConfigs.AUTO_CREATE_TOPICS_ENABLE_CONFIG);
    }

    public boolean deleteTopicEnable() {
        return getBoolean(ServerConfigs.DELETE_TOPIC_ENABLE_CONFIG);
    }

    public boolean autoLeaderRebalanceEnable() {
        return getBoolean(ReplicationConfigs.AUTO_LEADER_REBALANCE_ENABLE_CONFIG);
    }

    public long leaderImbalanceCheckIntervalSeconds() {
        return getLong(ReplicationConfigs.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS_CONFIG);
    }

    public int leaderImbalancePerBrokerPercentage() {
        return getInt(ReplicationConfigs.LEADER_IMBALANCE_PER_BROKER_PERCENTAGE_CONFIG);
    }

    public boolean controlledShutdownEnable() {
        return getBoolean(ServerConfigs.CONTROLLED_SHUTDOWN_ENABLE_CONFIG);
    }

    public int controlledShutdownMaxRetries() {
        return getInt(ServerConfigs.CONTROLLED_SHUTDOWN_MAX_RETRIES_CONFIG);
    }

    public long controlledShutdownRetryBackoffMs() {
        return getLong(ServerConfigs.CONTROLLED_SHUTDOWN_RETRY_BACKOFF_MS_CONFIG);
    }

    public long replicaLagTimeMaxMs() {
        return getLong(ReplicationConfigs.REPLICA_LAG_TIME_MAX_MS_CONFIG);
    }

    public int replicaFetchMaxBytes() {
        return getInt(ReplicationConfigs.REPLICA_FETCH_MAX_BYTES_CONFIG);
    }

    public int replicaFetchResponseMaxBytes() {
        return getInt(ReplicationConfigs.REPLICA_FETCH_RESPONSE_MAX_BYTES_CONFIG);
    }

    public int replicaFetchMinBytes() {
        return getInt(ReplicationConfigs.REPLICA_FETCH_MIN_BYTES_CONFIG);
    }

    public int replicaFetchWaitMaxMs() {
        return getInt(ReplicationConfigs.REPLICA_FETCH_WAIT_MAX_MS_CONFIG);
    }

    public int replicaFetchBackoffMs() {
        return getInt(ReplicationConfigs.REPLICA_FETCH_BACKOFF_MS_CONFIG);
    }

    public int replicaSocketTimeoutMs() {
        return getInt(ReplicationConfigs.REPLICA_SOCKET_TIMEOUT_MS_CONFIG);
    }

    public int fetchMaxBytes() {
        return getInt(ServerConfigs.FETCH_MAX_BYTES_CONFIG);
    }

    public int requestTimeoutMs() {
        return getInt(ServerConfigs.REQUEST_TIMEOUT_MS_CONFIG);
    }

    public int controllerSocketTimeoutMs() {
        return getInt(ReplicationConfigs.CONTROLLER_SOCKET_TIMEOUT_MS_CONFIG);
    }

    public String interBrokerProtocolVersion() {
        return getString(ReplicationConfigs.INTER_BROKER_PROTOCOL_VERSION_CONFIG);
    }

    /**
     * Whether a refused connection proves that a peer is dead. If false, only the expiry of the peer's session does.
     */
    public boolean failureDetectionByConnection() {
        return getString(RegentConfigs.FAILURE_DETECTION_CONFIG).equals(RegentConfigs.FAILURE_DETECTION_CONNECTION);
    }

    /** Whether the detectors run, but their verdicts are only recorded. */
    public boolean onlyObservesFailures() {
        return getString(RegentConfigs.FAILURE_DETECTION_CONFIG).equals(RegentConfigs.FAILURE_DETECTION_OBSERVE);
    }

    /** Whether the detectors run. */
    public boolean watchesPeers() {
        return failureDetectionByConnection() || onlyObservesFailures();
    }

    /**
     * How long a peer may be unresponsive before this node declares it dead without consulting others; 0 disables this.
     */
    public long heartbeatTimeoutMs() {
        return getLong(RegentConfigs.HEARTBEAT_TIMEOUT_MS_CONFIG);
    }

    /** How long a peer may be unresponsive before this node reports it as silent; 0 disables this. */
    public long silenceTimeoutMs() {
        return watchesPeers() ? getLong(RegentConfigs.SILENCE_TIMEOUT_MS_CONFIG) : 0;
    }

    /** Whether a silent broker loses its leaders even if it may continue to acknowledge writes. */
    public boolean unsafeFailoverEnable() {
        return getBoolean(RegentConfigs.UNSAFE_FAILOVER_ENABLE_CONFIG);
    }

    /** The unresolved address of the admin endpoint; empty if it is disabled. */
    public Optional<InetSocketAddress> adminListener() {
        return RegentConfigs.adminListener(getString(RegentConfigs.ADMIN_LISTENER_CONFIG));
    }

    public boolean controllerPreferred() {
        return getBoolean(RegentConfigs.CONTROLLER_PREFERRED_CONFIG);
    }

    public boolean hasBrokerRole() {
        return getList(RegentConfigs.NODE_ROLES_CONFIG).contains(RegentConfigs.ROLE_BROKER);
    }

    public boolean hasControllerRole() {
        return getList(RegentConfigs.NODE_ROLES_CONFIG).contains(RegentConfigs.ROLE_CONTROLLER);
    }

    private static String canonicalHostName() {
        try {
            return InetAddress.getLocalHost().getCanonicalHostName();
        } catch (UnknownHostException e) {
            throw new ConfigException(SocketServerConfigs.ADVERTISED_LISTENERS_CONFIG
                    + " must name a host, since this machine's own name cannot be resolved: " + e.getMessage());
        }
    }
}
