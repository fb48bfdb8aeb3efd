package io.regent.lab.warmup;

import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.broker.cluster.LocalUsers;
import io.regent.broker.security.local.LocalSecurity;
import io.regent.cli.common.ClientSettings;
import io.regent.cli.node.BrokerProbe;
import io.regent.cli.node.FreePorts;
import io.regent.controller.zk.client.ZkSecurity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs a secured broker in this JVM for one login, so that the class archive has the classes of TLS, SASL and the authorizer. */
final class SecuredBroker {

    private static final int TIMEOUT_MS = 60_000;

    private SecuredBroker() {}

    /**
     * @param directory a new directory for the broker's files
     * @param zooKeeper a ZooKeeper without security, in which the broker uses a chroot of its own
     */
    static void runOnce(Path directory, String zooKeeper) throws IOException {
        String connect = zooKeeper + "/secured";
        LocalSecurity security = LocalSecurity.create(directory.resolve("security"), List.of(), List.of());
        try (LocalUsers users = new LocalUsers(connect, ZkSecurity.NONE)) {
            users.register(security);
        }
        int port = FreePorts.free(1).getFirst();
        Map<String, String> settings = new HashMap<>(security.brokerSettings());
        settings.put("broker.id", "1");
        settings.put("listeners", LocalSecurity.PROTOCOL + "://127.0.0.1:" + port);
        settings.put("log.dirs", directory.resolve("data").toString());
        settings.put("zookeeper.connect", connect);
        ClientSettings admin = ClientSettings.of(security.clientSettings(LocalSecurity.ADMIN));
        BrokerServer broker = BrokerServer.start(BrokerConfig.fromMap(settings));
        try (BrokerProbe probe = BrokerProbe.connect("127.0.0.1", port, admin, TIMEOUT_MS)) {
            probe.metadata(List.of());
        } finally {
            broker.shutdown();
        }
    }
}
