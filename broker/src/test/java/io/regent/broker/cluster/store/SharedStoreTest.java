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
import io.regent.metadata.znode.ClusterIdZnode;
import io.regent.zk.client.Curators;
import io.regent.zk.client.LossyProxy;
import io.regent.zk.client.ShiftedSession;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.client.ZkSecurity;
import io.regent.zk.client.ZooKeeperSession;
import io.regent.zk.store.Notifications;
import io.regent.zk.store.SharedStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With the layout of ACLs, over a real ZooKeeper. */
@Tag("thorough")
class SharedStoreTest {
    private static final AclLayout LAYOUT = new AclLayout();
    private static final ResourcePattern ORDERS = topic("orders");
    private static final int SESSION_MS = 30_000;
    private static final ConditionFactory SOON =
            await().pollInterval(Duration.ofMillis(20)).atMost(Duration.ofSeconds(90));

    private static final String CHANGES = "/kafka-acl-changes";
    private static final List<ACL> NO_READ =
            Collections.singletonList(new ACL(ZooDefs.Perms.ALL & ~ZooDefs.Perms.READ, ZooDefs.Ids.ANYONE_ID_UNSAFE));

    private ZkFixture zk;

    /** One broker's store, with the faults that a test can inject. */
    private final class Node implements SharedStore.Listener<ResourcePattern, Set<AccessControlEntry>> {
        final Map<ResourcePattern, Set<AccessControlEntry>> copy = new ConcurrentHashMap<>();
        final Set<ResourcePattern> unreadable = ConcurrentHashMap.newKeySet();
        final AtomicInteger valuesPassed = new AtomicInteger();
        final AtomicLong passedMs = new AtomicLong();
        final AtomicBoolean throwsOnce = new AtomicBoolean();
        final LossyProxy proxy = zk.proxy();
        final ZooKeeperSession session;
        final SharedStore<ResourcePattern, Set<AccessControlEntry>> store;

        Node() throws Exception {
            this(false);
        }

        Node(boolean hasOldServer) throws Exception {
            proxy.pretendOld(hasOldServer);
            session = zk.session("acls", proxy);
            store = new SharedStore<>("ACLs", LAYOUT, new ShiftedSession(session, passedMs), session::close);
            store.start(this);
        }

        @Override
        public void changed(Map<ResourcePattern, Optional<Set<AccessControlEntry>>> values) {
            throwIfTold();
            valuesPassed.addAndGet(values.size());
            values.forEach((key, value) -> copy.compute(key, (same, old) -> value.orElse(null)));
        }

        @Override
        public void unreadable(ResourcePattern key, String problem) {
            throwIfTold();
            unreadable.add(key);
        }

        private void throwIfTold() {
            if (throwsOnce.getAndSet(false)) {
                throw new IllegalStateException("the listener fails");
            }
        }

        CompletableFuture<Map<ResourcePattern, ApiException>> add(ResourcePattern resource, String... users) {
            return store.update(() -> Map.of(resource, adding(users)));
        }

        void expireSession() throws Exception {
            zk.expire(session);
        }
    }

    @BeforeEach
    void start() throws Exception {
        zk = new ZkFixture();
    }

    @AfterEach
    void close() throws Exception {
        zk.close();
    }

    private CuratorFramework tool() throws Exception {
        return zk.own(Curators.connect(zk.connectString(), SESSION_MS, SESSION_MS, ZkSecurity.NONE));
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
        node.proxy.loseNextMulti();

        assertThat(node.add(ORDERS, "alice").get()).isEmpty();

        assertThat(node.proxy.losses()).isEqualTo(1);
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
        Node node = new Node();
        node.add(ORDERS, "alice").get();

        node.proxy.partition();

        var waiting = List.of(node.add(ORDERS, "bob"), node.add(ORDERS, "dave"));
        SOON.until(() -> {
            node.passedMs.addAndGet(1_000);
            return waiting.stream().allMatch(CompletableFuture::isDone);
        });

        waiting.forEach(change ->
                assertThat(change.handle((failures, thrown) -> thrown).join()).isInstanceOf(TimeoutException.class));
        assertThat(node.copy).containsEntry(ORDERS, entries("alice"));
        new Node().add(ORDERS, "carol").get();
        node.proxy.restore();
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

        try (CapturedLog log = new CapturedLog(SharedStore.class.getName(), Level.WARN)) {
            node.expireSession();
            SOON.until(() -> !log.lines().isEmpty());
        }

        assertThatThrownBy(() -> node.add(ORDERS, "bob").get()).hasMessageContaining("should be first but is second");
        assertThat(node.copy).containsEntry(ORDERS, entries("alice"));
    }

    @Test
    void keepsItsValuesWhenAnEnsembleThatHoldsOnlyAclsLosesThem() throws Exception {
        new Node().add(ORDERS, "alice").get();
        Node node = new Node();
        tool().delete().deletingChildrenIfNeeded().forPath("/kafka-acl");

        node.expireSession();

        assertThatThrownBy(() -> node.add(ORDERS, "bob").get()).hasMessageContaining("NONODE at /kafka-acl/");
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
        node.passedMs.addAndGet(Notifications.KEEP_MS / 2);
        node.add(ORDERS, "bob").get();
        node.store.update(Map::of).get();

        node.passedMs.addAndGet(Notifications.KEEP_MS / 2);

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

    @Test
    void closingFailsTheChangesThatHaveNotEnded() throws Exception {
        Node node = new Node();
        node.proxy.partition();
        var waiting = node.add(ORDERS, "alice");

        node.store.close();

        assertThat(waiting).isCompletedExceptionally();
        assertThat(node.add(ORDERS, "bob")).isCompletedExceptionally();
    }

    @Test
    void aChangeDoesNotDropValuesWhoseTreeWasDeletedDuringTheSession() throws Exception {
        new Node().add(ORDERS, "alice").get();
        Node node = new Node();
        CuratorFramework tool = tool();
        tool.delete().deletingChildrenIfNeeded().forPath("/kafka-acl");
        tool.delete().deletingChildrenIfNeeded().forPath(CHANGES);

        var change = node.store.update(() -> Map.of(ORDERS, stored -> stored));

        assertThatThrownBy(change::get).hasMessageContaining("NONODE at " + CHANGES);
        assertThat(node.copy).containsEntry(ORDERS, entries("alice"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void followsAgainOnceItMayListTheNotifications(boolean hasOldServer) throws Exception {
        Node node = new Node(hasOldServer);
        CuratorFramework tool = tool();
        node.store.update(Map::of).get();
        zk.admin.setACL(CHANGES, NO_READ, -1);
        write(tool, ORDERS, LAYOUT.encode(entries("alice")));
        announce(tool, "TOPIC:orders");
        assertThatThrownBy(() -> node.store.update(Map::of).get()).hasMessageContaining("NOAUTH");

        zk.admin.setACL(CHANGES, ZooDefs.Ids.OPEN_ACL_UNSAFE, -1);

        SOON.until(() -> node.copy.containsKey(ORDERS));
        node.store.update(Map::of).get();
        write(tool, ORDERS, LAYOUT.encode(entries("bob")));
        announce(tool, "TOPIC:orders");
        SOON.until(() -> node.copy.get(ORDERS).equals(entries("bob")));
    }

    @Test
    void aDeniedNotificationMakesItReadEverythingOnceAndIsRemovedWhenOld() throws Exception {
        Node node = new Node();
        write(tool(), ORDERS, LAYOUT.encode(entries("alice")));
        String denied = zk.admin.create(CHANGES + "/acl_changes_", null, NO_READ, CreateMode.PERSISTENT_SEQUENTIAL);
        SOON.until(() -> node.copy.containsKey(ORDERS));

        node.store.update(Map::of).get();

        assertThat(node.valuesPassed).hasValue(1);
        node.passedMs.addAndGet(Notifications.KEEP_MS);
        SOON.until(() -> zk.admin.getChildren(CHANGES, false).stream().noneMatch(denied::endsWith));
    }

    @Test
    void aListenerThatThrowsIsToldAgainOfAValueAndOfADeniedRead() throws Exception {
        Node node = new Node();
        CuratorFramework tool = tool();
        node.throwsOnce.set(true);
        write(tool, ORDERS, LAYOUT.encode(entries("alice")));
        announce(tool, "TOPIC:orders");
        SOON.until(() -> node.copy.containsKey(ORDERS));

        node.throwsOnce.set(true);
        zk.admin.setACL(LAYOUT.path(ORDERS), NO_READ, -1);
        announce(tool, "TOPIC:orders");

        SOON.until(() -> node.unreadable.contains(ORDERS));
        assertThat(node.copy).containsEntry(ORDERS, entries("alice"));
    }

    @Test
    void aChangeSurvivesAnExpiryBetweenItsReadAndItsWrite() throws Exception {
        Node node = new Node();
        CompletableFuture<Void> read = new CompletableFuture<>();
        var change = node.store.update(() -> Map.of(ORDERS, stored -> {
            if (!read.isDone()) {
                node.proxy.partition();
                // The change must not time out on a slow machine.
                node.passedMs.addAndGet(-Notifications.KEEP_MS);
                read.complete(null);
            }
            return adding("alice").apply(stored);
        }));
        read.get(90, TimeUnit.SECONDS);

        node.expireSession();
        node.proxy.restore();

        assertThat(change.get(90, TimeUnit.SECONDS)).isEmpty();
        assertThat(new Node().copy).containsEntry(ORDERS, entries("alice"));
    }

    @Test
    void keepsEveryAcknowledgedChangeOfManyWriters() throws Exception {
        List<Node> nodes = List.of(new Node(), new Node(), new Node(), new Node(true));
        var changes = IntStream.range(0, 20)
                .mapToObj(i -> nodes.get(i % nodes.size()).add(ORDERS, "user" + i))
                .toList();

        changes.forEach(change -> assertThat(change.join()).isEmpty());
        SOON.until(() -> nodes.stream().allMatch(node -> node.copy.get(ORDERS).size() == changes.size()));
    }

    @Test
    void passesOnAValueOfNearlyOneMegabyte() throws Exception {
        Node node = new Node(true);

        assertThat(new Node().add(ORDERS, "x".repeat(1_044_000)).get()).isEmpty();

        SOON.until(() -> node.copy.containsKey(ORDERS));
        assertThat(new Node().copy).containsOnlyKeys(ORDERS);
    }

    @Test
    void followsAnAnnouncedNameWithASlashAndIgnoresAnImpossibleOne() throws Exception {
        Node node = new Node();
        CuratorFramework tool = tool();
        write(tool, topic("a"), new byte[0]);
        write(tool, topic("a/b"), LAYOUT.encode(entries("alice")));

        announce(tool, "TOPIC:a//");
        announce(tool, "TOPIC:a/b");

        SOON.until(() -> node.copy.equals(Map.of(topic("a/b"), entries("alice"))));
    }
}
