package io.regent.broker.replica.control;

import static io.regent.broker.replica.control.TestRecords.append;
import static io.regent.broker.replica.control.TestRecords.follow;
import static io.regent.broker.replica.control.TestRecords.produce;
import static io.regent.common.HealthFinding.sentences;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.broker.log.PartitionLog;
import io.regent.broker.log.PausingSegment;
import io.regent.broker.log.disk.StalledWriter;
import io.regent.broker.log.manager.DiskStalls;
import io.regent.controller.status.UnreliablePeers;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.UpdateMetadataRequestData.UpdateMetadataPartitionState;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteObstaclesTest {
    private TestBroker broker;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new TestBroker(1, directory);
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
    }

    private void lead(Integer... isr) {
        broker.lead(5, isr);
        announce(1, isr);
    }

    private void announce(int leader, Integer... isr) {
        broker.announce(
                Stream.of(1, 2, 3).map(id -> new Node(id, "127.0.0.1", 1)).toList(),
                new UpdateMetadataPartitionState()
                        .setTopicName(TestBroker.TOPIC)
                        .setLeader(leader)
                        .setLeaderEpoch(5)
                        .setZkVersion(50)
                        .setIsr(List.of(isr))
                        .setReplicas(List.of(1, 2, 3)));
    }

    private List<String> obstacles(Integer... suspected) {
        return sentences(broker.replicas.writeObstacles(Set.of(suspected)));
    }

    @Test
    void aSuspectedBrokerIsAnObstacleOnlyInTheIsr() {
        lead(1, 2);

        assertThat(obstacles(3)).isEmpty();
        assertThat(obstacles(2))
                .containsExactly("broker 1 holds up writes to 1 partition: it waits for a member of the ISR that is"
                        + " suspected or cut off (topic " + TestBroker.TOPIC + ")");
    }

    @Test
    void aMemberBehindACutIsAnObstacleWhileItLacksRecords() {
        lead(1, 2);
        append(broker, "a");
        broker.unreliablePeers = new UnreliablePeers(Set.of(2), Set.of(), Set.of(), Set.of(1, 2, 3));
        assertThat(obstacles()).singleElement().asString().contains("cut off");

        follow(broker, 2, 1);
        assertThat(obstacles()).isEmpty();
    }

    @Test
    void aMemberThatShouldHaveLeftTheIsrIsAnObstacleWhateverKeepsItFromFetching() {
        lead(1, 2);
        follow(broker, 2, 0);
        append(broker, "a");

        broker.time.sleep(2 * TestBroker.LAG_MS);
        assertThat(obstacles()).isEmpty();
        broker.time.sleep(1);
        assertThat(obstacles()).singleElement().asString().contains("has not caught up");

        follow(broker, 2, 1);
        assertThat(obstacles()).isEmpty();
    }

    @Test
    void aMemberOfAnIdlePartitionIsAnObstacleOnlyIfItHasStoppedFetching() {
        lead(1, 2);
        for (int fetches = 0; fetches < 3; fetches++) {
            broker.time.sleep(TestBroker.LAG_MS);
            follow(broker, 2, 0);
        }
        assertThat(obstacles()).isEmpty();

        broker.time.sleep(2 * TestBroker.LAG_MS + 1);
        assertThat(obstacles()).singleElement().asString().contains("has not caught up");
    }

    @Test
    void tooFewReplicasInSyncAreAnObstacle() {
        broker.topicConfig.put("min.insync.replicas", "2");
        lead(1);

        assertThat(obstacles()).singleElement().asString().contains("min.insync.replicas");
    }

    @Test
    void aClosedFenceIsAnObstacle() {
        lead(1, 2, 3);

        broker.fence = (partition, leaderEpoch, isr) -> false;

        assertThat(obstacles()).singleElement().asString().contains("confirm that it still leads");
    }

    @Test
    void aReplacedLeaderRefusesWritesOnlyWhileItsDiskHoldsThem() {
        broker.topicConfig.put("flush.messages", "1");
        lead(1);
        append(broker, "first");
        DiskStalls stalls = broker.logs.stalls();
        PartitionLog log = broker.replicas.partitions().requireLog(TestBroker.PARTITION);

        PausingSegment.firstOf(log).beforeFlush(() -> {
            StalledWriter.waitTwoTimeouts(stalls, false);
            assertThat(stalls.refusesWrites(log.logDir())).isFalse();
            stalls.tick(true);
            assertThat(produce(broker, 1, "a").join().error).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        });
        append(broker, "stalled");
        stalls.tick(true);

        assertThat(stalls.stalled()).isEmpty();
        assertThat(produce(broker, 1, "b").join().error).isEqualTo(Errors.NONE);
    }

    @Test
    void aLeadershipThatTheBrokerHasNotTakenIsAnObstacle() {
        announce(1, 1, 2, 3);

        assertThat(obstacles()).singleElement().asString().contains("does not have that role");
    }

    @Test
    void anOfflineReplicaIsAnObstacleUntilItHasLeftTheIsr() {
        lead(1, 2, 3);
        broker.replicas.partitions().markOffline(TestBroker.PARTITION);
        assertThat(obstacles()).singleElement().asString().contains("offline");

        announce(2, 2, 3);
        assertThat(obstacles()).isEmpty();
    }

    @Test
    void metadataThatStaysBehindAHandoverIsAnObstacle() {
        lead(1, 2, 3);
        broker.leaderAndIsr(TestBroker.state(2, 6, 60, List.of(1, 2, 3)));

        broker.time.sleep(5_000);

        assertThat(obstacles()).singleElement().asString().contains("does not have that role");
    }

    @Test
    void aLeadershipThatWasRefusedForItsOlderEpochIsAnObstacle() {
        broker.leaderAndIsr(TestBroker.state(2, 6, 60, List.of(1, 2, 3)));

        broker.leaderAndIsr(TestBroker.state(1, 5, 50, List.of(1, 2, 3)));
        announce(1, 1, 2, 3);

        assertThat(obstacles())
                .satisfiesExactly(
                        first -> assertThat(first).contains("does not have that role"),
                        second -> assertThat(second).contains("up to leader epoch 6", "(topic orders)"));
    }

    @Test
    void aLateRequestIsNoObstacleIfTheMetadataIsCurrent() {
        lead(1, 2, 3);

        broker.leaderAndIsr(TestBroker.state(2, 4, 40, List.of(1, 2, 3)));

        assertThat(obstacles()).isEmpty();
    }

    @Test
    void aLeadershipThatWasHandedOverIsNoObstacleWhileTheMetadataIsBehind() {
        lead(1, 2, 3);
        broker.leaderAndIsr(TestBroker.state(2, 6, 60, List.of(1, 2, 3)));

        assertThat(obstacles()).isEmpty();
    }
}
