package io.regent.lab.drill.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.ZooKeeperView;
import io.regent.zk.client.ZkSecurity;
import java.io.File;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ControllerWatchTest {
    private static final int TICK_MS = 2_000;
    private static final int ANY_NUMBER_OF_CLIENTS = 0;

    private final CompletableFuture<ActiveController> elected = new CompletableFuture<>();
    private final CompletableFuture<Long> gone = new CompletableFuture<>();
    private final ControllerWatch.Listener listener = new ControllerWatch.Listener() {
        @Override
        public void gone(long nanos) {
            gone.complete(nanos);
        }

        @Override
        public void elected(ActiveController controller, long nanos) {
            elected.complete(controller);
        }
    };
    private ServerCnxnFactory server;

    @BeforeEach
    void startZooKeeper(@TempDir File directory) throws Exception {
        server = ServerCnxnFactory.createFactory(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), ANY_NUMBER_OF_CLIENTS);
        server.startup(new ZooKeeperServer(directory, directory, TICK_MS));
    }

    @AfterEach
    void stopZooKeeper() {
        server.shutdown();
    }

    @Test
    void seesElectionsAgainAfterItsSessionHasExpired() throws Exception {
        try (ControllerWatch watch = new ControllerWatch("127.0.0.1:" + server.getLocalPort(), ZkSecurity.NONE)) {
            watch.listen(listener);
            watch.curator().getZookeeperClient().getZooKeeper().getTestable().injectSessionExpiration();

            assertThat(watch.controller().exists()).isFalse();
            byte[] znode = "{\"version\":1,\"brokerid\":3,\"timestamp\":\"0\"}".getBytes(StandardCharsets.UTF_8);
            watch.curator().create().withMode(CreateMode.EPHEMERAL).forPath("/controller", znode);

            assertThat(elected.get(30, TimeUnit.SECONDS).brokerId()).isEqualTo(3);
        }
    }

    /** A drill's own session can expire during a fault, if its server is cut off. */
    @Test
    void reportsAnElectionThatFollowsTheExpiryOfItsSessionWithoutBeingAsked() throws Exception {
        String address = "127.0.0.1:" + server.getLocalPort();
        try (ZooKeeperView broker = ZooKeeperView.connect(address, 30_000, ZkSecurity.NONE);
                ControllerWatch watch = new ControllerWatch(address, ZkSecurity.NONE)) {
            watch.listen(listener);
            watch.curator().getZookeeperClient().getZooKeeper().getTestable().injectSessionExpiration();

            byte[] znode = "{\"version\":1,\"brokerid\":4,\"timestamp\":\"0\"}".getBytes(StandardCharsets.UTF_8);
            broker.curator().create().forPath("/controller", znode);

            assertThat(elected.get(30, TimeUnit.SECONDS).brokerId()).isEqualTo(4);
        }
    }

    @Test
    void watchesTheControllerInTheSessionThatReplacesAnExpiredOne() throws Exception {
        String address = "127.0.0.1:" + server.getLocalPort();
        try (ZooKeeperView broker = ZooKeeperView.connect(address, 30_000, ZkSecurity.NONE)) {
            byte[] znode = "{\"version\":1,\"brokerid\":4,\"timestamp\":\"0\"}".getBytes(StandardCharsets.UTF_8);
            broker.curator().create().forPath("/controller", znode);
            try (ControllerWatch watch = new ControllerWatch(address, ZkSecurity.NONE)) {
                watch.listen(listener);
                watch.curator()
                        .getZookeeperClient()
                        .getZooKeeper()
                        .getTestable()
                        .injectSessionExpiration();
                // The watch reports the controller as soon as it has a new session.
                assertThat(elected).succeedsWithin(30, TimeUnit.SECONDS);

                broker.curator().delete().forPath("/controller");

                assertThat(gone).succeedsWithin(30, TimeUnit.SECONDS);
            }
        }
    }

    @Test
    void reportsTheControllerThatItFindsAfterAMove() throws Exception {
        String address = "127.0.0.1:" + server.getLocalPort();
        try (ZooKeeperView broker = ZooKeeperView.connect(address, 30_000, ZkSecurity.NONE)) {
            byte[] znode = "{\"version\":1,\"brokerid\":2,\"timestamp\":\"0\"}".getBytes(StandardCharsets.UTF_8);
            broker.curator().create().forPath("/controller", znode);
        }
        try (ControllerWatch watch = new ControllerWatch(address, ZkSecurity.NONE)) {
            watch.listen(listener);

            watch.moveTo(address);

            assertThat(elected.get(30, TimeUnit.SECONDS).brokerId()).isEqualTo(2);
        }
    }
}
