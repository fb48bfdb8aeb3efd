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

/** A leader and the active controller, which follows it, do not reach each other. All other nodes reach both. */
class PartialCutTest {

    private static final PartitionId PARTITION = new PartitionId("t", 0);

    /** Several times the longest timeout for silence. */
    private static final long SETTLE_MS = 15_000;

    @AutoClose
    static final AutoCloseable QUIET = SimTrace.quiet(false);

    @AutoClose
    private final SimWorld world = new SimWorld(MajorityOfWitnessesTest.firstSeedOfFiveWitnesses(), false);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aThirdNodeBecomesTheControllerAndTheFollowerLeavesTheIsr(boolean isOneWay) {
        world.pass(SETTLE_MS);
        int follower = world.activeController().orElseThrow().id();
        Replicas others = Replicas.of(world.brokerIds()).without(follower);
        int leader = others.get(0);
        byte[] topic = TopicZnode.encode(
                new TopicId(7, 7), new Assignment[] {Assignment.of(Replicas.of(leader, others.get(1), follower))});
        world.zooKeeper()
                .writeByHand(
                        List.of(Op.create(TopicZnode.path("t"), topic, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
        world.pass(SETTLE_MS);

        world.network().cutOneWay(leader, follower);
        if (!isOneWay) {
            world.network().cut(leader, follower);
        }
        world.pass(SETTLE_MS);

        assertThat(world.activeController().orElseThrow().id()).isNotIn(leader, follower);
        assertThat(world.safetyChecks().states().get(PARTITION).leader()).isEqualTo(leader);
        assertThat(world.safetyChecks().states().get(PARTITION).isr().toList())
                .containsExactlyInAnyOrder(leader, others.get(1));
        world.heal();
    }
}
