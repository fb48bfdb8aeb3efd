package io.regent.it.failover;

import static io.regent.it.fixtures.FailureSequences.RECORDS;
import static io.regent.it.fixtures.FailureSequences.TWO_IN_SYNC;
import static org.assertj.core.api.Assertions.assertThat;

import io.regent.it.fixtures.FailureSequences;
import io.regent.it.fixtures.ItCluster;
import io.regent.it.fixtures.MixedCluster;
import io.regent.it.fixtures.MixedLauncher;
import io.regent.it.fixtures.NumberedTopic;
import io.regent.local.cluster.NodeName;
import io.regent.local.process.Signal;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which replica leads after the last members of an ISR have failed, and that one does without an operator. */
@Tag("thorough")
class LeaderRecoveryIT {
    /** No leader comes from the recovery timeout. Sessions are short, since killed brokers wait for them. */
    private static final Map<String, String> PATIENT =
            Map.of("regent.leader.recovery.timeout.ms", "600000", "zookeeper.session.timeout.ms", "6000");

    @Test
    void aRegentControllerBesideKafkasBrokersThatIsBackAtOnceWithoutItsTailLosesNothing() throws Exception {
        try (MixedCluster cluster =
                MixedCluster.startWithController(1, 3, new MixedLauncher().kafka("kafka-3.9", 2, 3), Map.of())) {
            new FailureSequences(cluster.nodes(), TWO_IN_SYNC)
                    .leaderReturnsAtOnceWithoutItsTail()
                    .assertHealsWithoutLoss();
        }
    }

    @Test
    void aWholeReplicaLeadsWhetherTheDamagedBrokerReturnsFirstOrNever() throws Exception {
        try (ItCluster cluster = ItCluster.start(3, PATIENT)) {
            theDamagedBrokerReturnsFirst(cluster);
            theDamagedBrokerNeverReturns(cluster);
        }
    }

    private static void theDamagedBrokerReturnsFirst(ItCluster cluster) throws Exception {
        List<Integer> brokers = cluster.controllerFirst();
        NumberedTopic topic = new FailureSequences(cluster, TWO_IN_SYNC).dieInTurn(brokers);
        cluster.startSupervised(brokers.getFirst());
        cluster.awaitState("no leader", topic.name(), state -> !state.hasLeader());
        cluster.restore();

        topic.assertHealsWithoutLoss();
        topic.delete();
    }

    private static void theDamagedBrokerNeverReturns(ItCluster cluster) throws Exception {
        List<Integer> brokers = cluster.controllerFirst();
        NumberedTopic topic = new FailureSequences(cluster, TWO_IN_SYNC).dieInTurn(brokers);
        cluster.startSupervised(brokers.get(1), brokers.get(2));

        cluster.awaitIsr(topic.name(), 2);
        topic.write(1);
        topic.assertNothingLost();
    }

    @Test
    void aLeaderThatDiesWithItsFollowerAndReturnsWithAnEmptyDiskLosesNothing() throws Exception {
        try (ItCluster cluster = ItCluster.start(2, PATIENT)) {
            List<Integer> brokers = cluster.controllerFirst();
            NumberedTopic topic = new NumberedTopic(cluster, brokers, TWO_IN_SYNC);
            topic.write(RECORDS);
            // The controller is paused first, so that it handles neither death.
            cluster.signal(brokers.getFirst(), Signal.STOP);
            brokers.reversed().forEach(cluster::imitateCrash);
            Utils.delete(cluster.local()
                    .files()
                    .logDir(NodeName.broker(brokers.getFirst()), 1)
                    .toFile());
            cluster.restore();

            topic.assertHealsWithoutLoss();
        }
    }

    @Test
    void aReplicaThatLeftTheIsrWaitsForTheLastMemberAndLeadsIfItsLogContainsThatOnes() throws Exception {
        try (ItCluster cluster = ItCluster.start(4, PATIENT)) {
            assertTheWholeLogLeads(cluster, /* controllerChanges= */ false);
            assertTheWholeLogLeads(cluster, /* controllerChanges= */ true);
        }
    }

    private static void assertTheWholeLogLeads(ItCluster cluster, boolean controllerChanges) throws Exception {
        List<Integer> brokers = cluster.controllerFirst();
        int last = brokers.get(controllerChanges ? 0 : 1);
        int behind = brokers.get(2);
        int whole = brokers.get(3);
        NumberedTopic topic = new NumberedTopic(cluster, List.of(last, behind, whole), TWO_IN_SYNC);
        cluster.shutDown(behind);
        topic.write(RECORDS);
        cluster.shutDown(whole);
        topic.awaitIsrSize(1);
        cluster.imitateCrash(last);
        cluster.cutUnflushedTails(last);
        cluster.startSupervised(behind, whole);
        cluster.awaitState("no leader", topic.name(), state -> !state.hasLeader());
        cluster.startSupervised(last);

        assertThat(topic.awaitLeader()).isEqualTo(whole);
        topic.assertHealsWithoutLoss();
        topic.delete();
    }

    @ParameterizedTest(name = "{0} brokers")
    @ValueSource(ints = {1, 3})
    void aWholeClusterComesBackByItselfAfterAPowerCut(int size) throws Exception {
        try (ItCluster cluster = ItCluster.start(size, PATIENT)) {
            List<Integer> brokers = cluster.controllerFirst();
            NumberedTopic topic = new NumberedTopic(cluster, brokers, size == 1 ? Map.of() : TWO_IN_SYNC);
            topic.write(RECORDS);
            brokers.forEach(cluster::imitateCrash);
            brokers.forEach(cluster::cutUnflushedTails);
            cluster.restore();

            cluster.awaitIsr(topic.name(), size);
            topic.write(1);
            assertThat(topic.read())
                    .hasSizeBetween(RECORDS / 3, RECORDS)
                    .isSorted()
                    .startsWith(0)
                    .endsWith(RECORDS);
        }
    }
}
