package io.regent.controller.zk.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.core.event.Event;
import io.regent.controller.port.StoreEvent;
import io.regent.metadata.ClusterImage;
import io.regent.metadata.MinIsrOverrides;
import io.regent.metadata.PartitionId;
import io.regent.metadata.TopicImage;
import io.regent.metadata.znode.PartitionStateZnode;
import io.regent.zk.client.LossyProxy;
import io.regent.zk.client.ZkFixture;
import io.regent.zk.client.ZooKeeperSession;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.server.watch.WatchManagerOptimized;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A controller over a ZooKeeper older than 3.6, which has neither multi reads nor persistent watches, and over one
 * whose watch manager does not support the latter.
 */
@Tag("thorough")
class OldServerTest {

    private ZkFixture zk;
    private final StoreProbe probe = new StoreProbe();
    private ZkStore store;

    private void startOld() throws Exception {
        ZkFixture fixture = new ZkFixture();
        LossyProxy proxy = fixture.proxy();
        proxy.pretendOld(true);
        start(fixture, () -> fixture.session("old", proxy));
    }

    private void startWithOptimizedWatches() throws Exception {
        ZkFixture fixture =
                ZkFixture.withOwnServer("zookeeper.watchManagerName", WatchManagerOptimized.class.getName());
        start(fixture, () -> fixture.session("optimized"));
    }

    private void start(ZkFixture fixture, Supplier<ZooKeeperSession> session) throws Exception {
        zk = fixture.withRoots();
        zk.create("/brokers/topics/orders", "{\"version\":1,\"partitions\":{\"0\":[1]}}");
        zk.create("/brokers/topics/orders/partitions", null);
        zk.create("/brokers/topics/orders/partitions/0", null);
        zk.create(
                PartitionStateZnode.path(new PartitionId("orders", 0)),
                "{\"controller_epoch\":1,\"leader\":1,\"version\":1,\"leader_epoch\":3,\"isr\":[1]}");
        store = zk.own(new ZkStore(session.get(), 1, () -> false));
        store.start(probe);
        probe.awaitEvent(StoreEvent.SessionStarted.class);
    }

    @AfterEach
    void stop() throws Exception {
        zk.close();
    }

    private StoreEvent.Loaded win() {
        probe.forget();
        store.runForController();
        return probe.awaitEvent(StoreEvent.Loaded.class);
    }

    @Test
    void eachTakeoverReadsTheWholeCluster() throws Exception {
        startOld();
        checkTakeovers();
    }

    @Test
    void eachTakeoverReadsTheWholeClusterIfTheWatchManagerIsOptimized() throws Exception {
        startWithOptimizedWatches();
        checkTakeovers();
    }

    private void checkTakeovers() throws Exception {
        StoreEvent.Loaded first = win();
        PartitionId partition = new PartitionId("orders", 0);
        assertThat(first.image().state(partition).leaderEpoch()).isEqualTo(3);
        store.resign(first.term());
        zk.set(
                PartitionStateZnode.path(partition),
                "{\"controller_epoch\":1,\"leader\":1,\"version\":1,\"leader_epoch\":4,\"isr\":[1]}");
        zk.create("/brokers/topics/new", "{\"version\":1,\"partitions\":{\"0\":[1]}}");

        ClusterImage second = win().image();

        assertThat(second.state(partition).leaderEpoch()).isEqualTo(4);
        assertThat(second.topicNames()).containsExactly("new", "orders");
    }

    @Test
    void otherZnodesAreWatchedContinuously() throws Exception {
        startOld();
        checkWatches();
    }

    @Test
    void otherZnodesAreWatchedContinuouslyIfTheWatchManagerIsOptimized() throws Exception {
        startWithOptimizedWatches();
        checkWatches();
    }

    private void checkWatches() throws Exception {
        win();
        for (String topic : new String[] {"a", "b", "c"}) {
            zk.create("/admin/delete_topics/" + topic, null);
            probe.awaitEvent(
                    StoreEvent.Observed.class,
                    seen -> seen.event() instanceof Event.DeletionsObserved(Set<String> topics)
                            && topics.contains(topic));
        }
        zk.createEphemeral("/brokers/ids/1", BROKER);
        probe.awaitEvent(
                StoreEvent.BrokersObserved.class, seen -> seen.brokers().size() == 1);
        zk.delete("/brokers/ids/1");
        probe.forget();
        zk.createEphemeral("/brokers/ids/1", BROKER);
        probe.awaitEvent(
                StoreEvent.BrokersObserved.class, seen -> seen.brokers().size() == 1);
        zk.delete("/controller");
        probe.awaitEvent(StoreEvent.ControllerObserved.class, seen -> !seen.exists());
    }

    enum Server {
        OLD,
        OPTIMIZED
    }

    private void start(Server server) throws Exception {
        switch (server) {
            case OLD -> startOld();
            case OPTIMIZED -> startWithOptimizedWatches();
        }
    }

    @ParameterizedTest
    @EnumSource
    void topicsThatOthersCreateExpandAndRemoveAreReported(Server server) throws Exception {
        start(server);
        win();

        zk.set("/brokers/topics/orders", partitions(2));
        awaitTopic("orders", 2);
        for (String topic : List.of("a", "b", "a")) {
            probe.forget();
            zk.create("/brokers/topics/" + topic, partitions(1));
            awaitTopic(topic, 1);
            for (int count = 2; count <= 3; count++) {
                zk.set("/brokers/topics/" + topic, partitions(count));
                awaitTopic(topic, count);
            }
            zk.delete("/brokers/topics/" + topic);
            awaitTopic(topic, 0);
        }
    }

    private static String partitions(int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> "\"" + number + "\":[1]")
                .collect(Collectors.joining(",", "{\"version\":1,\"partitions\":{", "}}"));
    }

    /** @param partitions 0 for a topic that is gone */
    private void awaitTopic(String name, int partitions) {
        probe.awaitObserved(
                Event.TopicsObserved.class,
                seen -> seen.topics().stream()
                        .anyMatch(topic -> topic.name().equals(name)
                                && topic.found().map(TopicImage::partitionCount).orElse(0) == partitions));
    }

    @ParameterizedTest
    @EnumSource
    void aTopicsConfigurationIsReportedWhenItIsCreatedAndAtEachChange(Server server) throws Exception {
        start(server);
        win();

        zk.create("/config/topics/orders", minIsr(2));
        awaitMinIsr(2);
        for (int minIsr = 3; minIsr <= 4; minIsr++) {
            zk.set("/config/topics/orders", minIsr(minIsr));
            awaitMinIsr(minIsr);
        }
    }

    private static String minIsr(int value) {
        return "{\"version\":1,\"config\":{\"min.insync.replicas\":\"" + value + "\"}}";
    }

    private void awaitMinIsr(int value) {
        probe.awaitObserved(
                Event.TopicConfigsObserved.class,
                seen -> Map.of(MinIsrOverrides.KEY, "" + value)
                        .equals(seen.overrides().get("orders")));
    }

    @ParameterizedTest
    @EnumSource
    void rewrittenRegistrationsAndBrokerConfigurationsAreReported(Server server) throws Exception {
        start(server);
        win();
        zk.createEphemeral("/brokers/ids/1", BROKER);
        zk.create("/config/brokers/<default>", minIsr(1));

        for (int round = 2; round <= 5; round++) {
            int value = round;
            zk.set("/config/brokers/<default>", minIsr(value));
            probe.awaitObserved(
                    Event.BrokerConfigObserved.class,
                    seen -> seen.minIsr().all().orElse(0) == value);
            zk.set("/brokers/ids/1", BROKER.replace("19091", "1909" + value));
            probe.awaitEvent(
                    StoreEvent.BrokersObserved.class,
                    seen -> seen.brokers().stream()
                            .anyMatch(broker -> broker.endpoints().getFirst().port() == 19090 + value));
        }
    }

    @ParameterizedTest
    @EnumSource
    void theRepairOfAnUnreadableStateEndsTheTerm(Server server) throws Exception {
        start(server);
        String path = PartitionStateZnode.path(new PartitionId("orders", 0));
        zk.set(path, "no JSON");
        assertThat(win().unreadable()).hasSize(1);

        zk.set(path, "{\"controller_epoch\":1,\"leader\":1,\"version\":1,\"leader_epoch\":4,\"isr\":[1]}");

        probe.awaitEvent(StoreEvent.ImageStale.class);
    }

    private static final String BROKER =
            "{\"features\":{},\"listener_security_protocol_map\":{\"PLAINTEXT\":\"PLAINTEXT\"},\"endpoints\":"
                    + "[\"PLAINTEXT://127.0.0.1:19091\"],\"jmx_port\":-1,\"port\":19091,"
                    + "\"host\":\"127.0.0.1\",\"version\":5,\"timestamp\":\"1795288331132\"}";
}
