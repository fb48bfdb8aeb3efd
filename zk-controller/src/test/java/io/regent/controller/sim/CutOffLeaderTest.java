package io.regent.controller.sim;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.api.Test;

/** A leader that only clients and ZooKeeper reach. Random events seldom leave one so for long. */
class CutOffLeaderTest {

    private static final PartitionId PARTITION = new PartitionId("t", 0);

    /** Several times the longest timeout for silence. */
    private static final long SETTLE_MS = 15_000;

    @AutoClose
    static final AutoCloseable QUIET = SimTrace.quiet(false);

    @AutoClose
    private final SimWorld world = new SimWorld(MajorityOfWitnessesTest.firstSeedOfFiveWitnesses(), false);

    @Test
    void itAcceptsNoWritesWhileAnotherBrokerLeads() {
        byte[] topic = TopicZnode.encode(new TopicId(7, 7), new Assignment[] {Assignment.of(Replicas.of(1, 2, 3))});
        world.pass(SETTLE_MS);
        world.zooKeeper()
                .writeByHand(
                        List.of(Op.create(TopicZnode.path("t"), topic, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
        world.pass(SETTLE_MS);
        SimBroker.Replica led = world.nodes().get(1).broker().replicas().get(PARTITION);

        world.nodes().tailMap(2).keySet().forEach(other -> world.network().cut(1, other));
        world.pass(SETTLE_MS);
        int records = led.log.records().size();
        world.pass(SETTLE_MS);

        assertThat(world.safetyChecks().states().get(PARTITION).leader()).isIn(2, 3);
        assertThat(led.leader).as("no controller has reached it").isEqualTo(1);
        assertThat(led.log.records()).hasSize(records);
        world.heal();
    }
}
