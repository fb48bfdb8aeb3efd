package io.regent.broker.cluster.store;

import static io.regent.broker.security.acl.Acls.allow;
import static io.regent.broker.security.acl.Acls.topic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import com.google.common.collect.Sets;
import io.regent.broker.CapturedLog;
import io.regent.broker.security.acl.AclLayout;
import io.regent.broker.security.store.SharedStore;
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.testing.TestPorts;
import io.regent.zk.client.Curators;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZkSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With the layout of ACLs, over a real ZooKeeper. */
@Tag("thorough")
class ZkSharedStoreTest {
    private static final AclLayout LAYOUT = new AclLayout();
    private static final ResourcePattern ORDERS = topic("orders");
    private static final int SESSION_MS = 30_000;
    private static final AtomicInteger CHROOTS = new AtomicInteger();
    private static final ConditionFactory SOON =
            await().pollInterval(Duration.ofMillis(20)).atMost(Duration.ofSeconds(90));

    private static TestingServer zooKeeper;

    private final String connect = zooKeeper.getConnectString() + "/store" + CHROOTS.incrementAndGet();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /** One broker's store, with the faults that a test can inject. */
    private final class Node implements SharedStore.Listener<ResourcePattern, Set<AccessControlEntry>> {
        final Map<ResourcePattern, Set<AccessControlEntry>> copy = new ConcurrentHashMap<>();
        final Set<ResourcePattern> unreadable = ConcurrentHashMap.newKeySet();
        final AtomicInteger valuesPassed = new AtomicInteger();
        final AtomicInteger repliesToLose = new AtomicInteger();
        final AtomicLong clockNs = new AtomicLong();
        final CuratorFramework curator;
        final ZkSharedStore<ResourcePattern, Set<AccessControlEntry>> store;

        Node() throws Exception {
            this(SESSION_MS);
        }

        Node(int connectionTimeoutMs) throws Exception {
            curator = CuratorFrameworkFactory.builder()
                    .connectString(connect)
                    .sessionTimeoutMs(SESSION_MS)
                    .connectionTimeoutMs(0)
                    .retryPolicy(new RetryNTimes(0, 0))
                    .ensembleTracker(false)
                    .dontUseContainerParents()
                    .zookeeperFactory((address, timeoutMs, watcher, readOnly) -> losingReplies(address, watcher))
                    .build();
            curator.start();
            curator.blockUntilConnected();
            Time time = new ManualTime(clockNs);
            store = new ZkSharedStore<>(
                    "ACLs",
                    LAYOUT,
                    new CuratorBatches(curator, new ZkSettings(connect, SESSION_MS, connectionTimeoutMs, 10)),
                    time);
            opened.push(store);
            store.start(this);
        }

        private ZooKeeper losingReplies(String address, Watcher watcher) throws IOException {
            return new ZooKeeper(address, SESSION_MS, watcher) {
                @Override
                public void multi(Iterable<Op> ops, AsyncCallback.MultiCallback callback, Object context) {
                    boolean lost = repliesToLose.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
                    super.multi(
                            ops,
                            (code, path, same, results) -> callback.processResult(
                                    lost ? Code.CONNECTIONLOSS.intValue() : code, path, same, lost ? null : results),
                            context);
                }
            };
        }

        @Override
        public void changed(Map<ResourcePattern, Optional<Set<AccessControlEntry>>> values) {
            valuesPassed.addAndGet(values.size());
            values.forEach((key, value) -> copy.compute(key, (same, old) -> value.orElse(null)));
        }

        @Override
        public void unreadable(ResourcePattern key, String problem) {
            unreadable.add(key);
        }

        CompletableFuture<Map<ResourcePattern, ApiException>> add(ResourcePattern resource, String... users) {
            return store.update(() -> Map.of(resource, adding(users)));
        }

        void expireSession() throws Exception {
            curator.getZookeeperClient().getZooKeeper().getTestable().injectSessionExpiration();
        }
    }

    private record ManualTime(AtomicLong clockNs) implements Time {
        @Override
        public long milliseconds() {
            return hiResClockMs();
        }

        @Override
        public long nanoseconds() {
            return clockNs.get();
        }

        @Override
        public void sleep(long ms) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void waitObject(Object monitor, Supplier<Boolean> condition, long deadlineMs) {
            throw new UnsupportedOperationException();
        }
    }

    @BeforeAll
    static void startZooKeeper() throws Exception {
        zooKeeper = new TestingServer(new InstanceSpec(null, TestPorts.next(), -1, -1, true, -1), true);
    }

    @AfterAll
    static void stopZooKeeper() throws Exception {
        zooKeeper.close();
    }

    @AfterEach
    void close() {
        opened.forEach(each -> Utils.closeQuietly(each, "client"));
    }

    private CuratorFramework tool() throws Exception {
        CuratorFramework tool = Curators.connect(connect, SESSION_MS, SESSION_MS, ZkSecurity.NONE);
        opened.push(tool);
        return tool;
    }

    private static Set<AccessControlEntry> entries(String... users) {
        return Stream.of(users)
                .map(user -> allow(user, AclOperation.READ, ORDERS).entry())
                .collect(Collectors.toSet());
    }

    private static UnaryOperator<Optional<Set<AccessControlEntry>>> adding(String... users) {
        return stored -> Optional.of(Set.copyOf(Sets.union(stored.orElse(Set.of()), entries(users))));
    }

    private static void write(CuratorFramework tool, ResourcePattern resource, byte[] data) {
        try {
            tool.create().orSetData().forPath(LAYOUT.path(resource), data);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static void announce(CuratorFramework tool, String data) throws Exception {
        tool.create()
                .withMode(CreateMode.PERSISTENT_SEQUENTIAL)
                .forPath("/kafka-acl-changes/acl_changes_", Utils.utf8(data));
    }

    @Test
    void aChangeIsInForceHereAtOnceAndReachesOtherNodes() throws Exception {
        Node one = new Node();
        Node other = new Node();

        assertThat(one.add(ORDERS, "alice").get()).isEmpty();
        assertThat(one.copy).containsEntry(ORDERS, entries("alice"));
        SOON.until(() -> other.copy.equals(one.copy));

        assertThat(other.store
                        .update(() -> Map.of(ORDERS, stored -> Optional.empty()))
                        .get())
                .isEmpty();
        assertThat(other.copy).isEmpty();
        assertThat(tool().getChildren().forPath("/kafka-acl/Topic")).isEmpty();
        SOON.until(one.copy::isEmpty);
    }

    @Test
    void keepsWhatAnotherNodeWritesBetweenTheReadAndTheWrite() throws Exception {
        Node node = new Node();
        CuratorFramework tool = tool();
        // The first conflict is over the creation of the znode, the second over its version.
        Deque<Set<AccessControlEntry>> others = new ArrayDeque<>(List.of(entries("bob"), entries("bob", "carol")));

        var failures = node.store.update(() -> Map.of(ORDERS, stored -> {
            if (!others.isEmpty()) {
                write(tool, ORDERS, LAYOUT.encode(others.remove()));
            }
            return adding("alice").apply(stored);
        }));

        assertThat(failures.get()).isEmpty();
        assertThat(new Node().copy).containsEntry(ORDERS, entries("alice", "bob", "carol"));
    }

    @Test
    void givesUpOnAKeyThatAlwaysConflictsAndWritesTheOthers() throws Exception {
        Node node = new Node();
        CuratorFramework tool = tool();

        var failures = node.store.update(() -> Map.of(topic("calm"), adding("alice"), ORDERS, stored -> {
            write(tool, ORDERS, LAYOUT.encode(entries("bob")));
            return adding("alice").apply(stored);
        }));

        assertThat(failures.get()).containsOnlyKeys(ORDERS);
        assertThat(failures.get().get(ORDERS)).isInstanceOf(TimeoutException.class);
        assertThat(node.copy).containsEntry(topic("calm"), entries("alice"));
    }

    @Test
    void aLostReplyLeavesOneChangeAndOneNotification() throws Exception {
        Node node = new Node();
        node.repliesToLose.set(1);

        assertThat(node.add(ORDERS, "alice").get()).isEmpty();

        assertThat(node.repliesToLose).hasValue(0);
        assertThat(node.copy).containsEntry(ORDERS, entries("alice"));
        assertThat(tool().getChildren().forPath("/kafka-acl-changes")).hasSize(1);
    }

    @Test
    void aNewSessionReadsEverythingAndFollowsAgain() throws Exception {
        Node node = new Node();
        node.add(topic("removed"), "alice").get();
        CuratorFramework tool = tool();
        // As if their notifications had been removed during the outage.
        tool.delete().forPath(LAYOUT.path(topic("removed")));
        write(tool, ORDERS, LAYOUT.encode(entries("bob")));

        node.expireSession();

        SOON.until(() -> node.copy.equals(Map.of(ORDERS, entries("bob"))));
        new Node().add(topic("later..."), "carol").get();
        SOON.until(() -> node.copy.containsKey(topic("later...")));
    }

    @Test
    void anOutageKeepsTheValuesAndFailsChangesInTime() throws Exception {
        Node node = new Node(200);
        node.add(ORDERS, "alice").get();

        zooKeeper.stop();
        try {
            assertThatThrownBy(() -> node.add(ORDERS, "bob").get(60, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(TimeoutException.class);
            assertThat(node.copy).containsEntry(ORDERS, entries("alice"));
        } finally {
            zooKeeper.restart();
        }

        new Node().add(ORDERS, "carol").get();
        SOON.until(() -> node.copy.get(ORDERS).equals(entries("alice", "carol")));
    }

    @Test
    void doesNotFollowAZooKeeperThatHoldsAnotherCluster() throws Exception {
        new Node().add(ORDERS, "alice").get();
        CuratorFramework tool = tool();
        tool.create().creatingParentsIfNeeded().forPath(ClusterIdZnode.PATH, ClusterIdZnode.encode("first"));
        Node node = new Node();
        tool.setData().forPath(ClusterIdZnode.PATH, ClusterIdZnode.encode("second"));
        tool.delete().forPath(LAYOUT.path(ORDERS));

        try (CapturedLog log = new CapturedLog(ZkSharedStore.class.getName(), Level.WARN)) {
            node.expireSession();
            SOON.until(() -> !log.lines().isEmpty());
        }

        assertThatThrownBy(() -> node.add(ORDERS, "bob").get()).hasMessageContaining("does not hold the cluster first");
        assertThat(node.copy).containsEntry(ORDERS, entries("alice"));
    }

    @Test
    void anUnreadableZnodeIsReportedNotOverwrittenAndReadAgainAfterItsRepair() throws Exception {
        Node node = new Node();
        node.add(ORDERS, "alice").get();
        CuratorFramework tool = tool();
        write(tool, ORDERS, Utils.utf8("garbage"));
        announce(tool, "TOPIC:orders");
        SOON.until(() -> node.unreadable.contains(ORDERS));

        assertThat(node.add(ORDERS, "bob").get()).containsOnlyKeys(ORDERS);
        assertThat(node.copy).containsEntry(ORDERS, entries("alice"));

        write(tool, ORDERS, LAYOUT.encode(entries("carol")));
        SOON.until(() -> node.copy.get(ORDERS).equals(entries("carol")));
    }

    @Test
    void anUnreadableNotificationMakesItReadEverything() throws Exception {
        Node node = new Node();
        CuratorFramework tool = tool();
        write(tool, ORDERS, LAYOUT.encode(entries("alice")));

        announce(tool, "garbage");

        SOON.until(() -> node.copy.containsKey(ORDERS));
    }

    @Test
    void refusesWhatZooKeeperCannotStore() throws Exception {
        Node node = new Node();

        assertThat(node.add(ORDERS, "x".repeat(2_000_000)).get().get(ORDERS))
                .isInstanceOf(InvalidRequestException.class);
        assertThat(node.add(topic(".."), "alice").get()).containsOnlyKeys(topic(".."));
        assertThat(node.copy).isEmpty();
    }

    @Test
    void removesNotificationsOnlyWhenTheyAreOld() throws Exception {
        Node node = new Node();
        CuratorFramework tool = tool();
        node.add(ORDERS, "alice").get();
        // An update first lists the notifications before it.
        node.store.update(Map::of).get();
        node.clockNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(ChangeNotifications.KEEP_MS - 1));
        node.add(ORDERS, "bob").get();
        node.store.update(Map::of).get();

        node.clockNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(1));

        SOON.until(() -> tool.getChildren().forPath("/kafka-acl-changes").equals(List.of("acl_changes_0000000001")));
    }

    @Test
    void loadsManyBatchesAndThenReadsOnlyWhatChanges() throws Exception {
        Node writer = new Node();
        Map<ResourcePattern, UnaryOperator<Optional<Set<AccessControlEntry>>>> changes = new HashMap<>();
        IntStream.range(0, 1_200).forEach(i -> changes.put(topic("t" + i), adding("alice")));
        assertThat(writer.store.update(() -> changes).get()).isEmpty();

        Node node = new Node();
        assertThat(node.copy).hasSize(1_200);
        writer.add(ORDERS, "bob").get();

        SOON.until(() -> node.copy.containsKey(ORDERS));
        assertThat(node.valuesPassed).hasValue(1_201);
    }
}
