package io.regent.zk.client;

import static org.awaitility.Awaitility.await;

import io.regent.metadata.znode.PersistentZnodes;
import io.regent.testing.TestPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;
import org.apache.curator.utils.ZKPaths;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.util.ServiceUtils;

/**
 * A real ZooKeeper for a test, with a client to read and write znodes, and sessions that end with the test. All tests
 * share one server, each with its own chroot, since starting a server takes longer than most tests.
 */
public final class ZkFixture implements AutoCloseable {

    private static final int TICK_MS = 500;

    /** The timeout of sessions, longer than any pause of most tests. */
    private static final int LONG_TIMEOUT_MS = 10_000;

    private static final AtomicInteger FIXTURES = new AtomicInteger();

    private static TestingServer shared;

    private final TestingServer server;
    public final ZooKeeper admin;
    private final String chroot = "/test-" + FIXTURES.incrementAndGet();
    private final List<AutoCloseable> owned = new ArrayList<>();

    public ZkFixture() throws Exception {
        this(sharedServer());
    }

    private ZkFixture(TestingServer server) throws Exception {
        this.server = server;
        admin = connect(connectString());
        create("/", null);
    }

    private static synchronized TestingServer sharedServer() throws Exception {
        if (shared == null) {
            shared = startServer();
        }
        return shared;
    }

    /** A fixture with a server of its own, which is started with this system property. */
    public static ZkFixture withOwnServer(String property, String value) throws Exception {
        System.setProperty(property, value);
        try {
            return new ZkFixture(startServer());
        } finally {
            System.clearProperty(property);
        }
    }

    /** A fixture on a server that no other one uses. */
    public static ZkFixture withOwnServer() throws Exception {
        return new ZkFixture(startServer());
    }

    private static TestingServer startServer() throws Exception {
        // Otherwise a server that cannot start would exit the JVM of all tests without a message.
        ServiceUtils.setSystemExitProcedure(ServiceUtils.LOG_ONLY);
        TestingServer started =
                new TestingServer(new InstanceSpec(null, TestPorts.next(), -1, -1, true, -1, TICK_MS, 200), true);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> Utils.closeQuietly(started, "ZooKeeper")));
        return started;
    }

    /** The connect string for the test's sessions. */
    public String connectString() {
        return inChroot(LossyProxy.connectString(server.getPort()));
    }

    private String inChroot(String hosts) {
        return hosts + chroot;
    }

    /** Stops ZooKeeper, until {@link #restart}. */
    public void stopServer() throws IOException {
        server.stop();
    }

    /** Restarts ZooKeeper with its data. */
    public void restart() throws Exception {
        server.restart();
    }

    /** A proxy between sessions and ZooKeeper, which ends with the fixture. */
    public LossyProxy proxy() throws IOException {
        return own(new LossyProxy(server.getPort()));
    }

    private static ZooKeeper connect(String connect) throws Exception {
        CountDownLatch connected = new CountDownLatch(1);
        ZooKeeper zooKeeper = new ZooKeeper(connect, 30_000, event -> connected.countDown());
        if (!connected.await(10, TimeUnit.SECONDS)) {
            throw new IllegalStateException("the test's ZooKeeper does not answer");
        }
        return zooKeeper;
    }

    /** Opens a session, which ends with the fixture. */
    public ZooKeeperSession session(String name) {
        return session(name, connectString());
    }

    public ZooKeeperSession session(String name, LossyProxy proxy) {
        return session(name, proxy, LONG_TIMEOUT_MS);
    }

    public ZooKeeperSession session(String name, LossyProxy proxy, int timeoutMs) {
        return session(name, inChroot(proxy.connectString()), timeoutMs);
    }

    public ZooKeeperSession session(String name, String connect) {
        return session(name, connect, LONG_TIMEOUT_MS);
    }

    public ZooKeeperSession session(String name, String connect, int timeoutMs) {
        ZooKeeperSession session = own(new ZooKeeperSession(
                new ZkSettings(connect, timeoutMs, 10_000, ZkSettings.DEFAULT_MAX_IN_FLIGHT, ZkSecurity.NONE), name));
        session.connect();
        return session;
    }

    public <T extends AutoCloseable> T own(T closeable) {
        owned.add(closeable);
        return closeable;
    }

    /** Creates the root znodes of a cluster. */
    public ZkFixture withRoots() throws Exception {
        for (String path : PersistentZnodes.PATHS) {
            ZKPaths.mkdirs(admin, path);
        }
        return this;
    }

    public void create(String path, String data) throws Exception {
        admin.create(path, bytes(data), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    /** Starts to create a znode if it does not exist, without waiting for it. */
    public void createInBackground(String path, String data) {
        admin.create(path, bytes(data), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, (rc, at, ctx, name) -> {}, null);
    }

    public void createEphemeral(String path, String data) throws Exception {
        admin.create(path, bytes(data), Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
    }

    /** Creates a topic with one partition, as a controller would have written it. Replicas and ISR are JSON arrays. */
    public void createTopic(String name, String replicas, int leader, String isr) throws Exception {
        String path = "/brokers/topics/" + name;
        create(path, "{\"version\":1,\"partitions\":{\"0\":" + replicas + "}}");
        create(path + "/partitions", null);
        create(path + "/partitions/0", null);
        create(
                path + "/partitions/0/state",
                "{\"controller_epoch\":1,\"leader\":" + leader + ",\"version\":1,\"leader_epoch\":0,\"isr\":" + isr
                        + "}");
    }

    public void set(String path, String data) throws Exception {
        admin.setData(path, bytes(data), -1);
    }

    public void delete(String path) throws Exception {
        admin.delete(path, -1);
    }

    public String read(String path) throws Exception {
        byte[] data = admin.getData(path, false, null);
        return data == null ? null : new String(data, StandardCharsets.UTF_8);
    }

    public Stat stat(String path) throws Exception {
        return admin.exists(path, false);
    }

    public boolean exists(String path) throws KeeperException, InterruptedException {
        return admin.exists(path, false) != null;
    }

    /** Expires a session on the server, from which its owner learns it. */
    public void expire(ZooKeeperSession session) throws Exception {
        CompletableFuture<ZooKeeper> current = new CompletableFuture<>();
        session.thread()
                .execute(() ->
                        current.complete(((ZooKeeperHandle) session.handle().orElseThrow()).zooKeeper));
        ZooKeeper expiring = current.get(5, TimeUnit.SECONDS);
        // The owner may take its session back before the other client has closed it.
        await("the end of the session")
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(60))
                .until(() -> takeOverAndClose(expiring) == KeeperState.Expired);
    }

    /** Returns the state in which another client has found the session. */
    private KeeperState takeOverAndClose(ZooKeeper owner) throws Exception {
        CompletableFuture<KeeperState> state = new CompletableFuture<>();
        try (ZooKeeper other = new ZooKeeper(
                connectString(),
                30_000,
                event -> state.complete(event.getState()),
                owner.getSessionId(),
                owner.getSessionPasswd())) {
            return state.get(30, TimeUnit.SECONDS);
        }
    }

    public static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws Exception {
        Collections.reverse(owned);
        for (AutoCloseable each : owned) {
            each.close();
        }
        admin.close();
    }
}
