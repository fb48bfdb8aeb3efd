package io.regent.broker;

import com.google.common.net.HostAndPort;
import io.regent.broker.api.report.HealthReport;
import io.regent.broker.client.BlockingSender;
import io.regent.broker.client.OutgoingSecurity;
import io.regent.testing.TestPorts;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.util.ServiceUtils;

/**
 * A cluster of brokers over a real ZooKeeper, which end with the test. All clusters share one ZooKeeper server, each in
 * a chroot of its own.
 */
public final class TestCluster implements AutoCloseable {
    private static final AtomicInteger CLUSTERS = new AtomicInteger();

    private static TestingServer zooKeeper;

    private final Path dir;
    private final String zooKeeperConnect;
    private final Deque<BrokerServer> running = new ArrayDeque<>();

    /** @param dir where the nodes have their logs */
    public TestCluster(Path dir) throws Exception {
        this.dir = dir;
        this.zooKeeperConnect = zooKeeper().getConnectString() + "/cluster" + CLUSTERS.incrementAndGet();
    }

    private static synchronized TestingServer zooKeeper() throws Exception {
        if (zooKeeper == null) {
            // A server that cannot start would end the JVM of all tests, and nobody would see why.
            ServiceUtils.setSystemExitProcedure(ServiceUtils.LOG_ONLY);
            TestingServer started = newZooKeeper(null, TestPorts.next());
            Runtime.getRuntime().addShutdownHook(new Thread(() -> Utils.closeQuietly(started, "ZooKeeper")));
            zooKeeper = started;
        }
        return zooKeeper;
    }

    /**
     * A ZooKeeper server of a test's own.
     *
     * @param data where it stores; null for a place that goes with it
     * @param port one of {@link TestPorts}, which is still free when a server starts anew
     */
    static TestingServer newZooKeeper(File data, int port) throws Exception {
        return new TestingServer(new InstanceSpec(data, port, -1, -1, true, -1), true);
    }

    public BrokerServer start(int id) {
        return start(id, Map.of());
    }

    public BrokerServer start(int id, Map<String, String> overrides) {
        Map<String, String> properties = new HashMap<>(Map.of(
                "broker.id", Integer.toString(id),
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "log.dirs", logs(id).toString(),
                "zookeeper.connect", zooKeeperConnect,
                "zookeeper.session.timeout.ms", "6000",
                // The last broker of a cluster finds nobody to lead in its place.
                "controlled.shutdown.retry.backoff.ms", "100",
                "offsets.topic.num.partitions", "3",
                "offsets.topic.replication.factor", "1",
                "group.initial.rebalance.delay.ms", "0",
                "log.cleaner.dedupe.buffer.size", "2097152"));
        properties.putAll(overrides);
        BrokerServer node = BrokerServer.start(BrokerConfig.fromMap(properties));
        running.push(node);
        return node;
    }

    /** Where this cluster's znodes are, as {@code zookeeper.connect} has it. */
    public String zooKeeperConnect() {
        return zooKeeperConnect;
    }

    /** Where a node has its logs, unless they were overridden. */
    Path logs(int id) {
        return dir.resolve("logs-" + id);
    }

    /** Where clients reach a node, as {@code host:port}. */
    public static String address(BrokerServer node) {
        return node.listeners().get(0).replace("PLAINTEXT://", "");
    }

    public static Admin admin(BrokerServer node) {
        return Admin.create(Map.of("bootstrap.servers", address(node)));
    }

    /** Requests the report that {@code regent health} gets from this node. */
    HealthReport health(BrokerServer node) throws Exception {
        ApiVersionsRequest request = HealthReport.request();
        HostAndPort address = HostAndPort.fromString(address(node));
        try (OutgoingSecurity security =
                        OutgoingSecurity.of(BrokerConfig.fromMap(Map.of("zookeeper.connect", zooKeeperConnect())));
                BlockingSender sender = new BlockingSender("health", security, 60_000, Time.SYSTEM)) {
            var response = sender.send(
                    new Node(1, address.getHost(), address.getPort()),
                    new ApiVersionsRequest.Builder(request.data(), request.version(), request.version()),
                    BlockingSender.Interruption.NONE);
            return HealthReport.in(((ApiVersionsResponse) response.responseBody()).data());
        }
    }

    /** Shuts down what still runs, the last first. */
    @Override
    public void close() {
        running.forEach(BrokerServer::shutdown);
    }
}
