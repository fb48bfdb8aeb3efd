package io.regent.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.admin.connect.ActiveController;
import io.regent.admin.connect.BrokerProbe;
import io.regent.it.fixtures.AckedLoad;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.host.ColdJvms;
import io.regent.local.cluster.NodeName;
import io.regent.local.process.ProcessState;
import io.regent.local.process.Signal;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Kills, pauses and outages under acks=all load: no acknowledged record is lost, and the cluster recovers by itself.
 */
@Tag("thorough")
@ColdJvms
class FailoverIT {

    private static final String OFFSETS = "__consumer_offsets";
    private static final String GROUP = "readers";
    private static final AtomicInteger TOPICS = new AtomicInteger();

    @AutoClose
    private static ItCluster cluster;

    private final String topic = "precious-" + TOPICS.incrementAndGet();

    @AutoClose
    private AckedLoad load;

    @BeforeAll
    static void startCluster() throws Exception {
        // A paused broker is to lose its session. HungNodeIT has those that are found silent before.
        cluster = ItCluster.start(
                3, Map.of("zookeeper.session.timeout.ms", "6000", "regent.failure.silence.timeout.ms", "0"));
    }

    @BeforeEach
    void startLoad() throws Exception {
        cluster.restore();
        cluster.create(new NewTopic(topic, 6, (short) 3).configs(Map.of("min.insync.replicas", "2")));
        load = new AckedLoad(cluster.bootstrap(), topic);
        load.awaitMore(100);
    }

    @Test
    void aKilledBrokerThatRestartsAtOnceTruncatesAndRejoins() throws Exception {
        int leader = cluster.leaderOf(topic, 0);
        cluster.kill(leader);
        cluster.startBroker(leader);

        cluster.awaitServing(1, 2, 3);
        awaitFullIsr();
        load.awaitMore(500);
        // So that the final check reads the log of this broker.
        cluster.electPreferredLeaders(topic);
        assertThat(cluster.leaderOf(topic, 0)).isEqualTo(leader);
        load.stopAndVerify();
    }

    @Test
    void aRollingRestartFailsNoProduce() throws Exception {
        for (int broker : List.of(1, 2, 3)) {
            cluster.shutDown(broker);
            assertThat(cluster.logOf(broker)).contains("The controller has moved all leaders away");
            load.awaitMore(200);
            cluster.startBroker(broker);
            cluster.awaitServing(broker);
            awaitFullIsr();
        }

        load.stopAndVerify();
        assertThat(load.failures()).isZero();
    }

    @Test
    void aControllerPausedPastItsSessionIsFencedWhenItWakes() throws Exception {
        ActiveController first = cluster.controller();

        cluster.signal(first.brokerId(), Signal.STOP);
        ActiveController second = cluster.awaitControllerAfter(first.epoch());
        cluster.awaitIsr(topic, 2);
        cluster.signal(first.brokerId(), Signal.CONT);

        awaitFullIsr();
        assertThat(cluster.controller()).isEqualTo(second);
        assertThat(cluster.actsAsController(second.brokerId())).isTrue();
        assertThat(cluster.actsAsController(first.brokerId())).isFalse();
        assertThat(cluster.local().stateOf(NodeName.broker(first.brokerId()))).isEqualTo(ProcessState.RUNNING);
        load.awaitMore(500);
        load.stopAndVerify();
    }

    @Test
    void topicsThatAreDeletedWhileTheCoordinatorIsPausedLoseTheirOffsets() throws Exception {
        List<Integer> brokers = cluster.controllerFirst();
        int coordinator = brokers.getLast();
        cluster.create(ItCluster.placed(OFFSETS, Collections.nCopies(5, brokers.reversed())));
        List<NewTopic> deleted = List.of(
                ItCluster.placed("with-replica", List.of(brokers)),
                ItCluster.placed("without-replica", List.of(brokers.subList(0, 2))));
        List<String> names = deleted.stream().map(NewTopic::name).toList();
        commitAnOffset(topic);
        for (NewTopic each : deleted) {
            cluster.create(each);
            commitAnOffset(each.name());
        }

        cluster.signal(coordinator, Signal.STOP);
        // An admin client could wait for the paused broker until that is replaced.
        try (BrokerProbe controller = cluster.probe(NodeName.broker(brokers.getFirst()))) {
            var request = new DeleteTopicsRequestData().setTopicNames(names);
            controller.send(new DeleteTopicsRequest.Builder(request), DeleteTopicsResponse.class);
            cluster.awaitState("another coordinator", OFFSETS, state -> state.leader() != coordinator);
        } finally {
            cluster.signal(coordinator, Signal.CONT);
        }
        awaitFullIsr();
        for (NewTopic each : deleted) {
            cluster.awaitDeleted(each.name());
            cluster.create(each);
        }

        assertThat(topicsWithOffsets()).containsExactly(topic);
        commitAnOffset("with-replica");
        cluster.electPreferredLeaders(OFFSETS);
        assertThat(topicsWithOffsets()).containsExactlyInAnyOrder(topic, "with-replica");
    }

    private static void commitAnOffset(String topic) throws Exception {
        try (Admin admin = cluster.admin()) {
            admin.alterConsumerGroupOffsets(GROUP, Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(100)))
                    .all()
                    .get();
        }
    }

    private static List<String> topicsWithOffsets() throws Exception {
        try (Admin admin = cluster.admin()) {
            return admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata().get().keySet().stream()
                    .map(TopicPartition::topic)
                    .toList();
        }
    }

    @Test
    void leadersServeWithoutZooKeeperAndTheClusterRecoversWithIt() throws Exception {
        cluster.stopZooKeeper();
        load.awaitMore(2_000);
        cluster.startZooKeeper();

        ActiveController before = cluster.controller();
        cluster.kill(before.brokerId());
        cluster.awaitControllerAfter(before.epoch());
        cluster.startBroker(before.brokerId());

        cluster.awaitServing(before.brokerId());
        awaitFullIsr();
        load.awaitMore(500);
        load.stopAndVerify();
    }

    /** Waits until all three replicas of each partition are in sync. */
    private void awaitFullIsr() {
        cluster.awaitIsr(topic, 3);
    }
}
