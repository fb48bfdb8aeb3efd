package io.regent.zk.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What {@link ZkSession} and {@link ZkHandle} guarantee, over a real ZooKeeper and a simulated one. */
abstract class ZkSessionContract {

    private ZkEnvironment zk;
    private ZkSession session;
    private ZkHandle handle;
    private ZkHandle other;

    abstract ZkEnvironment open();

    @BeforeEach
    void start() {
        zk = open();
        session = zk.session("one");
        handle = zk.handle(session);
        other = zk.handle(zk.session("other"));
        create("/t", "t");
    }

    @AfterEach
    void stop() {
        zk.close();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static Op creation(String path, String data) {
        return Op.create(path, bytes(data), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    private void create(String path, String data) {
        zk.get(other.create(path, bytes(data), CreateMode.PERSISTENT));
    }

    private void set(String path, String data) {
        zk.get(other.set(path, bytes(data), -1));
    }

    private void delete(String path) {
        zk.get(other.multi(List.of(Op.delete(path, -1))));
    }

    /** Reads a znode after a sync, so that all earlier writes are seen. */
    private Optional<Znode> read(String path) {
        zk.get(handle.sync(path));
        return zk.get(handle.read(path));
    }

    private ZkFailure failure(CompletableFuture<?> call) {
        zk.await(call::isDone);
        try {
            call.join();
        } catch (CompletionException e) {
            return (ZkFailure) e.getCause();
        }
        throw new AssertionError("the call did not fail");
    }

    /** Records events as {@code NodeCreated /path}. */
    private static Watcher recording(List<String> events) {
        return event -> {
            if (event.getType() != EventType.None) {
                events.add(event.getType() + " " + event.getPath());
            }
        };
    }

    @Test
    void aMultiWithAFailedOperationDoesNothingAndNamesIt() {
        ZkFailure refused = failure(handle.multi(
                List.of(creation("/t/new", ""), Op.check("/t", 7), Op.setData("/t", bytes("changed"), -1))));
        assertThat(refused.is(Code.BADVERSION)).isTrue();
        assertThat(refused.getMessage()).contains("/t").doesNotContain("/t/new");
        assertThat(refused.outcomeUnknown()).isFalse();
        assertThat(read("/t/new")).isEmpty();
        assertThat(read("/t").orElseThrow().version()).isZero();
    }

    @Test
    void aWriteIsAtomicAndNamesTheFailedOperation() {
        zk.get(handle.multi(List.of(
                Op.check("/t", 0),
                creation("/t/new", ""),
                creation("/t/new/ü", "y"),
                Op.setData("/t/new", bytes("x"), 0),
                Op.setData("/t/new", null, 1),
                Op.delete("/t/new/ü", 0))));
        assertThat(read("/t/new").orElseThrow().version()).isEqualTo(2);
        assertThat(zk.get(handle.children("/t/new"))).isEmpty();

        ZkFailure refused = failure(
                handle.multi(List.of(Op.setData("/t/new", bytes("z"), 2), Op.check("/t", 7), Op.delete("/t/new", -1))));
        assertThat(refused.is(Code.BADVERSION)).isTrue();
        assertThat(refused.path()).isEqualTo("/t");
        assertThat(read("/t/new").orElseThrow().version()).isEqualTo(2);
    }

    @Test
    void aMultiSeesItsOwnChanges() {
        List<OpResult> results = zk.get(handle.multi(List.of(
                creation("/t/new", ""),
                creation("/t/new/below", ""),
                Op.setData("/t/new", bytes("x"), 0),
                Op.check("/t/new", 1),
                Op.delete("/t/new/below", 0))));
        assertThat(results).hasSize(5);
        assertThat(((OpResult.SetDataResult) results.get(2)).getStat().getVersion())
                .isEqualTo(1);
        assertThat(zk.get(handle.children("/t"))).containsExactly("new");
    }

    @Test
    void versionsRiseWithEachWriteAndARecreatedZnodeHasANewCzxid() {
        long before = read("/t").orElseThrow().czxid();
        assertThat(zk.get(handle.set("/t", bytes("a"), 0))).isEqualTo(1);
        assertThat(zk.get(handle.set("/t", bytes("b"), -1))).isEqualTo(2);
        assertThat(read("/t").orElseThrow().czxid()).isEqualTo(before);
        delete("/t");
        create("/t", "again");
        assertThat(read("/t").orElseThrow().version()).isZero();
        assertThat(read("/t").orElseThrow().czxid()).isGreaterThan(before);
    }

    @Test
    void failedWritesHaveTheCodeOfTheirReason() {
        create("/t/below", "");
        assertThat(failure(handle.create("/t", null, CreateMode.PERSISTENT)).is(Code.NODEEXISTS))
                .isTrue();
        assertThat(failure(handle.create("/none/t", null, CreateMode.PERSISTENT))
                        .is(Code.NONODE))
                .isTrue();
        assertThat(failure(handle.set("/t", null, 3)).is(Code.BADVERSION)).isTrue();
        assertThat(failure(handle.set("/none", null, -1)).is(Code.NONODE)).isTrue();
        assertThat(failure(handle.multi(List.of(Op.delete("/t", -1)))).is(Code.NOTEMPTY))
                .isTrue();
        assertThat(failure(handle.multi(List.of(Op.delete("/none", -1)))).is(Code.NONODE))
                .isTrue();
        assertThat(failure(handle.multi(List.of(Op.check("/none", -1)))).is(Code.NONODE))
                .isTrue();
        zk.get(handle.create("/t/mine", null, CreateMode.EPHEMERAL));
        assertThat(failure(handle.create("/t/mine/below", null, CreateMode.PERSISTENT))
                        .is(Code.NOCHILDRENFOREPHEMERALS))
                .isTrue();
    }

    @Test
    void manyZnodesAreReadInOrderAndEmptyWhereMissing() {
        create("/u", "u");
        zk.get(handle.sync("/u"));
        List<Optional<Znode>> read = zk.get(handle.readAll(List.of("/u", "/none", "/t")));
        assertThat(read).hasSize(3);
        assertThat(read.get(0).orElseThrow().path()).isEqualTo("/u");
        assertThat(read.get(1)).isEmpty();
        assertThat(new String(read.get(2).orElseThrow().data(), StandardCharsets.UTF_8))
                .isEqualTo("t");
        assertThat(zk.get(handle.readAll(List.of()))).isEmpty();
        assertThat(zk.get(handle.read("/none"))).isEmpty();
        assertThat(zk.get(handle.children("/none"))).isEmpty();
    }

    @Test
    void aPathThatNoZnodeCanHaveCostsNoOtherRead() {
        create("/valid", "x");

        assertThat(zk.get(handle.readAll(List.of("/config/..", "/valid"))))
                .map(Optional::isPresent)
                .containsExactly(false, true);
    }

    @Test
    void sequentialZnodesCountAllChildrenEverCreated() {
        List<String> made = new ArrayList<>();
        made.add(zk.get(handle.create("/t/s-", null, CreateMode.PERSISTENT_SEQUENTIAL)));
        made.add(zk.get(handle.create("/t/s-", null, CreateMode.PERSISTENT_SEQUENTIAL)));
        zk.get(handle.multi(List.of(Op.delete(made.get(0), -1))));
        zk.get(handle.create("/t/plain", null, CreateMode.PERSISTENT));
        made.add(zk.get(handle.create("/t/s-", null, CreateMode.PERSISTENT_SEQUENTIAL)));
        assertThat(made).containsExactly("/t/s-0000000000", "/t/s-0000000001", "/t/s-0000000003");
    }

    @Test
    void pipelinedCallsAreServedInOrder() {
        List<CompletableFuture<Integer>> written = new ArrayList<>();
        for (int version = 0; version < 20; version++) {
            written.add(handle.set("/t", bytes("v" + version), version));
        }
        CompletableFuture<Optional<Znode>> read = handle.read("/t");
        assertThat(zk.get(read).orElseThrow().version()).isEqualTo(20);
        assertThat(written).allMatch(each -> each.isDone() && !each.isCompletedExceptionally());
    }

    @Test
    void ephemeralZnodesAreGoneWhenTheSessionExpiresAndAnotherBegins() {
        List<String> states = new CopyOnWriteArrayList<>();
        session.addListener(new ZkSession.Listener() {
            @Override
            public void began(ZkHandle begun) {
                states.add(begun.sessionId() == handle.sessionId() ? "the same began" : "another began");
            }

            @Override
            public void expired() {
                states.add("expired");
            }
        });
        zk.get(handle.create("/t/mine", null, CreateMode.EPHEMERAL));
        Znode mine = zk.get(handle.read("/t/mine")).orElseThrow();
        assertThat(mine.owner()).isEqualTo(handle.sessionId());

        zk.expire(session);

        zk.await(() -> states.contains("another began"));
        assertThat(states).containsExactly("expired", "another began");
        ZkHandle next = zk.handle(session);
        assertThat(zk.get(next.read("/t/mine"))).isEmpty();
        assertThat(failure(handle.read("/t")).is(Code.SESSIONEXPIRED)).isTrue();
    }

    @Test
    void aPersistentWatchReportsEachChangeOfItsZnodeAndItsChildren() {
        List<String> events = new CopyOnWriteArrayList<>();
        zk.get(handle.watch("/w", AddWatchMode.PERSISTENT, recording(events)));
        create("/w", "");
        set("/w", "a");
        set("/w", "b");
        create("/w/child", "");
        set("/w/child", "not watched");
        delete("/w/child");
        delete("/w");
        create("/w", "");
        read("/w");
        assertThat(events)
                .containsExactly(
                        "NodeCreated /w",
                        "NodeDataChanged /w",
                        "NodeDataChanged /w",
                        "NodeChildrenChanged /w",
                        "NodeChildrenChanged /w",
                        "NodeDeleted /w",
                        "NodeCreated /w");
    }

    @Test
    void aRecursiveWatchReportsAllChangesBelowItsPath() {
        List<String> events = new CopyOnWriteArrayList<>();
        zk.get(handle.watch("/w", AddWatchMode.PERSISTENT_RECURSIVE, recording(events)));
        create("/w", "");
        create("/w/a", "");
        create("/w/a/b", "");
        create("/where", "not watched");
        set("/w/a/b", "x");
        delete("/w/a/b");
        read("/w");
        assertThat(events)
                .containsExactly(
                        "NodeCreated /w",
                        "NodeCreated /w/a",
                        "NodeCreated /w/a/b",
                        "NodeDataChanged /w/a/b",
                        "NodeDeleted /w/a/b");
    }

    @Test
    void aRemovedWatchReportsNothingUntilItIsSetAgain() {
        List<String> events = new CopyOnWriteArrayList<>();
        Watcher watcher = recording(events);
        zk.get(handle.watch("/w", AddWatchMode.PERSISTENT_RECURSIVE, watcher));
        create("/w", "");
        zk.get(handle.unwatch("/w"));
        create("/w/a", "");
        zk.get(handle.watch("/w", AddWatchMode.PERSISTENT_RECURSIVE, watcher));
        create("/w/b", "");
        read("/w");
        assertThat(events).contains("NodeCreated /w", "NodeCreated /w/b").doesNotContain("NodeCreated /w/a");
    }

    @Test
    void watchEventsComeBeforeRepliesThatShowTheChange() {
        for (AddWatchMode mode : AddWatchMode.values()) {
            List<String> events = new CopyOnWriteArrayList<>();
            String path = "/t/" + mode;
            create(path, "");
            zk.get(handle.sync(path));
            zk.get(handle.watch(path, mode, recording(events)));
            for (int version = 1; version <= 10; version++) {
                CompletableFuture<Integer> written = other.set(path, bytes("x"), -1);
                int seen = 0;
                while (seen < version) {
                    CompletableFuture<Boolean> wasReported = new CompletableFuture<>();
                    CompletableFuture<Integer> reading = handle.read(path).thenApply(found -> {
                        int now = found.orElseThrow().version();
                        wasReported.complete(events.size() >= now);
                        return now;
                    });
                    seen = zk.get(reading);
                    assertThat(zk.get(wasReported))
                            .as("version %s of %s is reported", seen, path)
                            .isTrue();
                }
                zk.get(written);
            }
        }
    }

    @Test
    void aWatchEndsWithTheConnectionAndCanBeSetAgain() {
        List<String> events = new CopyOnWriteArrayList<>();
        Watcher watcher = recording(events);
        List<String> states = new CopyOnWriteArrayList<>();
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
        });
        zk.get(handle.watch("/t", AddWatchMode.PERSISTENT, watcher));
        zk.get(handle.watch("/t", AddWatchMode.PERSISTENT_RECURSIVE, watcher));
        zk.withoutConnection(session, () -> {
            zk.await(() -> states.contains("suspended"));
            create("/t/missed", "");
            set("/t", "missed");
        });
        zk.await(() -> states.contains("reconnected"));
        assertThat(read("/t/missed")).isPresent();
        set("/t", "missed too");
        read("/t");
        assertThat(events).isEmpty();
        assertThat(states).containsExactly("suspended", "reconnected");

        zk.get(handle.watch("/t", AddWatchMode.PERSISTENT, watcher));
        zk.get(handle.watch("/t", AddWatchMode.PERSISTENT_RECURSIVE, watcher));
        delete("/t/missed");
        read("/t");
        assertThat(events).containsExactlyInAnyOrder("NodeChildrenChanged /t", "NodeDeleted /t/missed");
    }

    @Test
    void aCallWhoseReplyIsLostFailsWithAnUnknownOutcome() {
        ZkFailure lost = failure(zk.losingReply(session, () -> handle.multi(List.of(creation("/t/unheard", "")))));
        assertThat(lost.outcomeUnknown()).isTrue();
        zk.await(() -> zk.get(other.read("/t/unheard")).isPresent());
    }
}
