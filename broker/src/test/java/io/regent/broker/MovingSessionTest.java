package io.regent.broker;

import static io.regent.broker.SecuredZooKeeper.PASSWORD;
import static io.regent.broker.SecuredZooKeeper.login;
import static io.regent.broker.SecuredZooKeeper.serverLogins;
import static io.regent.broker.SecuredZooKeeper.serverTls;
import static io.regent.broker.SecuredZooKeeper.tls;
import static io.regent.broker.SecuredZooKeeper.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.regent.broker.security.TestCertificates;
import io.regent.testing.TcpProxy;
import io.regent.zk.client.Calls;
import io.regent.zk.client.RetriedCall;
import io.regent.zk.client.ZkHandle;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import io.regent.zk.client.ZooKeeperSession;
import io.regent.zk.store.Notifications;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.CreateMode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two proxies of one ZooKeeper server stand for two servers of an ensemble. */
@Tag("thorough")
class MovingSessionTest {

    private static final int SESSION_TIMEOUT_MS = 200_000;

    /** Shorter than the times after which ZooKeeper's client would give up a connection or an attempt by itself. */
    private static final int LIMIT_MS = 90_000;

    private static final Duration LIMIT = Duration.ofMillis(LIMIT_MS);

    @TempDir
    private Path dir;

    private SecuredZooKeeper zooKeeper;
    private TcpProxy first;
    private TcpProxy second;

    /** Only the first proxy responds afterwards, so sessions begin there, whichever they try first. */
    private ZkSettings start(boolean secure) throws Exception {
        zooKeeper = new SecuredZooKeeper(dir);
        zooKeeper.start(
                secure ? with(serverLogins(PASSWORD), serverTls(TestCertificates.broker())) : Map.of(),
                SESSION_TIMEOUT_MS / 20);
        first = new TcpProxy(zooKeeper.port());
        second = new TcpProxy(zooKeeper.port());
        second.stall();
        Map<String, String> keys = secure
                ? with(with(login("kafka", PASSWORD), tls(TestCertificates.client())), ZkSecurity.SET_ACL, "true")
                : Map.of();
        return new ZkSettings(
                first.address() + "," + second.address(), SESSION_TIMEOUT_MS, LIMIT_MS, 1, ZkSecurity.of(keys));
    }

    @AfterEach
    void stop() throws Exception {
        first.close();
        second.close();
        zooKeeper.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSessionLeavesASilentServerAndKeepsItsZnodes(boolean secure) throws Exception {
        ZkSettings settings = start(secure);
        try (ZooKeeperSession node = new ZooKeeperSession(settings, "moving")) {
            node.connect();
            assertThat(RetriedCall.call(node, handle -> handle.create("/node", null, CreateMode.EPHEMERAL)))
                    .succeedsWithin(LIMIT);
            Set<String> seen = ConcurrentHashMap.newKeySet();
            Notifications<String> changes = new Notifications<>(node, List.of("/changes"), (path, data) -> path);
            RetriedCall.call(node, handle -> Calls.createMissing(handle, List.of("/changes/before")))
                    .get();
            changes.watch(changes::readNew, news -> seen.addAll(news.keys()));
            await().atMost(LIMIT).until(() -> seen.contains("/changes/before"));

            second.resume();
            first.stall();

            assertThat(RetriedCall.call(node, handle -> handle.set("/node", new byte[1], -1)))
                    .succeedsWithin(LIMIT);
            assertThat(RetriedCall.call(
                            node,
                            handle -> handle.read("/node")
                                    .thenApply(read -> read.orElseThrow().owner() == handle.sessionId())))
                    .succeedsWithin(LIMIT)
                    .isEqualTo(true);
            RetriedCall.call(node, handle -> Calls.createMissing(handle, List.of("/changes/after")))
                    .get();
            await().atMost(LIMIT).until(() -> seen.contains("/changes/after"));
        }
    }

    @Test
    void aCallThatASlowServerDelaysDoesNotFail() throws Exception {
        try (ZooKeeperSession node = new ZooKeeperSession(start(false), "slow")) {
            node.connect();
            ZkHandle handle =
                    RetriedCall.call(node, CompletableFuture::completedFuture).get();
            second.resume();
            first.stallExisting();
            int before = first.accepted();
            CompletableFuture<String> created = handle.create("/slow", null, CreateMode.PERSISTENT);

            await("three queries of the server's status").atMost(LIMIT).until(() -> first.accepted() >= before + 3);
            assertThat(created).isNotDone();
            first.resume();

            assertThat(created).succeedsWithin(LIMIT);
        }
    }
}
