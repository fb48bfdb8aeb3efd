package io.regent.zk.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What ends a session, and what does not. */
@Tag("thorough")
class SessionKeeperTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final String MINE = "/mine";

    private final List<String> states = new CopyOnWriteArrayList<>();
    private ZkFixture zk;
    private LossyProxy proxy;
    private ZooKeeperHandle handle;
    private long sessionId;

    @BeforeEach
    void start() throws Exception {
        zk = new ZkFixture();
        proxy = zk.proxy();
    }

    @AfterEach
    void stop() throws Exception {
        zk.close();
    }

    /** Opens a session over the proxy. */
    private void open(int timeoutMs) throws Exception {
        observe(zk.session("kept", proxy, timeoutMs));
    }

    /** Records the session's states, and creates an ephemeral znode. */
    private void observe(ZooKeeperSession session) throws Exception {
        session.addListener(new ZkSession.Listener() {
            @Override
            public void began(ZkHandle begun) {
                states.add("began");
            }

            @Override
            public void suspended() {
                states.add("suspended");
            }

            @Override
            public void reconnected(ZkHandle again) {
                states.add("reconnected");
            }

            @Override
            public void expired() {
                states.add("expired");
            }
        });
        CompletableFuture<ZkHandle> current = new CompletableFuture<>();
        session.thread().execute(() -> current.complete(session.handle().orElseThrow()));
        handle = (ZooKeeperHandle) current.get(10, TimeUnit.SECONDS);
        sessionId = handle.sessionId();
        handle.create(MINE, null, CreateMode.EPHEMERAL).get(10, TimeUnit.SECONDS);
        states.clear();
    }

    private void awaitReconnect() {
        await().atMost(PATIENCE).until(() -> states.contains("reconnected"));
    }

    private void assertKept() throws Exception {
        assertThat(states).doesNotContain("expired", "began");
        // The fixture's own client reconnects by itself after an outage.
        await().atMost(PATIENCE).ignoreExceptions().until(() -> zk.exists(MINE));
        assertThat(zk.stat(MINE).getEphemeralOwner()).isEqualTo(sessionId);
        assertThat(handle.read(MINE).get(10, TimeUnit.SECONDS)).isPresent();
    }

    @Test
    void anOutageThatZooKeepersClientGivesUpInCostsNoSession() throws Exception {
        observe(zk.session("kept", zk.connectString(), 4_000));
        SessionClient first = handle.zooKeeper;

        zk.stopServer();
        await("another client").atMost(PATIENCE).until(() -> handle.zooKeeper != first);
        zk.restart();

        awaitReconnect();
        assertKept();
        assertThat(states).containsExactly("suspended", "reconnected");
    }

    @Test
    void aSessionThatZooKeeperEndedMeanwhileIsReplaced() throws Exception {
        open(6_000);

        proxy.partition();
        await("the end of the session").atMost(PATIENCE).until(() -> !zk.exists(MINE));
        proxy.restore();

        await().atMost(PATIENCE).until(() -> states.contains("began"));
        assertThat(states).startsWith("suspended", "expired", "began");
    }

    @Test
    void aRefusedLoginIsRepeatedInTheSameSession() throws Exception {
        open(10_000);

        proxy.refuseLogins();

        awaitReconnect();
        assertKept();
        assertThat(states).containsExactly("suspended", "reconnected");
    }

    @Test
    void aSessionOpensAlthoughItsFirstReadLosesTheConnection() throws Exception {
        proxy.loseNext(OpCode.getData, 1);

        open(10_000);

        assertThat(proxy.losses()).isOne();
        assertKept();
    }

    @Test
    void aSessionUsesWhatItsPresentServerCanDo() throws Exception {
        open(10_000);
        List<String> events = new CopyOnWriteArrayList<>();
        for (boolean old : new boolean[] {true, false, true, false}) {
            proxy.pretendOld(old);
            states.clear();
            proxy.partition();
            await().atMost(PATIENCE).until(() -> states.contains("suspended"));
            proxy.restore();
            awaitReconnect();

            String expected = old ? Code.UNIMPLEMENTED.toString() : "done";
            await().atMost(PATIENCE).until(() -> watchTree(events), expected::equals);
            // The session's own first request may have found the old server, which is still closing that connection.
            await().atMost(PATIENCE).until(() -> outcome(handle.sync(MINE)), "done"::equals);
            assertThat(outcome(watch(AddWatchMode.PERSISTENT, events))).isEqualTo("done");
            assertThat(handle.readAll(List.of(MINE, "/none")).get(10, TimeUnit.SECONDS))
                    .hasSize(2);
            events.clear();
            zk.set(MINE, "old: " + old);
            await().atMost(PATIENCE).until(() -> events.contains(MINE));
        }
        assertKept();
    }

    /**
     * The first such request shows that a server is old, and costs the connection. Returns when the session is
     * connected.
     */
    private String watchTree(List<String> events) {
        states.clear();
        String outcome = outcome(watch(AddWatchMode.PERSISTENT_RECURSIVE, events));
        if (outcome.equals(Code.CONNECTIONLOSS.toString())) {
            awaitReconnect();
        }
        return outcome;
    }

    private CompletableFuture<Void> watch(AddWatchMode mode, List<String> events) {
        return handle.watch(MINE, mode, event -> {
            if (event.getType() != EventType.None) {
                events.add(event.getPath());
            }
        });
    }

    private static String outcome(CompletableFuture<Void> call) {
        try {
            call.join();
            return "done";
        } catch (CompletionException e) {
            return ZkFailure.of(e).code().toString();
        }
    }
}
