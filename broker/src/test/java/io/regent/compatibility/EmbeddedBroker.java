package io.regent.compatibility;

import io.regent.broker.BrokerConfig;
import io.regent.broker.BrokerServer;
import io.regent.testing.TestPorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.curator.test.TestingServer;

/** A broker that is the controller of a cluster of its own, as a program of commit 1b3762d would start it. */
final class EmbeddedBroker implements AutoCloseable {
    private final TestingServer zooKeeper;
    private final BrokerServer server;

    /** @param logs where it keeps its logs */
    EmbeddedBroker(Path logs) throws Exception {
        this(logs, Map.of());
    }

    EmbeddedBroker(Path logs, Map<String, String> overrides) throws Exception {
        zooKeeper = new TestingServer(TestPorts.next(), true);
        Map<String, String> settings = new HashMap<>(Map.of(
                "broker.id", "1",
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "log.dirs", logs.toString(),
                "zookeeper.connect", zooKeeper.getConnectString(),
                "offsets.topic.num.partitions", "1",
                "offsets.topic.replication.factor", "1",
                "log.cleaner.dedupe.buffer.size", "2097152"));
        settings.putAll(overrides);
        server = BrokerServer.start(BrokerConfig.fromMap(settings));
    }

    /** As {@code host:port}. */
    String address() {
        return server.listeners().get(0).replace("PLAINTEXT://", "");
    }

    @Override
    public void close() throws Exception {
        server.shutdown();
        zooKeeper.close();
    }
}
