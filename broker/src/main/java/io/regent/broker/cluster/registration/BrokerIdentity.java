package io.regent.broker.cluster.registration;

import io.regent.broker.BrokerConfig;
import io.regent.broker.ListenerConfig;
import io.regent.broker.StartupException;
import io.regent.broker.cluster.StartupCalls;
import io.regent.broker.log.manager.LogManager;
import io.regent.metadata.BrokerRegistration;
import io.regent.metadata.Endpoint;
import io.regent.metadata.Feature;
import io.regent.metadata.ProtocolLevel;
import io.regent.metadata.znode.BrokerZnode;
import io.regent.zk.cluster.ClusterZnodes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.config.ServerConfigs;

/**
 * Determines the id and the endpoints that a broker registers. Called once, by the thread that starts the broker; may
 * block on ZooKeeper.
 */
public final class BrokerIdentity {
    private BrokerIdentity() {}

    /**
     * The configured id, or else the id stored in the log directories, or else a new id from ZooKeeper.
     *
     * @throws StartupException if there is no id and none may be generated
     */
    public static int decide(BrokerConfig config, ClusterZnodes znodes) {
        return known(config).orElseGet(() -> StartupCalls.await(znodes.generateBrokerId(config.reservedBrokerMaxId())));
    }

    /**
     * As {@link #decide}, but empty if the id has to be generated. Changes nothing.
     *
     * @throws StartupException if there is no id and none may be generated
     */
    public static OptionalInt known(BrokerConfig config) {
        if (config.brokerId() >= 0) {
            return OptionalInt.of(config.brokerId());
        }
        OptionalInt stored = stored(config);
        if (stored.isEmpty() && !config.brokerIdGenerationEnable()) {
            throw new StartupException(ServerConfigs.BROKER_ID_CONFIG + " is not set, and "
                    + ServerConfigs.BROKER_ID_GENERATION_ENABLE_CONFIG + " is false");
        }
        return stored;
    }

    private static OptionalInt stored(BrokerConfig config) {
        List<File> dirs = config.logDirs().stream().map(Path::toFile).toList();
        try {
            return LogManager.storedBrokerId(dirs);
        } catch (IOException e) {
            throw new StartupException("cannot read the broker id from a log directory: " + e.getMessage());
        }
    }

    /** @param boundPort returns the port to which a listener is bound, which replaces an advertised port 0 */
    public static BrokerRegistration registration(
            int brokerId, BrokerConfig config, ToIntFunction<ListenerName> boundPort) {
        return new BrokerRegistration(
                brokerId,
                -1,
                endpoints(config.advertisedListeners(), boundPort),
                config.rack(),
                Integer.getInteger("com.sun.management.jmxremote.port", -1),
                // As the controller, a node that gives no topic ids would hide new topics from the features' groups.
                protocolLevel(config).hasTopicIds() ? Feature.supported() : Map.of(),
                System.currentTimeMillis(),
                BrokerZnode.CURRENT_VERSION);
    }

    /** The highest level that this node uses as the controller. */
    public static ProtocolLevel protocolLevel(BrokerConfig config) {
        String[] release = MetadataVersion.fromVersionString(config.interBrokerProtocolVersion())
                .shortVersion()
                .split("\\.", -1);
        return ProtocolLevel.of(Integer.parseInt(release[0]), Integer.parseInt(release[1]));
    }

    /** @param boundPort as for {@link #registration} */
    public static List<Endpoint> endpoints(
            List<org.apache.kafka.common.Endpoint> listeners, ToIntFunction<ListenerName> boundPort) {
        return listeners.stream()
                .map(advertised -> {
                    ListenerName name = ListenerConfig.nameOf(advertised);
                    int port = advertised.port() == 0 ? boundPort.applyAsInt(name) : advertised.port();
                    return new Endpoint(name.value(), advertised.securityProtocol().name, advertised.host(), port);
                })
                .toList();
    }
}
