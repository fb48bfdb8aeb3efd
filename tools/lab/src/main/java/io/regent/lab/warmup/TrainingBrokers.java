package io.regent.lab.warmup;

import io.regent.admin.connect.ClientSettings;
import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.lab.node.KafkaClients;
import io.regent.local.FreePorts;
import io.regent.local.LocalSecurity;
import io.regent.local.LocalUsers;
import io.regent.zk.client.ZkSecurity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Brokers that run in this JVM, so that it records how they serve clients and each other. One thread. */
final class TrainingBrokers implements AutoCloseable {
    private static final String HOST = "127.0.0.1";

    private final List<BrokerServer> brokers = new ArrayList<>();
    private final List<Integer> ports;
    private final ClientSettings clientSettings;
    private Map<String, String> lastSettings = Map.of();

    private TrainingBrokers(int count, ClientSettings clientSettings) throws IOException {
        this.ports = FreePorts.free(count);
        this.clientSettings = clientSettings;
    }

    /**
     * Starts three brokers without security.
     *
     * @param directory a new directory for their files
     * @param zooKeeper a ZooKeeper without security, in which the brokers use a chroot of their own
     */
    static TrainingBrokers plain(Path directory, String zooKeeper) throws IOException {
        return new TrainingBrokers(3, ClientSettings.NONE)
                .start(directory, zooKeeper + "/plain", "PLAINTEXT", Map.of());
    }

    /** Starts two brokers with TLS, SASL and the authorizer. The parameters are those of {@link #plain}. */
    static TrainingBrokers secured(Path directory, String zooKeeper) throws IOException {
        String connect = zooKeeper + "/secured";
        LocalSecurity security = LocalSecurity.create(directory.resolve("security"), List.of(), List.of());
        try (LocalUsers users = new LocalUsers(connect, ZkSecurity.NONE)) {
            users.register(security);
        }
        return new TrainingBrokers(2, ClientSettings.of(security.clientSettings(LocalSecurity.ADMIN)))
                .start(directory, connect, LocalSecurity.PROTOCOL, security.brokerSettings());
    }

    private TrainingBrokers start(Path directory, String zooKeeper, String protocol, Map<String, String> common) {
        for (int id = 1; id <= ports.size(); id++) {
            Map<String, String> settings = new HashMap<>(common);
            settings.put("broker.id", Integer.toString(id));
            settings.put("listeners", protocol + "://" + HOST + ":" + ports.get(id - 1));
            settings.put("log.dirs", directory.resolve("data-" + id).toString());
            settings.put("zookeeper.connect", zooKeeper);
            // All of them stop together, so no broker is left to take over leaders.
            settings.put("controlled.shutdown.enable", "false");
            settings.put("offsets.topic.num.partitions", "1");
            settings.put("group.initial.rebalance.delay.ms", "0");
            lastSettings = settings;
            brokers.add(BrokerServer.start(BrokerConfig.fromMap(settings)));
        }
        return this;
    }

    /** The settings of the broker that started last. */
    Map<String, String> lastSettings() {
        return lastSettings;
    }

    int count() {
        return ports.size();
    }

    KafkaClients clients() {
        return new KafkaClients(HOST + ":" + ports.getFirst(), clientSettings);
    }

    /** The controller, which started first, stops last. */
    @Override
    public void close() {
        brokers.reversed().forEach(BrokerServer::shutdown);
    }
}
