package io.regent.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.regent.controller.sim.runtime.SimTrace;
import io.regent.metadata.Assignment;
import io.regent.metadata.PartitionId;
import io.regent.metadata.Replicas;
import io.regent.metadata.TopicId;
import io.regent.metadata.znode.TopicZnode;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The controller dies while ZooKeeper is slow, and stays so. */
class SlowZooKeeperTest {

    private static final PartitionId PARTITION = new PartitionId("t", 0);
    private static final int SYNC_MS = 1_500;
    private static final long SETTLE_MS = 30_000;

    @AutoClose
    static final AutoCloseable QUIET = SimTrace.quiet(false);

    @AutoClose
    private final SimWorld world = new SimWorld(MajorityOfWitnessesTest.firstSeedOfFiveWitnesses(), false);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oneTermElectsAndAnnouncesTheNewLeader(boolean losesEachReply) {
        world.pass(SETTLE_MS);
        SimNode controller = world.activeController().orElseThrow();
        Replicas others = Replicas.of(world.brokerIds()).without(controller.id());
        byte[] topic = TopicZnode.encode(
                new TopicId(7, 7),
                new Assignment[] {Assignment.of(Replicas.of(controller.id(), others.get(0), others.get(1)))});
        world.zooKeeper()
                .writeByHand(
                        List.of(Op.create(TopicZnode.path("t"), topic, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
        world.pass(SETTLE_MS);
        int terms = world.safetyChecks().terms();

        world.zooKeeper().slowDown(SYNC_MS, losesEachReply);
        controller.kill();
        world.pass(SETTLE_MS);

        int leader = others.get(0);
        assertThat(world.nodes().get(leader).broker().replicas().get(PARTITION).leader)
                .isEqualTo(leader);
        assertThat(world.safetyChecks().terms()).isEqualTo(terms + 1);
        world.heal();
    }
}
